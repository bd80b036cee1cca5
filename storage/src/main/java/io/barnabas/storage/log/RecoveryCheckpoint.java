package io.barnabas.storage.log;

import java.util.function.Supplier;

/**
 * Tracks which recovery point {@code recovery-point-offset-checkpoint} has for a log, so that a truncation can tell
 * whether the file must be written again. The file may be written while the log is truncated. Thread-safe.
 */
final class RecoveryCheckpoint {
    private final Flusher flusher;
    /** The flushed offset of the last write that has begun. Guarded by this. */
    private long begun;

    /** The highest flushed offset that the file may have. Guarded by this. */
    private long highest;

    private volatile long written;

    RecoveryCheckpoint(Flusher flusher, long recoveryPoint) {
        this.flusher = flusher;
        this.begun = recoveryPoint;
        this.highest = recoveryPoint;
        this.written = recoveryPoint;
    }

    /** The start has read these offsets from the file. */
    synchronized void found(long recoveryPoint, long flushedOffset) {
        written = Math.min(written, recoveryPoint);
        highest = Math.max(highest, flushedOffset);
    }

    /** Returns the recovery point for a write of the file that begins now. */
    synchronized long begin(Supplier<LogView> log) {
        long offset = flusher.checkpointOffset(log.get());
        begun = flusher.recoveryPoint();
        highest = Math.max(highest, begun);
        return offset;
    }

    /** The file on the disk has this recovery point now. */
    synchronized void written(long offset) {
        highest = begun;
        written = offset;
    }

    long written() {
        return written;
    }

    /**
     * Lowers the recovery point for a truncation.
     *
     * @return whether the file must be written again, because it has a higher recovery point or is about to get one
     */
    synchronized boolean lowerTo(long offset, LogView log) {
        flusher.truncatedTo(offset, log.segment(log.segmentOf(offset)).baseOffset());
        return offset < highest;
    }

    /**
     * Takes over the state of a copy that has replaced its log, because the file's entry for the copy now applies to
     * this log.
     */
    void takeOver(RecoveryCheckpoint earlier) {
        long earlierHighest = earlier.highest();
        synchronized (this) {
            highest = earlierHighest;
        }
        written = earlier.written;
    }

    private synchronized long highest() {
        return highest;
    }

    synchronized long begun() {
        return begun;
    }
}
