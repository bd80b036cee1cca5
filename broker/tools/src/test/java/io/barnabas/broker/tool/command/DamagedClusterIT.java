package io.barnabas.broker.tool.command;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

import io.barnabas.broker.testing.TestCluster;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Each of three replicas loses another part of a plain, a compacted and a transactional topic, while producers write. */
@Tag("long")
@Tag("suite-tools")
class DamagedClusterIT {
    private static final List<String> TOPICS = List.of("plain", "compacted", "transactional");
    private static final int ROUNDS = 60;
    private static final String PADDING = " ".repeat(400);

    @TempDir
    Path home;

    private TestCluster cluster;
    private final Map<String, Map<String, String>> expected = new HashMap<>();

    @Test
    void allEndWholeWithoutDeletedKeysOrAbortedRecords() throws Exception {
        try (var started = TestCluster.start(
                home,
                Map.of(
                        "log.cleaner.backoff.ms",
                        "200",
                        "replica.selector.class",
                        "org.apache.kafka.common.replica.RackAwareReplicaSelector"))) {
            cluster = started;
            for (var topic : TOPICS) {
                expected.put(topic, new TreeMap<>());
                succeed("topic create " + topic + " --partitions 1 --replicas 3 --config internal.segment.bytes=2000"
                        + (topic.equals("compacted")
                                ? " --config cleanup.policy=compact --config delete.retention.ms=100"
                                : ""));
            }
            write(0);
            succeed("damage check");
            var load = CompletableFuture.runAsync(() -> write(ROUNDS));
            for (int node = 1; node <= 3; node++) {
                for (var topic : TOPICS) {
                    damage(node, topic);
                }
            }
            await().atMost(Running.PATIENCE).until(() -> run("damage check").code() == 0);
            load.get();

            var repairs = succeed("damage check --json");
            for (int node = 1; node <= 3; node++) {
                for (var topic : TOPICS) {
                    assertTrue(repairs.contains("\"" + topic + "\",\"partition\":0,\"broker\":" + node), repairs);
                    assertEquals(expected.get(topic), read(node, topic), topic + " on node " + node);
                }
            }
        }
    }

    private void write(int first) {
        try (var plain = producer(Map.of());
                var transactional = producer(Map.of("transactional.id", "writer"))) {
            transactional.initTransactions();
            for (int round = first; round < first + ROUNDS; round++) {
                send(plain, "plain", round, true);
                send(plain, "compacted", round, true);
                if (round % 3 == 2) {
                    deliver(plain, new ProducerRecord<>("compacted", "key " + (round - 2), null));
                    expected.get("compacted").remove("key " + (round - 2));
                }
                transactional.beginTransaction();
                send(transactional, "transactional", round, round % 2 == 0);
                if (round % 2 == 0) {
                    transactional.commitTransaction();
                } else {
                    transactional.abortTransaction();
                }
            }
        }
    }

    private void send(KafkaProducer<String, String> producer, String topic, int round, boolean stays) {
        deliver(producer, new ProducerRecord<>(topic, "key " + round, round + PADDING));
        if (stays) {
            expected.get(topic).put("key " + round, Integer.toString(round));
        }
    }

    private static void deliver(KafkaProducer<String, String> producer, ProducerRecord<String, String> record) {
        assertDoesNotThrow(() -> producer.send(record).get());
    }

    private KafkaProducer<String, String> producer(Map<String, Object> more) {
        var settings = new HashMap<>(more);
        settings.put("bootstrap.servers", cluster.bootstrapServers());
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    /** Node 1 gets a wrong byte, node 2 a file that is cut, and node 3 loses one. */
    private void damage(int node, String topic) throws IOException {
        try (var files = Files.list(home.resolve("node-" + node).resolve(topic + "-0"))) {
            var segment = files.filter(file ->
                            file.toString().endsWith(".log") && file.toFile().length() > 400)
                    .sorted()
                    .toList()
                    .get(3 * (node - 1));
            try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
                switch (node) {
                    case 1 -> {
                        file.seek(300);
                        file.write('?');
                    }
                    case 2 -> file.setLength(300);
                    default -> Files.delete(segment);
                }
            }
        }
    }

    /** The last value of each key. The rack makes the consumer read from that node. */
    private Map<String, String> read(int node, String topic) {
        var values = new TreeMap<String, String>();
        var partition = new TopicPartition(topic, 0);
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                cluster.bootstrapServers(),
                "client.rack",
                "rack-" + node,
                "isolation.level",
                "read_committed",
                "auto.offset.reset",
                "earliest");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            await().atMost(Running.PATIENCE).pollInSameThread().until(() -> {
                consumer.poll(Duration.ofMillis(100))
                        .forEach(record -> values.compute(
                                record.key(),
                                (key, old) -> record.value() == null
                                        ? null
                                        : record.value().strip()));
                return consumer.position(partition) >= end;
            });
        }
        return values;
    }

    private Running.Answer run(String command) {
        return new Running(cluster.bootstrapServers(), "", command).answer();
    }

    private String succeed(String command) {
        var answer = run(command);
        assertEquals(0, answer.code(), answer::toString);
        return answer.out();
    }
}
