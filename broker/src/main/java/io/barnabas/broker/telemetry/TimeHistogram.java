package io.barnabas.broker.telemetry;

import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;

/**
 * A histogram of durations. The upper bounds of its buckets double from 16 µs to 2^25 µs (33.6 s); one more bucket
 * holds longer durations. Any thread, lock-free; finding the bucket takes one instruction.
 */
public final class TimeHistogram {

    static final int LOWEST_EXPONENT = 4;
    static final int HIGHEST_EXPONENT = 25;
    static final int BUCKETS = HIGHEST_EXPONENT - LOWEST_EXPONENT + 2;

    private final LongAdder[] counts = new LongAdder[BUCKETS];
    private final LongAdder sumNs = new LongAdder();
    // These write only when they change.
    private final LongAccumulator minNs = new LongAccumulator(Math::min, Long.MAX_VALUE);
    private final LongAccumulator maxNs = new LongAccumulator(Math::max, 0);

    public TimeHistogram() {
        for (var i = 0; i < BUCKETS; i++) {
            counts[i] = new LongAdder();
        }
    }

    public void record(long durationNs) {
        var micros = Math.max(0, durationNs) / 1_000;
        var exponent = micros <= 1 ? 0 : 64 - Long.numberOfLeadingZeros(micros - 1);
        counts[Math.min(Math.max(exponent, LOWEST_EXPONENT) - LOWEST_EXPONENT, BUCKETS - 1)].increment();
        sumNs.add(Math.max(0, durationNs));
        minNs.accumulate(Math.max(0, durationNs));
        maxNs.accumulate(durationNs);
    }

    /** For a {@link BeanType#sizeHistogram}, whose buckets double from 16 to 2^25. */
    public void recordSize(long size) {
        record(size * 1_000);
    }

    public long count() {
        long count = 0;
        for (var bucket : counts) {
            count += bucket.sum();
        }
        return count;
    }

    long count(int bucket) {
        return counts[bucket].sum();
    }

    /** Upper bound of a bucket in milliseconds; infinite for the last. */
    static double upperBoundMs(int bucket) {
        return bucket == BUCKETS - 1 ? Double.POSITIVE_INFINITY : (1L << bucket + LOWEST_EXPONENT) / 1_000.0;
    }

    double sumMs() {
        return sumNs.sum() / 1_000_000.0;
    }

    /** 0 without durations. */
    double minMs() {
        return Math.min(minNs.get(), maxNs.get()) / 1_000_000.0;
    }

    double maxMs() {
        return maxNs.get() / 1_000_000.0;
    }

    /** Keeps an estimate from the buckets within the durations that have occurred. */
    double clamp(double estimateMs) {
        return Math.max(minMs(), Math.min(estimateMs, maxMs()));
    }

    double meanMs() {
        return sumMs() / Math.max(1, count());
    }

    /** An estimate that takes each duration for the middle of its bucket. */
    double standardDeviationMs() {
        double meanMs = meanMs();
        double squares = 0;
        for (int bucket = 0; bucket < BUCKETS; bucket++) {
            double distance = clamp(0.75 * upperBoundMs(bucket)) - meanMs;
            squares += count(bucket) * distance * distance;
        }
        return Math.sqrt(squares / Math.max(1, count() - 1));
    }
}
