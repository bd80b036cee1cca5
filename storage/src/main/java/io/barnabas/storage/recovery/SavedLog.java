package io.barnabas.storage.recovery;

import io.barnabas.storage.dir.LastRun;

/**
 * What the markers and checkpoints of a log directory say about one log. An offset that is unknown is 0.
 *
 * @param recoveryPoint the segments that end at or below it were flushed with their indexes
 * @param flushedOffset the records below it were flushed; at least the recovery point
 * @param cleanedOffset below which the log was compacted; −1 if it never was
 * @param summary null, or what a clean shutdown has noted about files that are still the same
 */
public record SavedLog(
        LastRun lastRun,
        long logStartOffset,
        long recoveryPoint,
        long flushedOffset,
        long highWatermark,
        long cleanedOffset,
        LogSummary summary) {
    /** The log has reached at least this offset. */
    long reachedOffset() {
        return Math.max(flushedOffset, highWatermark);
    }
}
