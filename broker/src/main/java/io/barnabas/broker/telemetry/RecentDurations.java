package io.barnabas.broker.telemetry;

import java.util.DoubleSummaryStatistics;
import java.util.function.LongSupplier;

/**
 * The mean and the longest of the durations of the last 30 to 60 s, like Kafka's attributes that end in -avg and -max.
 * Both are NaN if there were none. It takes a lock, so it is for rare events. Any thread.
 */
public final class RecentDurations {
    private static final long WINDOW_MS = 30_000;

    private final LongSupplier nowMs;
    private DoubleSummaryStatistics previous = new DoubleSummaryStatistics();
    private DoubleSummaryStatistics current = new DoubleSummaryStatistics();
    private long window;

    /** @param nowMs a time that only moves forward */
    public RecentDurations(LongSupplier nowMs) {
        this.nowMs = nowMs;
    }

    public synchronized void record(double durationMs) {
        advance();
        current.accept(durationMs);
    }

    public synchronized double meanMs() {
        advance();
        return (previous.getSum() + current.getSum()) / (previous.getCount() + current.getCount());
    }

    public synchronized double maxMs() {
        advance();
        return previous.getCount() + current.getCount() == 0
                ? Double.NaN
                : Math.max(previous.getMax(), current.getMax());
    }

    private void advance() {
        long now = Math.floorDiv(nowMs.getAsLong(), WINDOW_MS);
        if (now != window) {
            previous = now == window + 1 ? current : new DoubleSummaryStatistics();
            current = new DoubleSummaryStatistics();
            window = now;
        }
    }
}
