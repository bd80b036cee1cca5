package io.barnabas.broker.registry.store;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.registry.log.AppendSchemaLogHandler;
import io.barnabas.broker.registry.state.IdRecords;
import io.barnabas.broker.registry.store.RegistryStoreException.Reason;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.schema.SchemaTopic;
import io.barnabas.storage.runtime.Clock;

/**
 * Stores this broker's writes in rounds: it catches up, decides the waiting writes one after the other, and appends their
 * records as one batch. A write stays in the queue until it is answered, so the next round decides it again if the batch
 * was not stored. Only for the {@link RegistryLoop}.
 */
final class SchemaLogWriter {
    private static final long RETRY_MS = 50;

    // A round takes no further write beyond these, because this broker's reads and the other brokers wait for it.
    private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int ROUND_BYTES = 256 << 10;

    private final SchemaLogClient client;
    private final SchemaLogFollower follower;
    private final RegistryLoop loop;
    private final Clock clock;
    private final List<PendingWrite<?>> queue = new ArrayList<>();
    private boolean isInRound;

    /** Whether the leader lets the other brokers wait for this one's second attempt. */
    private boolean hasTurn;

    SchemaLogWriter(SchemaLogClient client, SchemaLogFollower follower, RegistryLoop loop, Clock clock) {
        this.client = client;
        this.follower = follower;
        this.loop = loop;
        this.clock = clock;
    }

    void add(PendingWrite<?> write) {
        queue.add(write);
        if (!isInRound) {
            nextRound();
        }
    }

    private void nextRound() {
        queue.removeIf(PendingWrite::isDone);
        isInRound = !queue.isEmpty();
        if (!isInRound) {
            return;
        }
        // The image will be current only for the writes that have come so far.
        var round = List.copyOf(queue);
        loop.after(follower.current(), (current, failure) -> {
            if (failure != null) {
                fail(round, failure);
                return;
            }
            try {
                store(current, round);
            } catch (RuntimeException | Error e) {
                fail(round, e);
            }
        });
    }

    private void fail(List<PendingWrite<?>> writes, Throwable failure) {
        writes.forEach(write -> write.fail(failure));
        nextRound();
    }

    private void store(CurrentLog current, List<PendingWrite<?>> round) {
        var batch = new DecisionBatch(current, clock.nowMs());
        var writes = decide(current, round, batch);
        if (batch.isEmpty()) {
            giveUpTurn(current);
        } else if (!current.leader().hasTopic()) {
            createTopic(writes);
        } else {
            var skip = DecisionBatch.ofSkippedIds(current, clock.nowMs());
            int highestId = IdRecords.highestUpTo(batch.after().image(), SchemaTopic.MAX_RESERVED_ID);
            if (!skip.isEmpty()) {
                writes.forEach(write -> write.markNotStored("The leader of _schemas has not answered in time."));
                append(current, skip, writes, () -> {});
            } else if (!current.leader().ownership().covers(highestId)) {
                reserve(highestId, writes);
            } else {
                append(current, batch, writes, () -> writes.forEach(PendingWrite::answer));
            }
        }
    }

    /** Fills the batch, and returns the writes whose answers are true only once it is committed. */
    private List<PendingWrite<?>> decide(CurrentLog current, List<PendingWrite<?>> round, DecisionBatch batch) {
        var dependent = new ArrayList<PendingWrite<?>>();
        long startNanos = clock.nanoTime();
        for (var write : round) {
            if (write.isDone()) {
                continue;
            }
            var records = write.decide(batch.after().image());
            if (records.isEmpty() && batch.isEmpty()) {
                write.answer();
            } else if (records.isEmpty()) {
                dependent.add(write);
            } else if (current.leader().isForeign()) {
                write.fail(
                        new RegistryStoreException(
                                Reason.READ_ONLY,
                                "The registry is read-only, because another registry or a mirror writes _schemas. See 'barnabas schema take-over'."));
            } else if (!batch.hasRoomFor(records)) {
                if (!batch.isEmpty()) {
                    break;
                }
                write.fail(tooLarge(current));
            } else if (write.markSent()) {
                batch.add(records);
                dependent.add(write);
            }
            if (batch.sizeBytes() > ROUND_BYTES || clock.nanoTime() - startNanos > ROUND_NANOS) {
                break;
            }
        }
        return dependent;
    }

    private static RegistryStoreException tooLarge(CurrentLog current) {
        return new RegistryStoreException(
                Reason.TOO_LARGE,
                "The change takes more than the " + current.maxBatchBytes()
                        + " bytes that max.message.bytes and segment.bytes of _schemas allow.");
    }

    private void giveUpTurn(CurrentLog current) {
        if (hasTurn && current.leader().hasTopic()) {
            client.append(current.leader(), current.log().offset(), new byte[0]);
        }
        hasTurn = false;
        nextRound();
    }

    private void createTopic(List<PendingWrite<?>> writes) {
        writes.forEach(write -> write.markNotStored("The topic _schemas was not created in time."));
        loop.after(client.createTopic(), (created, failure) -> {
            if (failure == null) {
                nextRound();
            } else {
                fail(
                        writes,
                        new RegistryStoreException(
                                Reason.FAILED, "The topic _schemas cannot be created. " + failure.getMessage()));
            }
        });
    }

    /** The metadata must know of a high id before a client does, because the topic may lose it. */
    private void reserve(int id, List<PendingWrite<?>> writes) {
        writes.forEach(write -> write.markNotStored("The active controller has not reserved the ids in time."));
        loop.after(
                client.reserve(id), (done, failure) -> loop.schedule(failure == null ? 0 : RETRY_MS, this::nextRound));
    }

    private void append(CurrentLog current, DecisionBatch batch, List<PendingWrite<?>> writes, Runnable onCommit) {
        loop.after(client.append(current.leader(), current.log().offset(), batch.build()), (error, never) -> {
            hasTurn = error == AppendSchemaLogHandler.CONFLICT;
            if (error == ErrorCode.NONE) {
                follower.committed(current.log(), batch.after());
                onCommit.run();
                nextRound();
            } else if (error == AppendSchemaLogHandler.UNKNOWN_OUTCOME) {
                writes.stream().filter(PendingWrite::isSent).forEach(PendingWrite::abort);
                nextRound();
            } else if (hasTurn) {
                writes.forEach(write -> write.markNotStored("Too many other changes came first."));
                nextRound();
            } else {
                writes.forEach(write -> write.markNotStored("The leader of _schemas, broker "
                        + current.leader().brokerId() + ", cannot store it: " + error + "."));
                loop.schedule(RETRY_MS, this::nextRound);
            }
        });
    }
}
