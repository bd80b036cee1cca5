package io.barnabas.broker.share.letters;

import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

import io.barnabas.broker.coordinator.share.ShareKey;
import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.partition.PartitionReads;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.broker.time.Timer;
import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.pacing.LogRateLimit;
import io.barnabas.storage.runtime.Clock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes dead letters batch by batch, and retries a batch after a retriable error. Only a few batches are in memory at
 * a time: one that has to wait is built again later.
 */
public final class LetterWriter implements DeadLetters {
    private static final Logger LOG = LoggerFactory.getLogger(LetterWriter.class);

    /** Longer than it takes to replace a dead broker. Meanwhile, the start of the share partition cannot move. */
    private static final long PATIENCE_MS = 30_000;

    private static final long SHORTEST_PAUSE_MS = 10;
    private static final long LONGEST_PAUSE_MS = 2_000;
    private static final long SAID_AGAIN_MS = 10_000;
    private static final int MAX_BATCHES = 16;

    private final LetterTopics topics;
    private final LetterProducer producer;
    private final Function<ShareKey, Partition> sources;
    private final Executor readers;
    private final Timer timer;
    private final Clock clock;
    private final LogRateLimit warnings;
    private final LetterCounts counts = new LetterCounts();
    /** Guarded by this object, like {@link #batches}. */
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();

    private int batches;

    /**
     * Creates a writer, which has no threads or timers of its own.
     *
     * @param sources finds this broker's replica for a share partition; returns null if there is none
     * @param readers runs what may wait for a disk
     */
    public LetterWriter(
            LetterTopics topics,
            LetterProducer producer,
            Function<ShareKey, Partition> sources,
            Executor readers,
            Timer timer,
            Clock clock) {
        this.topics = topics;
        this.producer = producer;
        this.sources = sources;
        this.readers = readers;
        this.timer = timer;
        this.clock = clock;
        warnings = LogRateLimit.every(SAID_AGAIN_MS, clock::nanoTime);
    }

    @Override
    public boolean enabledFor(String groupId) {
        return topics.enabledFor(groupId);
    }

    @Override
    public CompletionStage<Boolean> write(ShareKey source, List<Range> ranges) {
        var partition = sources.apply(source);
        if (partition == null || ranges.isEmpty()) {
            return CompletableFuture.completedFuture(ranges.isEmpty());
        }
        var delivery = new Delivery(
                source,
                partition,
                new DeadLetterRecords(source, partition.name().topic(), ranges));
        delivery.queue();
        return delivery.done;
    }

    /** Receives every change of the metadata. */
    public void apply(MetadataChange change) {
        if (!change.configs(ResourceType.GROUP).isEmpty()) {
            counts.retain(groupId ->
                    !change.after().configs().of(ResourceType.GROUP, groupId).isEmpty());
        }
    }

    public void registerMetrics(Telemetry telemetry) {
        telemetry.declare(counts::list);
        telemetry.source(counts::families);
    }

    private void inTurn(Runnable attempt) {
        synchronized (this) {
            if (batches == MAX_BATCHES) {
                waiting.add(attempt);
                return;
            }
            batches++;
        }
        readers.execute(attempt);
    }

    private void endTurn() {
        Runnable next;
        synchronized (this) {
            next = waiting.poll();
            if (next == null) {
                batches--;
                return;
            }
        }
        readers.execute(next);
    }

    /** The work for one call of {@link #write}. One step follows the other, on changing threads. */
    private final class Delivery {
        private static final long NOT_FAILING = Long.MIN_VALUE;

        private final ShareKey key;
        private final Partition source;
        private final DeadLetterRecords letters;
        private final CompletableFuture<Boolean> done = new CompletableFuture<>();
        private long nextOffset;
        private long failingSinceMs = NOT_FAILING;

        Delivery(ShareKey key, Partition source, DeadLetterRecords letters) {
            this.key = key;
            this.source = source;
            this.letters = letters;
        }

        void queue() {
            inTurn(() -> {
                var unused = CompletableFuture.completedFuture(this)
                        .thenCompose(Delivery::attempt)
                        .whenComplete((nothing, failure) -> {
                            if (failure != null) {
                                LOG.error("Writing dead letters for {} failed unexpectedly", source, failure);
                                giveUp(failure.toString());
                            }
                            endTurn();
                        });
            });
        }

        private CompletionStage<Void> attempt() {
            if (!source.leadership().local()) {
                // The next leader finds the records in the state "archiving", and writes their letters.
                done.complete(false);
                return CompletableFuture.completedFuture(null);
            }
            var lookup = topics.find(key);
            if (lookup instanceof LetterTopics.Missing missing) {
                failed(missing.why(), missing.mayPass());
                return CompletableFuture.completedFuture(null);
            }
            var to = (LetterTopics.Found) lookup;
            DeadLetterRecords.Batch batch;
            try (var originals = new OriginalRecordReader(source)) {
                batch = letters.pack(
                        nextOffset,
                        to.maxBytes(),
                        clock.nowMs(),
                        to.copies() ? originals::find : offset -> null,
                        () -> originals.remoteOffset() >= 0);
                if (batch == null) {
                    // A letter must not lose its key and value to a store that is slow. This gives up the turn.
                    PartitionReads.whenReadable(source, originals.remoteOffset())
                            .whenComplete((nothing, failure) -> timer.schedule(SHORTEST_PAUSE_MS, this::queue));
                    return CompletableFuture.completedFuture(null);
                }
            }
            return producer.produce(to.partition(), to.topicId(), to.leader(), batch)
                    .thenAccept(error -> {
                        if (error == ErrorCode.NONE) {
                            written(batch);
                        } else {
                            counts.failed(key.groupId());
                            failed(to.partition() + " answered " + error, mayPass(error));
                        }
                    });
        }

        private void written(DeadLetterRecords.Batch batch) {
            counts.written(key.groupId(), batch.count());
            nextOffset = batch.nextOffset();
            failingSinceMs = NOT_FAILING;
            if (letters.countFrom(nextOffset) == 0) {
                done.complete(true);
            } else {
                queue();
            }
        }

        private void failed(String why, boolean mayPass) {
            long nowMs = clock.steadyMs();
            if (failingSinceMs == NOT_FAILING) {
                failingSinceMs = nowMs;
            }
            long waitedMs = nowMs - failingSinceMs;
            if (mayPass && waitedMs < PATIENCE_MS) {
                timer.schedule(Math.max(SHORTEST_PAUSE_MS, Math.min(LONGEST_PAUSE_MS, waitedMs / 2)), this::queue);
            } else {
                giveUp(why);
            }
        }

        private void giveUp(String why) {
            counts.lost(key.groupId(), letters.countFrom(nextOffset));
            if (warnings.tryTake()) {
                LOG.warn(
                        "Share group {} archives {} of {} without a dead letter: {}",
                        key.groupId(),
                        letters.describeFrom(nextOffset),
                        source,
                        why);
            }
            done.complete(false);
        }
    }

    private static boolean mayPass(ErrorCode error) {
        return switch (error) {
            case NOT_LEADER_OR_FOLLOWER,
                    UNKNOWN_TOPIC_OR_PARTITION,
                    UNKNOWN_TOPIC_ID,
                    NOT_ENOUGH_REPLICAS,
                    NOT_ENOUGH_REPLICAS_AFTER_APPEND,
                    KAFKA_STORAGE_ERROR,
                    REQUEST_TIMED_OUT,
                    NETWORK_EXCEPTION -> true;
            default -> false;
        };
    }
}
