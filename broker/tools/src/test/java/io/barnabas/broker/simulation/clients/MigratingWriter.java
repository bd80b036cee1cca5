package io.barnabas.broker.simulation.clients;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

import io.barnabas.broker.simulation.MigrationSituation;
import io.barnabas.broker.simulation.MigrationWorld;
import io.barnabas.broker.simulation.Site;
import io.barnabas.broker.simulation.checkers.Ledger;
import io.barnabas.harness.migration.ObservedPermission;
import io.barnabas.harness.migration.ObservedRecord;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.EndTxnRequest;
import io.barnabas.protocol.message.EndTxnResponse;
import io.barnabas.protocol.message.InitProducerIdRequest;
import io.barnabas.protocol.message.InitProducerIdResponse;
import io.barnabas.protocol.message.ProduceRequest;
import io.barnabas.protocol.message.ProduceResponse;
import io.barnabas.protocol.record.RecordBatchBuilder;

import static org.junit.jupiter.api.Assertions.assertFalse;

/** An idempotent or transactional producer. After a refusal it gives the record up, and begins with a new id. */
public final class MigratingWriter extends MigratingApplication {
    private static final int TRANSACTION_TIMEOUT_MS = 20_000;
    private static final long LONG_MS = 4_000;

    private final String transactionalId;
    private final boolean isRare;
    private final Map<TopicPartition, Integer> sequences = new HashMap<>();
    private final List<ObservedRecord> ofTransaction = new ArrayList<>();
    private IntSupplier coordinator;
    private long producerId;
    private short epoch;
    private long transactionBeganMs;
    private int written;
    private long sentMs;
    private long lastStoredSentMs;
    private long sparedPauseMs;
    private boolean wasRefusedEarly;

    /** @param transactionalId null for none */
    public MigratingWriter(
            MigrationWorld world, String name, List<TopicPartition> places, long gapMs, String transactionalId) {
        super(world, name, places, gapMs);
        this.transactionalId = transactionalId;
        isRare = gapMs > LONG_MS;
    }

    @Override
    public List<ObservedPermission> needs(String user) {
        var write = new ObservedPermission(user, "WRITE", "TOPIC", topic());
        return transactionalId == null
                ? List.of(write)
                : List.of(write, new ObservedPermission(user, "WRITE", "TRANSACTIONAL_ID", transactionalId));
    }

    @Override
    void reset() {
        coordinator = transactionalId == null ? site::anyNode : world.site(role).coordinator(true);
        abandon();
    }

    private void abandon() {
        ofTransaction.forEach(world.promises()::aborted);
        ofTransaction.clear();
        use(-1, (short) -1);
    }

    private void use(long id, short newEpoch) {
        producerId = id;
        epoch = newEpoch;
        sequences.clear();
    }

    @Override
    void step(Runnable done) {
        if (producerId < 0) {
            var request = new InitProducerIdRequest()
                    .transactionalId(transactionalId)
                    .transactionTimeoutMs(TRANSACTION_TIMEOUT_MS);
            this.<InitProducerIdResponse>call(coordinator.getAsInt(), request, 4, done, response -> {
                use(response.producerId(), response.producerEpoch());
                knownAt.add(role);
                write(done);
            });
        } else if (!ofTransaction.isEmpty() && events.chance(0.3)) {
            endTransaction(done);
        } else {
            write(done);
        }
    }

    private void write(Runnable done) {
        sentMs = events.nowMs();
        var place = world.anyOf(places);
        var records = Stream.generate(() -> new ObservedRecord(topic(), place.partition(), name + "#" + ++written))
                .limit(events.between(1, 3))
                .toList();
        records.forEach(world.promises()::sending);
        int sequence = sequences.merge(place, records.size(), Integer::sum) - records.size();
        var batch = new RecordBatchBuilder().producer(producerId, epoch, sequence);
        if (transactionalId != null) {
            batch.transactional();
            transactionBeganMs = ofTransaction.isEmpty() ? events.nowMs() : transactionBeganMs;
            ofTransaction.addAll(records);
        }
        var entries = records.stream()
                .map(record -> new Ledger.Entry(name, record.value()))
                .toList();
        send(
                place,
                LedgerProducer.request(batch, events.nowMs(), place, entries).transactionalId(transactionalId),
                records,
                done);
    }

    private void send(TopicPartition place, ProduceRequest request, List<ObservedRecord> records, Runnable done) {
        site.<ProduceResponse>send(site.rumouredLeader(place), request, 12, response -> {
            var error = Site.errorOf(response);
            if (Site.passes(error)) {
                site.later(() -> send(place, request, records, done));
                return;
            }
            log(records + ": "
                    + (error == ErrorCode.NONE ? "at " + LedgerProducer.baseOffset(response) : error.name()));
            noteAnswer(error);
            if (error != ErrorCode.NONE) {
                world.arisen().add(MigrationSituation.REFUSED_WRITE);
                abandon();
            } else if (transactionalId == null) {
                acknowledged(records);
            }
            done.run();
        });
    }

    /** From now on, no write may be blocked until this producer has paused for so long. */
    public void spareUntilPause(long pauseMs) {
        sparedPauseMs = pauseMs;
        wasRefusedEarly = false;
    }

    private void noteAnswer(ErrorCode error) {
        if (events.nowMs() - lastStoredSentMs >= sparedPauseMs) {
            sparedPauseMs = 0;
        }
        wasRefusedEarly |= sparedPauseMs > 0 && error == ErrorCode.TOPIC_AUTHORIZATION_FAILED;
        if (error == ErrorCode.NONE) {
            lastStoredSentMs = sentMs;
        }
    }

    public void checkSpared() {
        assertFalse(wasRefusedEarly, "The cut-over has blocked the running producer " + name);
    }

    private void acknowledged(List<ObservedRecord> records) {
        records.forEach(record -> world.promises().acknowledged(role, record));
        if (isRare) {
            world.arisen().add(MigrationSituation.RARE_WRITE);
        }
    }

    private void endTransaction(Runnable done) {
        boolean commits = events.chance(0.7);
        var request = new EndTxnRequest()
                .transactionalId(transactionalId)
                .producerId(producerId)
                .producerEpoch(epoch)
                .committed(commits);
        List<ObservedRecord> committed = commits ? List.copyOf(ofTransaction) : List.of();
        // Without an answer, nobody knows the outcome of a commit.
        ofTransaction.removeAll(committed);
        abandon();
        this.<EndTxnResponse>call(coordinator.getAsInt(), request, 5, done, response -> {
            log(commits ? "has committed" : "has aborted");
            use(response.producerId(), response.producerEpoch());
            acknowledged(committed);
            if (events.nowMs() - transactionBeganMs > LONG_MS) {
                world.arisen().add(MigrationSituation.LONG_TRANSACTION);
            }
            done.run();
        });
    }

    @Override
    void end(boolean isOrderly, Runnable done) {
        if (ofTransaction.isEmpty()) {
            done.run();
        } else if (isOrderly) {
            endTransaction(done);
        } else {
            world.arisen().add(MigrationSituation.ABANDONED_TRANSACTION);
            abandon();
            done.run();
        }
    }
}
