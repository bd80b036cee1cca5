package io.barnabas.storage.compaction;

import io.barnabas.storage.log.PartitionLog;

/**
 * How far one replica has compacted its log.
 *
 * @param cleanedOffset the replica has durably removed all records that were replaced, deleted or aborted below it
 * @param markerOffset see {@link io.barnabas.storage.log.CompactionLeftovers#markerOffset}
 */
public record CompactionProgress(long cleanedOffset, long markerOffset) {
    /** Thread-safe. */
    public static CompactionProgress of(PartitionLog log) {
        return new CompactionProgress(
                Math.max(0, log.cleanedOffset()), log.remains().markerOffset());
    }

    /** The part of this progress that is below an offset. */
    public CompactionProgress below(long offset) {
        return new CompactionProgress(Math.min(cleanedOffset, offset), Math.min(markerOffset, offset));
    }
}
