package io.barnabas.broker.replication;

import java.util.concurrent.TimeUnit;

import io.barnabas.storage.runtime.Clock;

/** Turns copied bytes into the pauses that keep one rate. Thread-safe. */
final class RatePacer {
    private static final double NANOS_PER_SECOND = 1e9;
    /** The longest pause. It lets every replica make progress, however low the rate is. */
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Clock clock;
    private long bytesPerSecond = Long.MAX_VALUE;
    /** Throttled replicas must pause until this time, so that the bytes counted so far do not exceed the rate. */
    private long freeFromNanos;

    RatePacer(Clock clock) {
        this.clock = clock;
        this.freeFromNanos = clock.nanoTime();
    }

    synchronized void limit(long newBytesPerSecond) {
        if (newBytesPerSecond != bytesPerSecond) {
            bytesPerSecond = newBytesPerSecond;
            freeFromNanos = clock.nanoTime();
        }
    }

    synchronized void count(int bytes) {
        long nowNanos = clock.nanoTime();
        long costNanos = (long) (bytes / (double) bytesPerSecond * NANOS_PER_SECOND);
        long pauseNanos = Math.max(0, freeFromNanos - nowNanos) + Math.min(costNanos, LONGEST_PAUSE_NANOS);
        freeFromNanos = nowNanos + Math.min(pauseNanos, LONGEST_PAUSE_NANOS);
    }

    synchronized long pauseMs() {
        long pauseNanos = freeFromNanos - clock.nanoTime();
        return pauseNanos <= 0 ? 0 : 1 + TimeUnit.NANOSECONDS.toMillis(pauseNanos);
    }
}
