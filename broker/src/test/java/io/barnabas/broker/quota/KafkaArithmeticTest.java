package io.barnabas.broker.quota;

import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.Quota;
import org.apache.kafka.common.metrics.stats.Rate;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Our rates and buckets give the throttle times of Kafka's own classes, for random amounts at random times. */
class KafkaArithmeticTest {
    private static final int STEPS = 5_000;
    private static final double LIMIT = 1_000;
    private static final long START_MS = 1_700_000_000_000L;

    @ParameterizedTest
    @CsvSource({"11, 1000", "2, 1000", "1, 1000", "4, 3000"})
    void rate(int count, long lengthMs) {
        var config = config(count, lengthMs);
        var theirs = new Rate();
        var ours = new SampledRate(new QuotaWindows(count, lengthMs));
        var random = new SplittableRandom(count);
        int throttled = 0;
        long now = START_MS;
        for (int step = 0; step < STEPS; step++) {
            now += gapMs(random, count * lengthMs);
            int amount = random.nextInt(2_000);
            theirs.record(config, amount, now);
            ours.add(amount, now);
            double excess = (theirs.measure(config, now) - LIMIT) / LIMIT;
            long expected = Math.max(0, Math.round(excess * theirs.windowSize(config, now)));
            assertEquals(expected, ours.excessMs(LIMIT, now), "step " + step);
            if (expected > 0 && random.nextBoolean()) {
                theirs.record(config, -amount, now);
                ours.add(-amount, now);
                throttled++;
            }
        }
        assertTrue(throttled > STEPS / 50, "throttled only " + throttled + " times");
    }

    @ParameterizedTest
    @CsvSource({"11, 1000", "1, 1000", "4, 3000"})
    void bucket(int count, long lengthMs) {
        var config = config(count, lengthMs);
        var theirs = new org.apache.kafka.common.metrics.stats.TokenBucket();
        var ours = new TokenBucket(count * lengthMs, START_MS);
        var random = new SplittableRandom(count);
        int throttled = 0;
        long now = START_MS;
        for (int step = 0; step < STEPS; step++) {
            now += gapMs(random, count * lengthMs);
            int amount = random.nextInt(2_000);
            theirs.record(config, amount, now);
            ours.take(amount, LIMIT, now);
            double expected = Math.max(0, -theirs.measure(config, now) / LIMIT * 1_000);
            assertEquals(expected, (double) ours.debtMs(LIMIT, now), 1, "step " + step);
            throttled += expected > 0 ? 1 : 0;
        }
        assertTrue(throttled > STEPS / 50, "throttled only " + throttled + " times");
    }

    /** Mostly short, and now and then long enough for some or all samples to expire. */
    private static long gapMs(SplittableRandom random, long allMs) {
        return random.nextLong(random.nextInt(20) == 0 ? 2 * allMs : 700);
    }

    private static MetricConfig config(int count, long lengthMs) {
        return new MetricConfig()
                .samples(count)
                .timeWindow(lengthMs, TimeUnit.MILLISECONDS)
                .quota(Quota.upperBound(LIMIT));
    }
}
