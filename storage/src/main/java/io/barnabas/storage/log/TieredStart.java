package io.barnabas.storage.log;

import java.io.IOException;
import java.util.List;

import io.barnabas.protocol.record.RecordBatchBuilder;
import io.barnabas.storage.epoch.EpochStart;
import io.barnabas.storage.file.StorageException;

/** Joins a log to the records before it, which are in the object store. Only the log's owner uses this class. */
public final class TieredStart {
    private final PartitionLog owner;
    private final LogState log;

    public TieredStart(PartitionLog owner) {
        this.owner = owner;
        this.log = owner.state();
    }

    /** Takes over the range of the committed pointer. It is not stored, because the metadata has it. */
    public void follow(TieredRange range) throws StorageException {
        boolean forgetsStore = !range.isTiered() && log.producers.continuesStore();
        if (log.gone || (range.equals(log.tiered) && !forgetsStore)) {
            return;
        }
        log.tiered = range;
        log.epochs.truncateFromStart(log.logStartOffset());
        log.publish();
        if (forgetsStore) {
            forgetStore("end the tiering of");
        }
    }

    /**
     * Call this before a restored log takes batches of clients. It is a new partition to a running producer, whose first
     * batches would otherwise pass for repetitions of the restored ones.
     */
    public void forgetRestoredBatches(long restoredEndOffset) {
        log.producers.forgetBatchesBelow(restoredEndOffset);
    }

    /** Call this on every replica, so that none hands the restored producers on in its snapshots. */
    public void restoredUpTo(long restoredEndOffset) {
        log.producers.restoredUpTo(restoredEndOffset);
    }

    /** Removes all records of a compacted log, which then {@link #isDownloading} them from the store. */
    public void beginDownload(long offset, long nowMs) throws StorageException {
        owner.truncateFullyAndStartAt(offset, nowMs);
        try {
            log.producers.leaveToStore(offset);
        } catch (IOException e) {
            throw log.context.directory().failUnlessFull("Cannot begin the download of " + log.partition(), e);
        }
    }

    /** For a compacted log: whether a download has begun and not ended, also before a restart. */
    public boolean isDownloading() {
        return log.producers.continuesStore();
    }

    /**
     * Makes the downloaded log durable. If compaction has removed the last uploaded batches, a batch without records takes
     * the last offset. Followers could otherwise not reach the log end, and so not join the ISR.
     *
     * @param lastEpoch the leader epoch of the last uploaded offset
     */
    public void endDownload(long endOffset, int lastEpoch, long nowMs) throws StorageException {
        if (owner.view().logEndOffset() < endOffset) {
            var empty = new RecordBatchBuilder()
                    .baseOffset(endOffset - 1)
                    .partitionLeaderEpoch(lastEpoch)
                    .build();
            if (owner.append(empty, Integer.MAX_VALUE, AppendOrigin.REPLICATION, nowMs)
                    instanceof AppendResult.Rejected rejected) {
                throw new StorageException(
                        "Cannot end the download of " + log.partition() + ": " + rejected.message(), null);
            }
        }
        // After a power loss, a gap in a compacted log would not show that records are missing.
        owner.flush(nowMs);
        forgetStore("end the download of");
    }

    private void forgetStore(String change) throws StorageException {
        try {
            log.producers.forgetStore();
        } catch (IOException e) {
            throw log.failed(change, e);
        }
    }

    /**
     * Removes all records, and continues at the end of an upload. Durable when it returns. The epochs are written last,
     * so a log that has none must be restarted again.
     *
     * @param producers from the index of the upload
     */
    public void restartAt(long offset, List<EpochStart> epochs, byte[] producers, long nowMs) throws StorageException {
        owner.truncateFullyAndStartAt(offset, nowMs);
        try {
            log.producers.startFromStore(offset, producers, nowMs);
            owner.forceDirectory();
            epochs.forEach(start -> log.epochs.assign(start.epoch(), start.offset()));
            log.epochs.truncateFromStart(log.logStartOffset());
            log.epochs.flush();
        } catch (IOException e) {
            log.epochs.clear();
            throw log.context.directory().failUnlessFull("Cannot start " + log.partition() + " at its tiered end", e);
        } finally {
            log.publish();
        }
    }
}
