package io.barnabas.broker.telemetry;

/**
 * The rates of a meter, per nanosecond: the mean, and moving averages that decay over 1, 5 and 15 minutes. They come from
 * samples of the count, so counting stays one addition. One thread at a time.
 */
final class MeterRates {
    /** As in Kafka. */
    static final long INTERVAL_NANOS = 5_000_000_000L;

    private static final double[] DECAY_NANOS = {60e9, 300e9, 900e9};

    private final long firstCount;
    private final long firstNanos;
    private final double[] averages = new double[DECAY_NANOS.length];
    private long sampledCount;
    private long sampledNanos;
    private double mean;

    MeterRates(long count, long atNanos) {
        firstCount = count;
        firstNanos = atNanos;
        sampledCount = count;
        sampledNanos = atNanos;
    }

    void update(long count, long nowNanos) {
        mean = Math.max(0, count - firstCount) / (double) Math.max(1, nowNanos - firstNanos);
        double elapsed = (double) (nowNanos - sampledNanos);
        boolean isDue = elapsed >= INTERVAL_NANOS;
        for (int i = 0; i < averages.length; i++) {
            if (sampledNanos == firstNanos) {
                averages[i] = mean;
            } else if (isDue) {
                double rate = Math.max(0, count - sampledCount) / elapsed;
                averages[i] = rate + (averages[i] - rate) * Math.exp(-elapsed / DECAY_NANOS[i]);
            }
        }
        if (isDue) {
            sampledCount = count;
            sampledNanos = nowNanos;
        }
    }

    double mean() {
        return mean;
    }

    double oneMinute() {
        return averages[0];
    }

    double fiveMinutes() {
        return averages[1];
    }

    double fifteenMinutes() {
        return averages[2];
    }
}
