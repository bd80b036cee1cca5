package io.barnabas.broker.client.connection;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** A moment at which a wait ends, from {@link ClientClock#deadlineIn}. Changes of the wall clock do not move it. */
public final class WaitDeadline {
    /** Longer times are cut to this, about 35 years, so that they do not overflow as nanoseconds. */
    private static final long LONGEST_MS = 1L << 40;

    private static final WaitDeadline NOW = new WaitDeadline(() -> 0, 0);
    private static final WaitDeadline NEVER = new WaitDeadline(() -> 0, LONGEST_MS);

    private final LongSupplier nanoTime;
    private final long nanos;

    WaitDeadline(LongSupplier nanoTime, long ms) {
        this.nanoTime = nanoTime;
        nanos = nanoTime.getAsLong() + TimeUnit.MILLISECONDS.toNanos(Math.min(ms, LONGEST_MS));
    }

    /** A deadline that has passed, for something that is due at once. */
    public static WaitDeadline now() {
        return NOW;
    }

    public static WaitDeadline never() {
        return NEVER;
    }

    public boolean hasPassed() {
        return nanoTime.getAsLong() - nanos >= 0;
    }

    /** The time that is left, rounded up, but at most {@code maxMs}. */
    public int leftMs(int maxMs) {
        return (int)
                Math.max(0, Math.min(maxMs, TimeUnit.NANOSECONDS.toMillis(nanos - nanoTime.getAsLong() + 999_999)));
    }
}
