package io.barnabas.broker.partition;

import java.util.concurrent.TimeUnit;

import io.barnabas.broker.job.IoJob;

/**
 * How long the next drain of a {@link Worker} will probably take: a moving average. One long drain among short ones does
 * not count, because its thread has most likely waited for a core. Used by the worker's owner.
 */
final class DrainEstimate {
    /** A drain counts at most this long, so that a slow moment of the disk is soon forgotten. */
    private static final long LONGEST_NANOS = TimeUnit.MILLISECONDS.toNanos(4);
    /** A leader has short drains for its followers between two long appends, but fewer than this. */
    private static final int SHORT_SERIES = 8;

    private long nanos;
    private int shortInARow = SHORT_SERIES;

    long nanos() {
        return nanos;
    }

    void add(long tookNanos) {
        boolean isShort = tookNanos <= IoJob.SHORT_NANOS;
        if (isShort || shortInARow < SHORT_SERIES) {
            nanos = (nanos + Math.min(tookNanos, LONGEST_NANOS)) / 2;
        }
        shortInARow = isShort ? Math.min(shortInARow + 1, SHORT_SERIES) : 0;
    }
}
