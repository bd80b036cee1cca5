package io.barnabas.compat.bench;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;

import io.barnabas.compat.cluster.Product;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PolicyViolationException;

/**
 * The CPU time of a clean stop and of the start after it, for a node with many partitions, a heap of 512 MiB and 10,000
 * descriptors. Before each stop, every partition gets a record. Kafka takes no part: it keeps a file open for each partition.
 */
record CrowdedRestart(Crowd crowd, Path home, int rounds, double scale, Figures figures) {
    static final List<Crowd> CROWDS = List.of(new Crowd(10, 2), new Crowd(100, 0));

    private static final int CLOSED_SEGMENTS = 3;
    private static final int PER_TOPIC = 1_000;
    private static final List<String> FEW_DESCRIPTORS = List.of("prlimit", "--nofile=10000");
    /** The controller admits partitions only with room for them to grow. */
    private static final String HEAP_TO_CREATE = "-Xmx1280m";

    private static final Duration PATIENCE = Duration.ofMinutes(20);
    private static final int ENDED_BY_SIGTERM = 143;

    /** @param rollingTopics in so many of the topics, each record begins a new segment */
    record Crowd(int topics, int rollingTopics) {
        String name() {
            return "partitions-" + topics * PER_TOPIC;
        }
    }

    void run(Product baseline) throws Exception {
        if (baseline == Product.OTHER_BUILD) {
            try {
                measure(baseline);
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof PolicyViolationException)) {
                    throw e;
                }
                figures.warn(crowd.name() + ": the other build refuses so many partitions. "
                        + e.getCause().getMessage());
            }
        }
        measure(Product.BARNABAS);
    }

    private void measure(Product product) throws Exception {
        var topics = IntStream.range(0, (int) (crowd.topics * scale))
                .mapToObj(number -> "many-" + number)
                .toList();
        var name = "partitions-" + topics.size() * PER_TOPIC;
        try (var contender = Contender.startedBy(
                FEW_DESCRIPTORS, List.of(HEAP_TO_CREATE), product, home.resolve(name + "-" + product))) {
            var rolling = topics.subList(0, (int) Math.ceil(crowd.rollingTopics * scale));
            for (var topic : topics) {
                Topics.create(
                        contender, topic, PER_TOPIC, rolling.contains(topic) ? Map.of("segment.ms", "1") : Map.of());
            }
            for (var topic : rolling) {
                for (int i = 0; i < CLOSED_SEGMENTS; i++) {
                    writeToEach(contender, topic);
                }
            }
            stop(contender);
            contender.nodes().get(0).addJvmOption("-Xmx512m");
            contender.start();
            for (int round = 1; round <= rounds; round++) {
                for (var topic : topics) {
                    writeToEach(contender, topic);
                }
                figures.add(name + ", clean stop, CPU with JIT, s", product, stop(contender));
                long beganNanos = System.nanoTime();
                contender.start();
                expectEnds(contender, Clients.partitions(topics.get(topics.size() - 1), 1), round);
                figures.add(
                        name + ", start until one answers, CPU with JIT, s",
                        product,
                        contender.cpu().totalS());
                for (var topic : topics) {
                    expectEnds(contender, Clients.partitions(topic, PER_TOPIC), round);
                }
                figures.add(
                        name + ", start until all answer, CPU with JIT, s",
                        product,
                        contender.cpu().totalS());
                figures.add(
                        name + ", start until all answer, wall, s", product, (System.nanoTime() - beganNanos) / 1e9);
                figures.add(
                        name + ", RSS after the start, MiB",
                        product,
                        contender.cpu().residentMib());
            }
        }
    }

    private static void writeToEach(Contender contender, String topic) throws InterruptedException, ExecutionException {
        // With idempotence, each round would leave the state of another producer in every partition.
        try (var producer = Clients.producer(contender, Map.of("enable.idempotence", false, "batch.size", 256))) {
            var sent = IntStream.range(0, PER_TOPIC)
                    .mapToObj(partition -> producer.send(new ProducerRecord<>(topic, partition, null, new byte[100])))
                    .toList();
            for (var each : sent) {
                each.get();
            }
        }
    }

    /** Returns the CPU seconds of the stop. */
    private static double stop(Contender contender) {
        double before = Cpu.ofEndedChildrenS() + contender.cpu().withEndedChildrenS();
        int code = contender.nodes().get(0).stop(PATIENCE);
        if (code != 0 && code != ENDED_BY_SIGTERM) {
            throw new IllegalStateException(contender.product() + " stopped with the exit code " + code);
        }
        return Cpu.ofEndedChildrenS() - before;
    }

    private static void expectEnds(Contender contender, List<TopicPartition> partitions, long records) {
        try (var consumer = Clients.consumer(contender, Map.of())) {
            consumer.endOffsets(partitions, PATIENCE).forEach((partition, end) -> {
                if (end < records) {
                    throw new IllegalStateException(
                            partition + " has " + end + " of " + records + " records after the restart");
                }
            });
        }
    }
}
