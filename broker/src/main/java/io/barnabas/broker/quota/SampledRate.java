package io.barnabas.broker.quota;

import java.util.ArrayDeque;

/** A rate over the recent samples. It gives the throttle times that Kafka gives. Not thread-safe. */
final class SampledRate {
    private final QuotaWindows windows;
    private final ArrayDeque<Sample> samples = new ArrayDeque<>(1);

    SampledRate(QuotaWindows windows) {
        this.windows = windows;
    }

    /** Counts an amount; a negative one takes back what was just counted. */
    void add(double amount, long nowMs) {
        forgetOld(nowMs);
        var current = samples.peekLast();
        if (current == null || nowMs - current.startMs >= windows.lengthMs()) {
            current = new Sample(nowMs);
            samples.add(current);
        }
        current.sum += amount;
        current.lastMs = nowMs;
    }

    /** How long nothing may be added for the rate to fall to the limit, which is per second; 0 if it is not above. */
    long excessMs(double limit, long nowMs) {
        double rate = perSecond(nowMs);
        return rate > limit ? Math.round((rate - limit) / limit * spanMs(nowMs)) : 0;
    }

    double perSecond(long nowMs) {
        forgetOld(nowMs);
        double sum = 0;
        for (var sample : samples) {
            sum += sample.sum;
        }
        return sum / (spanMs(nowMs) / 1_000.0);
    }

    private long spanMs(long nowMs) {
        long elapsedMs = samples.isEmpty() ? 0 : nowMs - samples.peekFirst().startMs;
        return Math.max(
                1,
                elapsedMs >= windows.completedMs()
                        ? elapsedMs
                        : windows.completedMs() + elapsedMs % windows.lengthMs());
    }

    private void forgetOld(long nowMs) {
        while (!samples.isEmpty() && nowMs - samples.peekFirst().lastMs >= windows.allMs()) {
            samples.poll();
        }
    }

    private static final class Sample {
        final long startMs;
        long lastMs;
        double sum;

        Sample(long startMs) {
            this.startMs = startMs;
        }
    }
}
