package io.barnabas.broker;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

import io.barnabas.broker.testing.AdminPages;
import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.broker.testing.RawClient;
import io.barnabas.broker.testing.TestCluster;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.record.EndTransactionMarker;
import io.barnabas.protocol.record.RecordBatch;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Compaction on two brokers, of which one is down for much longer than {@code delete.retention.ms}. */
@Tag("slow")
class ReplicatedCompactionIT {
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);
    private static final int LEADER = 1;
    private static final int ABSENT = 4;
    private static final long WAIT_S = 120;
    /** Without the wait for replicas, the third compaction removes a marker. */
    private static final int COMPACTIONS = 8;

    private static final Pattern HELD =
            Pattern.compile("barnabas_compaction_held_back_records\\{replica=\"" + ABSENT + "\",?} ([0-9.]+)");

    @TempDir
    Path home;

    private TestCluster cluster;
    private KafkaProducer<String, String> producer;

    @Test
    void anAbsentReplicaGetsTombstonesAndMarkersBeforeTheyAreRemoved() throws Exception {
        var settings = Map.of(
                "log.cleaner.backoff.ms", "50",
                "log.cleaner.dedupe.buffer.size", "2000000",
                "replica.lag.time.max.ms", "2000",
                "admin.listeners", AdminPages.ANY_PORT);
        try (var pages = new AdminPages();
                var compactions = CapturedLog.of("io.barnabas.storage.compaction");
                var started = TestCluster.start(home, settings);
                var admin = Admin.create(Map.of("bootstrap.servers", started.bootstrapServers()));
                var transactional = new KafkaProducer<>(
                        Map.of("bootstrap.servers", started.bootstrapServers(), "transactional.id", "id"),
                        new StringSerializer(),
                        new StringSerializer())) {
            cluster = started;
            producer = transactional;
            producer.initTransactions();
            cluster.addBroker(ABSENT);
            var topic = new NewTopic("t", Map.of(0, List.of(LEADER, ABSENT)))
                    .configs(Map.of(
                            "cleanup.policy", "compact",
                            "segment.ms", "1",
                            "delete.retention.ms", "0",
                            "min.cleanable.dirty.ratio", "0"));
            admin.createTopics(List.of(topic)).all().get(WAIT_S, TimeUnit.SECONDS);
            commit("deleted", "value");
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("t", "aborted", "value")).get();

            cluster.stop(ABSENT);
            producer.abortTransaction();
            commit("deleted", null);
            int before = compactions.lines("Compacted t-0").size();
            writeUntil("compactions", () -> compactions.lines("Compacted t-0").size() > before + COMPACTIONS);
            writeUntil("the metric", () -> {
                boolean areHeldBack = heldBack(pages) >= 2;
                assertEquals(List.of("abort", "tombstone"), removable(LEADER));
                return areHeldBack;
            });

            cluster.addBroker(ABSENT);
            writeUntil(
                    "the removal",
                    () -> removable(LEADER).isEmpty()
                            && isInSync(admin)
                            && removable(ABSENT).isEmpty());
            cluster.stop(LEADER);
            assertEquals(List.of("other"), committedKeys());
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The end of the transaction reports a failure.
    private void commit(String key, String value) {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("t", key, value));
        producer.commitTransaction();
    }

    /** Only new records start a compaction. */
    private void writeUntil(String what, Callable<Boolean> condition) throws Exception {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_S);
        while (!condition.call()) {
            assertTrue(System.nanoTime() < deadlineNanos, "waiting for " + what);
            commit("other", "value");
            TimeUnit.MILLISECONDS.sleep(50);
        }
    }

    private static double heldBack(AdminPages pages) throws Exception {
        var found = HELD.matcher(String.join("\n", pages.firstOfEach(3, "/metrics")));
        return found.find() ? Double.parseDouble(found.group(1)) : 0;
    }

    private static boolean isInSync(Admin admin) throws Exception {
        var topic = admin.describeTopics(List.of("t")).allTopicNames().get().get("t");
        return topic.partitions().get(0).isr().size() == 2;
    }

    /** The abort markers and tombstones in the log of a broker. */
    private List<String> removable(int broker) throws Exception {
        var found = new ArrayList<String>();
        try (var client = new RawClient(cluster.running().get(broker).port())) {
            var asked = new FetchRequest.FetchPartition().partitionMaxBytes(1 << 20);
            var request = new FetchRequest()
                    .maxBytes(1 << 20)
                    .sessionEpoch(-1)
                    .topics(List.of(new FetchRequest.FetchTopic().topic("t").partitions(List.of(asked))));
            while (true) {
                var data = client.call(request, 12, FetchResponse.class)
                        .responses()
                        .get(0)
                        .partitions()
                        .get(0);
                assertEquals(0, data.errorCode());
                var bytes = data.records().buffer();
                if (!bytes.hasRemaining()) {
                    return found;
                }
                var batch = new RecordBatch();
                for (int at = bytes.position(); at < bytes.limit(); at += batch.sizeBytes()) {
                    note(batch.wrap(bytes, at), found);
                    asked.fetchOffset(batch.nextOffset());
                }
            }
        }
    }

    private static void note(RecordBatch batch, List<String> found) {
        if (batch.isControl()) {
            EndTransactionMarker.of(batch)
                    .filter(marker -> !marker.committed())
                    .ifPresent(marker -> found.add("abort"));
            return;
        }
        for (var record : batch.records()) {
            if (!record.hasValue()) {
                found.add("tombstone");
            }
        }
    }

    private List<String> committedKeys() {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", cluster.bootstrapServers(),
                "isolation.level", "read_committed",
                "auto.offset.reset", "earliest");
        var keys = new ArrayList<String>();
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(PARTITION));
            long end = consumer.endOffsets(List.of(PARTITION)).get(PARTITION);
            while (consumer.position(PARTITION) < end) {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> keys.add(record.key()));
            }
        }
        return keys.stream().distinct().toList();
    }
}
