package io.barnabas.compat.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

import io.barnabas.compat.cluster.Product;

/**
 * Measures the p99 of a producer and of a current consumer while another consumer reads a backlog of four times the
 * broker's memory limit, and without that consumer.
 */
final class Backlog {
    private static final String TOPIC = "backlog";
    private static final int PARTITIONS = 6;
    private static final int TIMES_THE_LIMIT = 4;
    /** The same for both products. It leaves most of the limit to the page cache. */
    private static final List<String> HEAP = List.of("-Xms32m", "-Xmx256m");

    private static final int RECORDS_PER_REQUEST = 256;
    private static final int REQUESTS_PER_MIB = 4;

    private Backlog() {}

    static void run(Product product, Path home, Figures figures, WarmUp warmUp, int limitMib) throws Exception {
        MemoryLimit limit;
        try {
            limit = MemoryLimit.create((long) limitMib << 20);
        } catch (IOException e) {
            System.out.println(
                    "backlog is not measured. It needs cgroups v1 and the right to create a memory cgroup: " + e);
            return;
        }
        try (limit;
                var contender = Contender.startedBy(limit.launcher(), HEAP, product, home)) {
            int requests = TIMES_THE_LIMIT * limitMib * REQUESTS_PER_MIB;
            Topics.create(contender, TOPIC, PARTITIONS);
            RawProduce.filling(TOPIC, PARTITIONS, requests).run(contender);
            // Write the records to the disk now, so that this does not affect the measurement.
            ColdReader.forgetPages(contender.dataDir(), TOPIC);
            Latency.prepare(contender, warmUp);
            Latency.warmUpConsumer(contender);

            var alone = Latency.withConsumer(contender);
            var reader = ColdReader.start(contender, TOPIC, PARTITIONS, (long) RECORDS_PER_REQUEST * requests);
            Latency.P99 beside;
            try {
                beside = Latency.withConsumer(contender);
            } finally {
                figures.add("backlog, records read meanwhile", product, (double) reader.stop());
            }
            add(figures, product, "producer", alone.producerMs(), beside.producerMs());
            add(figures, product, "current consumer", alone.consumerMs(), beside.consumerMs());
        }
    }

    private static void add(Figures figures, Product product, String client, double aloneMs, double besideMs) {
        figures.add("backlog, p99 of the " + client + " without it, ms", product, aloneMs);
        figures.add("backlog, p99 of the " + client + " with it, ms", product, besideMs);
        figures.add("backlog, p99 of the " + client + ", with it / without it", product, besideMs / aloneMs);
    }
}
