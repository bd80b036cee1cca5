package io.barnabas.protocol.pacing;

/** The pause before a retry, which doubles with each failure from the first to the longest. */
public record ExponentialBackoff(long firstMs, long longestMs) {
    /** The pause after a failure that follows so many others. */
    public long pauseMs(int earlierFailures) {
        boolean overflows = earlierFailures < 0 || earlierFailures >= Long.numberOfLeadingZeros(firstMs);
        return overflows ? longestMs : Math.min(longestMs, firstMs << earlierFailures);
    }

    /** The pause that follows another one. The first follows 0. */
    public long after(long pauseMs) {
        return pauseMs > longestMs / 2 ? longestMs : Math.min(longestMs, Math.max(firstMs, 2 * pauseMs));
    }
}
