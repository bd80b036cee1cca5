package io.barnabas.storage.compaction;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.record.RecordBatchBuilder;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.segment.Segment;

/**
 * Gives a compacted segment the age of the segments that it replaces (decisions/0019). If it seemed older, retention
 * would move the log start past consumers that are within the retention. Not thread-safe.
 */
final class AgeKeeper {
    private final long newestMs;
    /** A replaced record from the future must not hold retention back. */
    private final long keptMs;

    private boolean needsBatch;

    AgeKeeper(List<Segment> group, LogConfig config, long nowMs) throws IOException {
        long newest = -1;
        for (var segment : group) {
            newest = Math.max(newest, segment.largestTimestampMs());
        }
        newestMs = newest;
        keptMs = Math.min(newest, nowMs);
        needsBatch = config.expiresByTime();
    }

    /**
     * Returns what to store for a batch that compaction removes; null for nothing. The newest one leaves an empty batch
     * with its timestamp, which also reaches new replicas and the object store. It has no producer, so no marker waits
     * for it.
     */
    ByteBuffer inPlaceOf(RecordBatch removed) {
        if (!needsBatch || removed.maxTimestamp() < newestMs) {
            return null;
        }
        needsBatch = false;
        return new RecordBatchBuilder()
                .baseOffset(removed.baseOffset())
                .partitionLeaderEpoch(removed.partitionLeaderEpoch())
                .appendTime(keptMs)
                .lastOffset(removed.lastOffset())
                .build();
    }

    /** A segment without any timestamp is as old as its file. Call this after the last write. */
    void dateFileOf(Segment cleaned) throws IOException {
        if (cleaned.maxTimestamp().timestampMs() < 0) {
            cleaned.log().backdate(keptMs);
        }
    }
}
