package io.barnabas.broker.partition;

import java.nio.ByteBuffer;
import java.util.function.Consumer;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.AppendResult;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The role of a leader whose {@link Partition} is a copy from another cluster. It stores the source's batches
 * unchanged, and the followers fetch them like any others. It never removes a record that the source may still have.
 * Used by the partition's worker, unless a method says otherwise.
 */
public final class MirrorReplica {
    private static final Logger LOG = LoggerFactory.getLogger(Partition.class);

    private static final String NOT_COPYING = "this broker does not lead the copy";
    private static final int FEW_PRODUCERS = 1_000;

    private final Partition partition;
    private final PendingAppends unwritten;

    /** Where the source's log begins, as learned in {@link #sourceLogStartEpoch}. */
    private long sourceLogStart;

    private int sourceLogStartEpoch = -1;
    /** With more producers than this, the expired ones are forgotten at once. */
    private int manyProducers = FEW_PRODUCERS;

    MirrorReplica(Partition partition, PendingAppends unwritten) {
        this.partition = partition;
        this.unwritten = unwritten;
    }

    /**
     * Whether this broker leads the copy in this epoch and can store records now. If a flush is missing for that, it is
     * tried again. Any thread.
     */
    public boolean takesRecords(int leaderEpoch) {
        if (partition.awaitsFlush()) {
            partition.flushAgain();
        }
        return refusal(leaderEpoch) == null;
    }

    /** Why this broker cannot store records of the source now; null if it can. Any thread. */
    public String whyItWaits() {
        return refusal(partition.leadership().epoch());
    }

    private String refusal(int leaderEpoch) {
        if (!leads(leaderEpoch)) {
            return NOT_COPYING;
        }
        if (partition.isOffline()) {
            return "its log directory has failed";
        }
        // Like a producer, the copy leaves the last of the space to the coordinators.
        if (partition.log().directory().reserve().refusesClients()) {
            return "its disk is almost full";
        }
        if (partition.awaitsFlush()) {
            return "its last records could not be written to the disk";
        }
        int inSync = partition.insyncReplicas();
        int needed = partition.minInsyncReplicas();
        return inSync < needed
                ? "too few replicas are in sync (" + inSync + ", but min.insync.replicas is " + needed + ")"
                : null;
    }

    private boolean leads(int leaderEpoch) {
        var leadership = partition.leadership();
        return leadership.local() && leadership.epoch() == leaderEpoch && leadership.mode() == WriteMode.MIRRORED;
    }

    /**
     * Appends whole batches as the source stored them. Their buffer must stay valid until {@code done} is called. The
     * high watermark follows when the in-sync replicas have them.
     *
     * @param leaderEpoch this partition's epoch when they were fetched
     * @param done called once on the worker, after this method has returned: with null if all batches are written
     *     here, or with the reason why not. The first of them may be in the log even then
     */
    public void append(ByteBuffer wholeBatches, int leaderEpoch, long nowMs, Consumer<String> done) {
        partition.worker().assertOwner();
        String refusal = refusal(leaderEpoch);
        if (refusal == null) {
            refusal = misplacedEpoch(wholeBatches, leaderEpoch);
        }
        if (refusal != null) {
            answerLater(done, refusal);
            return;
        }
        int sizeBytes = wholeBatches.remaining();
        // Even if a batch is rejected, those before it are staged. They must be written, and the followers woken.
        partition.writing().touch();
        partition.writing().staged(sizeBytes);
        var result = stage(wholeBatches, leaderEpoch, nowMs);
        if (result instanceof AppendResult.Rejected rejected) {
            answerLater(done, rejected.error() + (rejected.message() == null ? "" : ", " + rejected.message()));
        } else {
            partition.telemetry().replicatedIn(sizeBytes);
            long lastOffset = ((AppendResult.Appended) result).lastOffset();
            unwritten.add(lastOffset, error -> done.accept(error == ErrorCode.NONE ? null : error.toString()));
            forgetExpiredProducers(nowMs);
        }
    }

    /** In the next drain: by then this one has written its batches, and the caller may go on with any change. */
    private void answerLater(Consumer<String> done, String refusal) {
        partition.worker().execute(() -> done.accept(refusal));
    }

    /**
     * Replicas compare their logs by epochs, so these must rise and stay below those of this cluster. Returns null if
     * they do.
     */
    private String misplacedEpoch(ByteBuffer batches, int leaderEpoch) {
        int latest = partition.log().latestEpoch().orElse(-1);
        var batch = new RecordBatch();
        int at = batches.position();
        while (batches.limit() - at >= RecordBatch.HEADER_SIZE_BYTES) {
            long sizeBytes = RecordBatch.statedSizeBytes(batches, at);
            if (sizeBytes < RecordBatch.HEADER_SIZE_BYTES
                    || sizeBytes > batches.limit() - at
                    || batch.wrap(batches, at).magic() != RecordBatch.MAGIC) {
                // The log rejects this batch, and says why.
                return null;
            }
            int epoch = batch.partitionLeaderEpoch();
            if (epoch >= leaderEpoch || (epoch >= 0 && epoch < latest)) {
                return "the batch at offset " + batch.baseOffset() + " has leader epoch " + epoch + ", which is "
                        + (epoch < latest ? "below the " + latest + " of an earlier batch" : "one of this cluster");
            }
            latest = Math.max(latest, epoch);
            at += (int) sizeBytes;
        }
        return null;
    }

    private AppendResult stage(ByteBuffer batches, int leaderEpoch, long nowMs) {
        try {
            return partition.log().stage(batches, leaderEpoch, AppendOrigin.MIRROR, nowMs);
        } catch (StorageException e) {
            return partition.rejected(ErrorCode.KAFKA_STORAGE_ERROR);
        }
    }

    /**
     * Called on leaders and followers. A backlog brings the producers of years within minutes, and they would fill the
     * heap before the regular check.
     */
    void forgetExpiredProducers(long nowMs) {
        var log = partition.log();
        if (log.producerCount() > manyProducers) {
            log.expireProducers(nowMs);
            manyProducers = Math.max(FEW_PRODUCERS, 2 * log.producerCount());
        }
    }

    /**
     * Deletes all records and continues at another offset, because the source's log begins there. A log with records
     * cannot go back. The followers find out with their next fetch, and restart too.
     *
     * @param done called once on the worker, after this method has returned: with null if the log is empty and ends at
     *     this offset, or with the reason why not
     */
    public void restartAt(long offset, int leaderEpoch, Consumer<String> done) {
        partition.worker().assertOwner();
        partition.worker().runLast(() -> {
            String refusal = "an unexpected failure";
            try {
                // Only now, because the leadership may have changed later in the same drain.
                refusal = leads(leaderEpoch) ? restart(offset) : NOT_COPYING;
            } catch (StorageException e) {
                refusal = e.getMessage();
            } finally {
                answerLater(done, refusal);
            }
        });
    }

    private String restart(long offset) throws StorageException {
        var view = partition.log().view();
        var tiered = partition.tierWithPointer();
        // A pointer never goes back.
        long leastOffset = tiered == null ? 0 : tiered.pointer().endOffset();
        if (offset < leastOffset || (offset < view.logEndOffset() && view.sizeBytes() > 0)) {
            return "the log ends at offset " + view.logEndOffset() + " and cannot begin again at " + offset;
        }
        if (view.sizeBytes() > 0 || view.localStartOffset() != offset || view.logEndOffset() != offset) {
            partition.log().truncateFullyAndStartAt(offset, partition.clock().nowMs());
            partition.leading().restartedAt(offset);
        }
        if (tiered != null) {
            tiered.remote().raiseLogStart(tiered, offset);
        }
        return null;
    }

    /**
     * Moves the log start up to that of the source. It cannot pass the high watermark, so the rest follows when that
     * has moved.
     */
    public void followLogStart(long sourceLogStart, int leaderEpoch) {
        partition.worker().assertOwner();
        if (leads(leaderEpoch)) {
            this.sourceLogStart = sourceLogStart;
            sourceLogStartEpoch = leaderEpoch;
            advanceLogStart();
        }
    }

    /** Called when the high watermark has moved. */
    void advanceLogStart() {
        var log = partition.log();
        long target = Math.min(sourceLogStart, log.view().highWatermark());
        var tiered = partition.tierWithPointer();
        if (tiered != null) {
            if (leads(sourceLogStartEpoch) && target > log.view().logStartOffset()) {
                tiered.remote().raiseLogStart(tiered, target);
            }
            return;
        }
        try {
            if (leads(sourceLogStartEpoch) && log.advanceLogStart(target)) {
                partition.waiters().logStartMoved();
            }
        } catch (StorageException e) {
            LOG.debug("The log start offset of {} cannot be raised to {}", partition, target, e);
        }
    }

    /**
     * The lowest log end of the in-sync replicas, and of those that are about to join them; −1 if one of them has not
     * fetched from this leader yet, or if this broker does not lead. Any thread.
     */
    public long inSyncEnd() {
        return partition.leading().inSyncEnd();
    }
}
