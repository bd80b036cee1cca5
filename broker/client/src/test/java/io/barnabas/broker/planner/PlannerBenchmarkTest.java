package io.barnabas.broker.planner;

import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Ten times the partitions must take at most 15 times as long. It measures the CPU time of the planning thread. */
@Tag("benchmark")
class PlannerBenchmarkTest {
    private static final int ROUNDS = Integer.getInteger("planner.rounds", 3);

    @Test
    void timeGrowsWithThePartitions() {
        List<LargeLayouts> clusters = List.of(
                LargeLayouts.TOPICS_OF_100,
                LargeLayouts.UNEQUAL_SIZES,
                LargeLayouts.ONE_TOPIC,
                LargeLayouts.TOPICS_OF_1,
                LargeLayouts.UNEQUAL_RACKS,
                LargeLayouts.UNEQUAL_RACKS_AND_SIZES);
        double worst = 0;
        for (LargeLayouts cluster : clusters) {
            // The least time, because a cold compiler would slow down the small cluster and flatter the ratio.
            double small = leastMillis(cluster.with(10_000), 3 * ROUNDS);
            double large = leastMillis(cluster.with(100_000), ROUNDS);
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

    private static double leastMillis(ClusterLayout layout, int rounds) {
        long[] nanos = new long[rounds];
        for (int round = 0; round < rounds; round++) {
            long start = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
            assertFalse(ReassignmentPlanner.balance(layout).isEmpty());
            nanos[round] = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - start;
        }
        Arrays.sort(nanos);
        return (double) nanos[0] / 1e6;
    }
}
