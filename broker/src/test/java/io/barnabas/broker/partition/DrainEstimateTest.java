package io.barnabas.broker.partition;

import io.barnabas.broker.job.IoJob;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertTrue;

class DrainEstimateTest {
    private static final long SHORT = 10_000;
    private static final long LONG = 3_000_000;

    private final DrainEstimate estimate = new DrainEstimate();

    private void add(int drains, long nanos) {
        for (int i = 0; i < drains; i++) {
            estimate.add(nanos);
        }
    }

    @Test
    void rareWaitsForACoreDoNotCount() {
        for (int round = 0; round < 3; round++) {
            add(20, SHORT);
            add(1, LONG);
            assertTrue(estimate.nanos() <= SHORT);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void theSecondLongAppendCounts(int drainsForFollowers) {
        for (int append = 0; append < 2; append++) {
            add(1, LONG);
            add(drainsForFollowers, SHORT);
        }
        assertTrue(estimate.nanos() > IoJob.SHORT_NANOS);
    }

    @Test
    void aSlowDiskIsSoonForgotten() {
        add(10, 1_000 * LONG);
        add(6, SHORT);
        assertTrue(estimate.nanos() <= IoJob.SHORT_NANOS);
    }
}
