package io.barnabas.broker.client;

import java.util.concurrent.TimeUnit;

/** A moment at which a wait ends. Changes of the wall clock do not move it. */
public final class WaitDeadline {
    /** Longer times are cut to this, about 35 years, so that they do not overflow as nanoseconds. */
    private static final long LONGEST_MS = 1L << 40;

    private final long nanos;

    private WaitDeadline(long nanos) {
        this.nanos = nanos;
    }

    public static WaitDeadline in(long ms) {
        return new WaitDeadline(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Math.min(ms, LONGEST_MS)));
    }

    /** A deadline that has passed, for something that is due at once. */
    public static WaitDeadline now() {
        return in(0);
    }

    public static WaitDeadline never() {
        return in(LONGEST_MS);
    }

    public boolean hasPassed() {
        return System.nanoTime() - nanos >= 0;
    }

    /** The time that is left, rounded up, but at most {@code maxMs}. */
    public int leftMs(int maxMs) {
        return (int) Math.max(0, Math.min(maxMs, TimeUnit.NANOSECONDS.toMillis(nanos - System.nanoTime() + 999_999)));
    }
}
