package io.barnabas.broker.simulation.clients;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.barnabas.broker.simulation.Site;
import io.barnabas.broker.simulation.checkers.Ledger;
import io.barnabas.broker.simulation.machines.SimulatedTime;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.AddOffsetsToTxnRequest;
import io.barnabas.protocol.message.AddPartitionsToTxnRequest;
import io.barnabas.protocol.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTopic;
import io.barnabas.protocol.message.EndTxnRequest;
import io.barnabas.protocol.message.EndTxnResponse;
import io.barnabas.protocol.message.InitProducerIdRequest;
import io.barnabas.protocol.message.InitProducerIdResponse;
import io.barnabas.protocol.message.ProduceRequest;
import io.barnabas.protocol.message.ProduceRequest.PartitionProduceData;
import io.barnabas.protocol.message.ProduceRequest.TopicProduceData;
import io.barnabas.protocol.message.ProduceResponse;
import io.barnabas.protocol.record.RecordBatchBuilder;
import io.barnabas.protocol.wire.RecordBytes;

import static org.junit.jupiter.api.Assertions.assertTrue;

/** An idempotent or transactional producer that enters its acknowledged records in the {@link Ledger}. */
public final class LedgerProducer {
    private static final int TIMEOUT_MS = 30_000;
    private static final int LONG_TRANSACTION_MS = 600_000;

    private final SimulatedTime time;
    private final Ledger ledger;
    private final String transactionalId;
    /** Whether it uses the protocol of Kafka 4, in which each transaction has its own epoch. */
    private final boolean raisesEpoch;

    private final Map<TopicPartition, Integer> sequences = new HashMap<>();
    private final List<Ledger.Entry> ofTransaction = new ArrayList<>();
    private Site site;
    private long id;
    private short epoch;

    /** A batch that can be sent again. */
    public record Batch(TopicPartition place, List<Ledger.Entry> entries, ProduceRequest request) {}

    public LedgerProducer(SimulatedTime time, Ledger ledger, Site site) {
        this(time, ledger, site, null);
    }

    /** Waits for its producer id. */
    public LedgerProducer(SimulatedTime time, Ledger ledger, Site site, String transactionalId) {
        this.time = time;
        this.ledger = ledger;
        this.site = site;
        this.transactionalId = transactionalId;
        raisesEpoch = time.events().chance(0.5);
        var request =
                new InitProducerIdRequest().transactionalId(transactionalId).transactionTimeoutMs(LONG_TRANSACTION_MS);
        InitProducerIdResponse response =
                site.ask(transactionalId == null ? site::anyNode : site.coordinator(true), request, 4);
        id = response.producerId();
        epoch = response.producerEpoch();
    }

    public long id() {
        return id;
    }

    /** Goes on with the same id and sequence numbers, also with a batch that has no answer yet. */
    public void moveTo(Site other) {
        site = other;
    }

    /** Writes records with these keys in one batch, and returns the offset after it. */
    public long write(TopicPartition place, String... keys) {
        return write(batch(place, Stream.of(keys).map(ledger::newEntry).toList()));
    }

    public long write(Batch batch) {
        return time.<Long>result("a batch is written", done -> write(batch, done));
    }

    /** Like {@link #send}, but first adds the partition to the transaction if the protocol needs that. */
    public void write(Batch batch, Consumer<Long> done) {
        if (transactionalId != null && !raisesEpoch) {
            var topic = new AddPartitionsToTxnTopic()
                    .name(batch.place.topic())
                    .partitions(List.of(batch.place.partition()));
            var request = new AddPartitionsToTxnRequest()
                    .v3AndBelowTransactionalId(transactionalId)
                    .v3AndBelowProducerId(id)
                    .v3AndBelowProducerEpoch(epoch)
                    .v3AndBelowTopics(List.of(topic));
            var asked = site;
            asked.send(asked.coordinator(true).getAsInt(), request, 3, response -> {
                var error = Site.errorOf(response);
                if (error == ErrorCode.NONE) {
                    send(batch, done);
                } else {
                    assertTrue(
                            Site.passes(error) || isFence(asked, batch, error),
                            () -> asked + " answers " + response + " to " + request);
                    asked.later(() -> write(batch, done));
                }
            });
        } else {
            send(batch, done);
        }
    }

    /** Adds an offset in partition 0 to the transaction, for the group with the name of the transactional id. */
    public void sendOffset(String topic, long offset, Runnable done) {
        var commit = TransactionalCommit.request(transactionalId, id, epoch, topic, offset);
        Runnable send = () -> site.insist(site.coordinator(false), commit, raisesEpoch ? 5 : 3, sent -> done.run());
        if (raisesEpoch) {
            send.run();
        } else {
            var request = new AddOffsetsToTxnRequest()
                    .transactionalId(transactionalId)
                    .producerId(id)
                    .producerEpoch(epoch)
                    .groupId(transactionalId);
            site.insist(site.coordinator(true), request, 3, added -> send.run());
        }
    }

    public Batch batch(TopicPartition place, List<Ledger.Entry> entries) {
        int sequence = sequences.merge(place, entries.size(), Integer::sum) - entries.size();
        var builder = new RecordBatchBuilder().producer(id, epoch, sequence);
        if (transactionalId != null) {
            builder.transactional();
            ofTransaction.addAll(entries);
        }
        var request = request(builder, time.events().nowMs(), place, entries);
        return new Batch(place, entries, request.transactionalId(transactionalId));
    }

    public static ProduceRequest request(
            RecordBatchBuilder builder, long nowMs, TopicPartition place, List<Ledger.Entry> entries) {
        entries.forEach(entry -> builder.append(nowMs, bytes(entry.key()), bytes(entry.value())));
        var data = new PartitionProduceData().index(place.partition()).records(RecordBytes.of(builder.build()));
        var topic = new TopicProduceData().name(place.topic()).partitionData(List.of(data));
        return new ProduceRequest().acks((short) -1).timeoutMs(TIMEOUT_MS).topicData(List.of(topic));
    }

    private static byte[] bytes(String text) {
        return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
    }

    /** Sends a batch until it is acknowledged. It also keeps knocking at a fence. */
    public void send(Batch batch, Consumer<Long> done) {
        var asked = site;
        int node = asked.rumouredLeader(batch.place);
        // A broker that its cluster has given up may not have heard of the move.
        var known = asked.cluster.machine(node).node().image().mirror().topic(batch.place.topic());
        boolean isBehind = known != null && !known.isWritable();
        asked.<ProduceResponse>send(node, batch.request, raisesEpoch ? 12 : 11, response -> {
            var error = Site.errorOf(response);
            if (error == ErrorCode.NONE) {
                ledger.acknowledged(asked, batch.place, baseOffset(response), batch.entries);
                done.accept(baseOffset(response) + batch.entries.size());
            } else {
                assertTrue(
                        Site.passes(error)
                                || isFence(asked, batch, error)
                                || (isBehind && error == ErrorCode.POLICY_VIOLATION),
                        () -> asked + " refuses " + batch.entries + ": " + response);
                asked.later(() -> send(batch, done));
            }
        });
    }

    private static boolean isFence(Site asked, Batch batch, ErrorCode error) {
        return error == ErrorCode.TOPIC_AUTHORIZATION_FAILED && asked.mirrored(batch.place.topic()) == null;
    }

    public static long baseOffset(ProduceResponse response) {
        return response.responses().get(0).partitionResponses().get(0).baseOffset();
    }

    public void endTransaction(boolean commits) {
        time.<Boolean>result("a transaction ends", done -> endTransaction(commits, done));
    }

    /** The markers may still be missing when this is done. */
    public void endTransaction(boolean commits, Consumer<Boolean> done) {
        if (!commits) {
            ledger.abort(ofTransaction);
        }
        ofTransaction.clear();
        var request = new EndTxnRequest()
                .transactionalId(transactionalId)
                .producerId(id)
                .producerEpoch(epoch)
                .committed(commits);
        site.<EndTxnResponse>insist(site.coordinator(true), request, raisesEpoch ? 5 : 4, response -> {
            if (raisesEpoch) {
                id = response.producerId();
                epoch = response.producerEpoch();
                sequences.clear();
            }
            done.accept(commits);
        });
    }
}
