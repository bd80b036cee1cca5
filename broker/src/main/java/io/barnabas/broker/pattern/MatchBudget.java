package io.barnabas.broker.pattern;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The time that a series of matches may take. A match reads its text through {@link #metered}, so even a single one
 * ends when the time is used up. One thread.
 */
public final class MatchBudget {
    /** The work between two readings of the clock is shorter. The rest is a pause of the JVM or of the machine. */
    private static final long LONGEST_CHARGE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final int READS_PER_CHARGE = 16;

    private final long limitMs;
    private final LongSupplier nanoTime;
    private long leftNanos;
    private long chargedAtNanos;
    private int reads;

    public MatchBudget(long limitMs, LongSupplier nanoTime) {
        this.limitMs = limitMs;
        this.nanoTime = nanoTime;
        leftNanos = TimeUnit.MILLISECONDS.toNanos(limitMs);
        chargedAtNanos = nanoTime.getAsLong();
    }

    /** Ends a match from within the library. */
    static final class UsedUpException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        UsedUpException(long limitMs) {
            super("matching it takes more than " + limitMs + " ms", null, false, false);
        }
    }

    CharSequence metered(String text) {
        charge();
        return new CharSequence() {
            @Override
            public char charAt(int index) {
                if (++reads % READS_PER_CHARGE == 0) {
                    charge();
                }
                return text.charAt(index);
            }

            @Override
            public int length() {
                return text.length();
            }

            @Override
            public CharSequence subSequence(int start, int end) {
                return text.subSequence(start, end);
            }

            @Override
            public String toString() {
                return text;
            }
        };
    }

    private void charge() {
        long nowNanos = nanoTime.getAsLong();
        leftNanos -= Math.min(nowNanos - chargedAtNanos, LONGEST_CHARGE_NANOS);
        chargedAtNanos = nowNanos;
        if (leftNanos < 0) {
            throw new UsedUpException(limitMs);
        }
    }
}
