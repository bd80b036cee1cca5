package io.barnabas.storage.runtime;

import java.util.concurrent.TimeUnit;

/**
 * Tells the time. All code of a broker uses a clock instead of the system time, so that a simulation can set the time.
 * Thread-safe.
 */
@FunctionalInterface
public interface Clock {
    /** The clock of the system. */
    Clock SYSTEM = new Clock() {
        @Override
        public long nowMs() {
            return System.currentTimeMillis();
        }

        @Override
        public long nanoTime() {
            return System.nanoTime();
        }
    };

    /** The time of day in ms since 1970. It may jump forwards and backwards. */
    long nowMs();

    /** Nothing may expire by a later time of day than this, because {@link #nowMs} may be wrong. */
    default long expiryLimitMs() {
        return Long.MAX_VALUE;
    }

    /** The time of day by which data expires. */
    default long expiryMs() {
        return Math.min(nowMs(), expiryLimitMs());
    }

    /** How much later than {@link #nowMs} it may be, because the machine's clock has leapt ahead. */
    default long unconfirmedMs() {
        return 0;
    }

    /** A time in ns that only moves forward, to measure durations. */
    default long nanoTime() {
        return TimeUnit.MILLISECONDS.toNanos(nowMs());
    }

    /** {@link #nanoTime} in ms. */
    default long steadyMs() {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime());
    }

    /** Waits for this time. */
    default void sleep(long ms) throws InterruptedException {
        Thread.sleep(ms);
    }
}
