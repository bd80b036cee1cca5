package io.barnabas.broker.client.balance;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Ten times the partitions must take at most 15 times as long. It measures the CPU time of the planning thread. */
@Tag("long")
class PlannerBenchmarkTest {
    private static final int ROUNDS = Integer.getInteger("planner.rounds", 3);

    @Test
    void timeGrowsWithThePartitions() {
        List<LargeLayouts> clusters = new ArrayList<>(LargeLayouts.EQUAL_SIZES);
        clusters.addAll(LargeLayouts.UNEQUAL_SIZES);
        // A cold compiler would slow down the small cluster, and flatter the ratio.
        clusters.forEach(cluster -> medianMillis(cluster.with(10_000)));
        double worst = 0;
        for (LargeLayouts cluster : clusters) {
            double small = medianMillis(cluster.with(10_000));
            double large = medianMillis(cluster.with(100_000));
            System.out.printf(
                    Locale.ROOT,
                    "%s: 10,000 partitions %.0f ms, 100,000 partitions %.0f ms, ratio %.1f%n",
                    cluster.name(),
                    small,
                    large,
                    large / small);
            worst = Math.max(worst, large / small);
        }
        assertTrue(worst <= 15, "ratio " + worst);
    }

    private static double medianMillis(Layout layout) {
        long[] nanos = new long[ROUNDS];
        for (int round = 0; round < ROUNDS; round++) {
            long start = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
            assertFalse(Planner.balance(layout).isEmpty());
            nanos[round] = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - start;
        }
        Arrays.sort(nanos);
        return (double) nanos[ROUNDS / 2] / 1e6;
    }
}
