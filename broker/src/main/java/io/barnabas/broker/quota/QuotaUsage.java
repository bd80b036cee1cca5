package io.barnabas.broker.quota;

import java.util.function.LongSupplier;

import io.barnabas.broker.telemetry.RecentDurations;

/** What the clients that share a quota have used of it. Every limit is per second. Any thread. */
final class QuotaUsage {
    private final LongSupplier nowMs;
    private final SampledRate rate;
    private final TokenBucket bucket;
    private long pausedUntilMs;
    /** The limit that led to the pause. */
    private double pausedAtLimit;
    /** Null until the first pause. */
    private RecentDurations pauses;

    /** @param nowMs a time that only moves forward */
    QuotaUsage(QuotaWindows windows, LongSupplier nowMs) {
        this.nowMs = nowMs;
        pausedUntilMs = nowMs.getAsLong();
        rate = new SampledRate(windows);
        bucket = new TokenBucket(windows.allMs(), pausedUntilMs);
    }

    /** Counts an amount, and returns the throttle time. */
    synchronized long add(double amount, double limit) {
        long now = nowMs.getAsLong();
        rate.add(amount, now);
        return rate.excessMs(limit, now);
    }

    /** Returns the throttle time that an amount would cause, and counts it only if that is 0 and it is wanted. */
    synchronized long addIfWithin(double amount, double limit, boolean wanted) {
        long now = nowMs.getAsLong();
        rate.add(amount, now);
        long excessMs = rate.excessMs(limit, now);
        if (excessMs > 0 || !wanted) {
            rate.add(-amount, now);
        }
        return excessMs;
    }

    synchronized long excessMs(double limit) {
        return rate.excessMs(limit, nowMs.getAsLong());
    }

    /** Takes tokens, and returns the throttle time. */
    synchronized long take(int tokens, double limit) {
        long now = nowMs.getAsLong();
        bucket.take(tokens, limit, now);
        rate.add(tokens, now);
        return bucket.debtMs(limit, now);
    }

    /** Takes tokens and returns 0, unless the bucket is overdrawn already; then it returns the throttle time. */
    synchronized long takeUnlessOverdrawn(int tokens, double limit) {
        long now = nowMs.getAsLong();
        long debtMs = bucket.debtMs(limit, now);
        if (debtMs == 0) {
            rate.add(tokens, now);
            bucket.take(tokens, limit, now);
        }
        return debtMs;
    }

    /** Remembers that one of the clients must pause from now on. */
    synchronized void paused(long ms, double limit) {
        if (pauses == null) {
            pauses = new RecentDurations(nowMs);
        }
        pauses.record((double) ms);
        if (ms > pauseLeftMs(limit)) {
            pausedUntilMs = nowMs.getAsLong() + ms;
            pausedAtLimit = limit;
        }
    }

    synchronized double perSecond() {
        return rate.perSecond(nowMs.getAsLong());
    }

    /** NaN without a recent pause, as in Kafka. */
    synchronized double meanPauseMs() {
        return pauses == null ? Double.NaN : pauses.meanMs();
    }

    /** What is left of the longest pause; 0 if the limit has been raised since. */
    synchronized long pauseLeftMs(double limit) {
        return limit > pausedAtLimit ? 0 : Math.max(0, pausedUntilMs - nowMs.getAsLong());
    }
}
