package io.barnabas.broker.quota;

/** Tokens that flow in at a rate per second, and that may be overdrawn. It begins full. Not thread-safe. */
final class TokenBucket {
    private final long burstMs;
    private double tokens = Double.POSITIVE_INFINITY;
    private long filledMs;

    /** @param burstMs the bucket holds what flows in during this time */
    TokenBucket(long burstMs, long nowMs) {
        this.burstMs = burstMs;
        this.filledMs = nowMs;
    }

    /** Takes tokens; a negative amount gives back what was just taken. */
    void take(double amount, double rate, long nowMs) {
        fill(rate, nowMs);
        tokens -= amount;
    }

    /** How long it takes until the bucket is no longer overdrawn: at least 1 ms if it is, otherwise 0. */
    long debtMs(double rate, long nowMs) {
        fill(rate, nowMs);
        return tokens < 0 ? Math.max(1, Math.round(-tokens / rate * 1_000)) : 0;
    }

    private void fill(double rate, long nowMs) {
        tokens = Math.min(rate * (burstMs / 1_000.0), tokens + rate * ((nowMs - filledMs) / 1_000.0));
        filledMs = nowMs;
    }
}
