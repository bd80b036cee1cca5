package io.barnabas.broker.replication;

import java.nio.ByteBuffer;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

import io.barnabas.broker.partition.StoreAgreement;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.FetchResponse.PartitionData;
import io.barnabas.protocol.wire.WireReader;
import io.barnabas.storage.log.LogView;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.runtime.Clock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies a leader's responses to the logs of this broker: appends records, or truncates. It runs on their workers. */
final class CopyWriter {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaFetcher.class);

    private static final FetchedBatches NO_BATCHES = new FetchedBatches(WireReader.NO_BUFFER, false);
    private static final int DOUBTS_OF_EPOCHS = 10;

    private final int leaderId;
    private final ReplicationThrottle throttle;
    private final Clock clock;
    private final BiConsumer<FollowedPartition, String> pause;
    private final Consumer<FollowedPartition> resetFetchOffset;
    private final Consumer<FollowedPartition> checkBeginning;
    private final Consumer<FollowedPartition> startAtTieredEnd;
    private final Consumer<FollowedPartition> complain;

    /**
     * @param pause gets a partition that cannot be copied now, and the reason
     * @param resetFetchOffset gets a partition whose fetch offset the leader does not have
     * @param checkBeginning gets a partition that was truncated
     * @param startAtTieredEnd gets a partition that continues after the records in the object store
     * @param complain gets a partition whose leader has sent damaged batches
     */
    CopyWriter(
            int leaderId,
            ReplicationThrottle throttle,
            Clock clock,
            BiConsumer<FollowedPartition, String> pause,
            Consumer<FollowedPartition> resetFetchOffset,
            Consumer<FollowedPartition> checkBeginning,
            Consumer<FollowedPartition> startAtTieredEnd,
            Consumer<FollowedPartition> complain) {
        this.leaderId = leaderId;
        this.throttle = throttle;
        this.clock = clock;
        this.pause = pause;
        this.resetFetchOffset = resetFetchOffset;
        this.checkBeginning = checkBeginning;
        this.startAtTieredEnd = startAtTieredEnd;
        this.complain = complain;
    }

    /** Handles the part of a response that belongs to one partition. Called on its worker. */
    void take(FollowedPartition copy, PartitionData data, Runnable finished) {
        orPause(copy, finished, () -> {
            var error = ErrorCode.of(data.errorCode());
            if (!copy.isCurrent()) {
                finished.run();
            } else if (error == ErrorCode.OFFSET_OUT_OF_RANGE) {
                resetFetchOffset.accept(copy);
                finished.run();
            } else if (error == ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE
                    || (error == ErrorCode.NONE && prefersTieredEnd(copy))) {
                startAtTieredEnd.accept(copy);
                finished.run();
            } else if (error != ErrorCode.NONE) {
                pause.accept(copy, error.toString());
                finished.run();
            } else if (data.hasDivergingEpoch() && data.divergingEpoch().epoch() >= 0) {
                long end = commonEnd(
                        copy.partition.log(),
                        data.divergingEpoch().epoch(),
                        data.divergingEpoch().endOffset());
                copy.partition.following().truncateTo(end, refusal -> {
                    if (refusal != null) {
                        pause.accept(copy, refusal);
                    } else {
                        checkBeginning.accept(copy);
                    }
                    finished.run();
                });
            } else {
                append(copy, data, finished);
            }
        });
    }

    private static boolean prefersTieredEnd(FollowedPartition copy) {
        var tier = copy.partition.tier();
        return tier != null
                && ((!copy.storeFailed && tier.skipsUploaded())
                        || new StoreAgreement(tier.log(), tier.pointer()).lacksUploadedState());
    }

    private void orPause(FollowedPartition copy, Runnable finished, Runnable action) {
        try {
            action.run();
        } catch (RuntimeException | Error e) {
            LOG.error(
                    "Cannot store the records of {} that were fetched from broker {}. They will be fetched again",
                    copy.partition,
                    leaderId,
                    e);
            pause.accept(copy, e.toString());
            // In the next drain, because this one may still write some of the records from the buffer of the response.
            copy.partition.worker().execute(finished);
        }
    }

    private void append(FollowedPartition copy, PartitionData data, Runnable finished) {
        var fetched = data.records();
        var usable = fetched == null || fetched.sizeBytes() == 0 ? NO_BATCHES : usable(copy, fetched.buffer());
        var records = usable.batches();
        if (usable.isDoubtful() && !records.hasRemaining()) {
            refuse(copy, "the leader's batches are out of order");
            finished.run();
            return;
        }
        copy.highWatermark = data.highWatermark();
        throttle.count(copy.partition.name(), records.remaining());
        var log = copy.partition.log().view();
        // The leader keeps and sends whole batches, even if it has deleted their first records.
        boolean overlaps = records.hasRemaining() && baseOffset(records) < log.logEndOffset();
        if ((overlaps || mayDiffer(copy)) && isObsolete(log, data)) {
            long start = overlaps ? baseOffset(records) : log.logEndOffset();
            copy.partition.following().restartAt(start, data.logStartOffset(), refusal -> {
                if (refusal != null) {
                    pause.accept(copy, refusal);
                    finished.run();
                } else {
                    copy.partition
                            .worker()
                            .execute(() -> orPause(copy, finished, () -> store(copy, data, records, finished)));
                }
            });
        } else {
            store(copy, data, records, finished);
        }
    }

    /** If the leader finds no damage, its epochs really go back, which an old log from Kafka may have. */
    private static FetchedBatches usable(FollowedPartition copy, ByteBuffer records) {
        var log = copy.partition.log();
        int lowestEpoch = copy.errors < DOUBTS_OF_EPOCHS ? Math.max(0, log.end().epoch()) : -1;
        boolean isCopied = copy.partition.leadership().firstEpoch() > 0;
        return FetchedBatches.of(records, isCopied ? -1 : lowestEpoch, copy.leaderEpoch);
    }

    private void refuse(FollowedPartition copy, String reason) {
        complain.accept(copy);
        pause.accept(copy, reason);
    }

    /**
     * Whether the last records of this log may differ from those that the leader had at the same offsets. The leader
     * cannot compare them if it has deleted its own, because it has then also forgotten their epochs. They must not
     * stay: after a crash, this log may begin at an earlier offset again, and consumers would read them.
     */
    private static boolean mayDiffer(FollowedPartition copy) {
        var log = copy.partition.log();
        var view = log.view();
        return view.highWatermark() < view.logEndOffset()
                && log.latestEpoch().orElse(-1) < copy.leaderEpoch
                && view.sizeBytes() > 0;
    }

    /** Whether a log has no records that the leader still has. Asked last, because it visits each segment. */
    private static boolean isObsolete(LogView log, PartitionData ofLeader) {
        return log.sizeBytes() == 0 || log.logEndOffset() <= ofLeader.logStartOffset();
    }

    private static long baseOffset(ByteBuffer batches) {
        return batches.getLong(batches.position());
    }

    private void store(FollowedPartition copy, PartitionData data, ByteBuffer records, Runnable finished) {
        copy.partition
                .following()
                .append(
                        records,
                        copy.leaderEpoch,
                        data.highWatermark(),
                        data.logStartOffset(),
                        clock.nowMs(),
                        refusal -> {
                            if (refusal == null) {
                                copy.errors = 0;
                            } else if (refusal.blamesBatches()) {
                                refuse(copy, refusal.toString());
                            } else {
                                pause.accept(copy, refusal.toString());
                            }
                            finished.run();
                        });
    }

    /**
     * Returns the offset to which this log must be truncated, because it diverges from the leader's log (KIP-595). If
     * it still diverges afterwards, the next response says so.
     *
     * @param epoch the largest epoch in the leader's log that is not higher than the last epoch in this log
     * @param endOffset the end offset of that epoch in the leader's log
     */
    private static long commonEnd(PartitionLog log, int epoch, long endOffset) {
        var own = log.endOffsetForEpoch(epoch);
        long logEnd = log.view().logEndOffset();
        if (own.epoch() < 0) {
            return Math.min(endOffset, logEnd);
        }
        return Math.min(logEnd, own.epoch() == epoch ? Math.min(own.endOffset(), endOffset) : own.endOffset());
    }
}
