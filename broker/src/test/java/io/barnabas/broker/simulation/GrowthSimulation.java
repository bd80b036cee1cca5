package io.barnabas.broker.simulation;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.simulation.LargeCluster.Work;
import io.barnabas.protocol.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * What a cluster costs as it grows: creating topics, idling, writing, a broker that dies, and a rolling restart.
 * {@code bin/bench growth} prints the figures.
 */
@Tag("slow")
class GrowthSimulation {
    private static final int PARTITIONS_PER_TOPIC = 100;
    /** How long a process takes to start. The simulation does not know it. */
    private static final long START_MS = 1_000;

    private static final int RECORDS = 100;
    private static final TopicPartition ONE = new TopicPartition("topic-0", 0);

    /** What one cluster did in each part of the test. */
    private record Run(Work create, Work idle, Work write, Work restart) {}

    private static Run run(int brokers, int topics) {
        try (var cluster = new LargeCluster(brokers)) {
            var begin = cluster.work();
            cluster.createTopics(topics, PARTITIONS_PER_TOPIC);
            var created = cluster.work();
            // Followers ask for all partitions once more.
            cluster.passMs(5_000);
            var settled = cluster.work();
            cluster.passMs(5_000);
            var idled = cluster.work();
            cluster.write(ONE, RECORDS);
            var written = cluster.work();
            cluster.restart(brokers, START_MS);
            var restarted = cluster.work();
            assertEquals(0, cluster.belowMinInsync());
            return new Run(created.minus(begin), idled.minus(settled), written.minus(idled), restarted.minus(written));
        }
    }

    private static void assertAtMost(double times, long few, long many, String what) {
        System.out.printf("%s: %,d and %,d%n", what, few, many);
        assertTrue(many <= times * few, what + " grows from " + few + " to " + many);
    }

    /** Allocated memory stands for work, because it hardly depends on the machine. */
    @Test
    void workGrowsWithWhatChangesAndNotWithThePartitions() {
        run(4, 1);
        var few = run(4, 2);
        var many = run(4, 8);
        assertAtMost(1.5, few.idle.allocated(), many.idle.allocated(), "Bytes allocated while nothing happens");
        assertAtMost(
                1.5, few.write.allocated(), many.write.allocated(), "Bytes allocated for records of one partition");
        assertAtMost(
                1.1, few.idle.fetches().requestBytes(), many.idle.fetches().requestBytes(), "Bytes of idle fetches");
        assertAtMost(6, few.create.allocated(), many.create.allocated(), "Bytes allocated to create topics");
        assertAtMost(6, few.restart.allocated(), many.restart.allocated(), "Bytes allocated for a restart");
        assertAtMost(5, few.restart.records(), many.restart.records(), "Metadata records for a restart");
    }

    /** The system properties {@code brokers}, {@code partitions} and {@code restarts} choose other sizes. */
    @Test
    @Tag("benchmark")
    void printFigures() {
        var sizes = Arrays.stream(System.getProperty("brokers", "5,10,20,50").split(","))
                .map(Integer::valueOf)
                .toList();
        int partitions = Integer.getInteger("partitions", 20_000);
        // Warms up.
        run(5, 5);
        var table = new LinkedHashMap<String, List<Double>>();
        for (int brokers : sizes) {
            System.out.println(brokers + " brokers");
            measure(brokers, partitions)
                    .forEach((name, value) -> table.computeIfAbsent(name, first -> new ArrayList<>())
                            .add(value));
            print(sizes, partitions, table);
        }
    }

    private static Map<String, Double> measure(int brokers, int partitions) {
        var figures = new LinkedHashMap<String, Double>();
        try (var cluster = new LargeCluster(brokers)) {
            var begin = cluster.work();
            cluster.createTopics(partitions / PARTITIONS_PER_TOPIC, PARTITIONS_PER_TOPIC);
            add(figures, "create all topics", cluster, begin, 1);

            cluster.passMs(5_000);
            begin = cluster.work();
            cluster.passMs(10_000);
            var idle = cluster.work().minus(begin);
            figures.put("idle: CPU of a broker, ms per s", idle.cpuMs() / brokers / idle.seconds());

            begin = cluster.work();
            cluster.write(ONE, RECORDS);
            var write = cluster.work().minus(begin);
            figures.put("one record on three replicas: latency, ms", write.seconds() * 1_000 / RECORDS);
            figures.put(
                    "one record on three replicas: CPU, ms",
                    (write.cpuMs() - idle.cpuMs() * write.seconds() / idle.seconds()) / RECORDS);

            cluster.longestLeaderlessMs();
            begin = cluster.work();
            int victim = cluster.controller() % brokers + 1;
            cluster.kill(victim);
            cluster.awaitLeaders();
            add(figures, "a broker dies", cluster, begin, 1);
            cluster.start(victim);
            cluster.awaitHealthy();

            cluster.longestLeaderlessMs();
            begin = cluster.work();
            int restarts = Math.min(brokers, Integer.getInteger("restarts", brokers));
            for (int id = 1; id <= restarts; id++) {
                cluster.restart(id, START_MS);
            }
            add(figures, "rolling restart, each broker", cluster, begin, restarts);
            figures.put("rolling restart: longest time without a leader, ms", (double) cluster.longestLeaderlessMs());
            figures.put("partitions below min.insync.replicas", (double) cluster.belowMinInsync());
        }
        return figures;
    }

    private static void add(Map<String, Double> figures, String what, LargeCluster cluster, Work begin, int times) {
        var work = cluster.work().minus(begin);
        figures.put(what + ": time, ms", work.seconds() * 1_000 / times);
        figures.put(what + ": CPU of all brokers, ms", work.cpuMs() / times);
        if (times == 1) {
            figures.put(what + ": of that, the active controller, ms", work.cpuMsOf(cluster.controller()));
        }
        figures.put(what + ": metadata records", (double) work.records() / times);
        figures.put(
                what + ": metadata to each broker, KiB",
                work.feed().responseBytes() / 1024.0 / Math.max(1, cluster.size() - LargeCluster.CONTROLLERS) / times);
    }

    private static void print(List<Integer> sizes, int partitions, Map<String, List<Double>> table) {
        System.out.printf("%n%-62s", partitions + " partitions, three replicas; brokers:");
        sizes.forEach(size -> System.out.printf("%9d", size));
        System.out.println();
        table.forEach((name, values) -> {
            System.out.printf("%-62s", name);
            values.forEach(value -> System.out.printf(value < 10 ? "%9.1f" : "%9.0f", value));
            System.out.println();
        });
    }
}
