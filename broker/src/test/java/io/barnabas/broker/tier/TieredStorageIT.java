package io.barnabas.broker.tier;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import io.barnabas.broker.testing.TestBroker;
import io.barnabas.storage.testing.Wait;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.broker.tier.TieredTopics.EAGER;
import static io.barnabas.broker.tier.TieredTopics.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** One broker that tiers to a directory, seen through Kafka's clients. */
@Tag("slow")
class TieredStorageIT {
    @TempDir
    Path home;

    private Path store;
    private TestBroker broker;
    private TieredTopics topics;

    @BeforeEach
    void start() throws Exception {
        store = home.resolve("store");
        broker = TestBroker.start(
                home.resolve("logs"), TieredTopics.brokerSettings(store, "log.cleaner.backoff.ms", "50"));
        topics = new TieredTopics(broker.bootstrapServers());
    }

    @AfterEach
    void stop() {
        topics.close();
        broker.close();
    }

    private static List<String> numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(Integer::toString).toList();
    }

    @Test
    void uploadedRecordsAreReadAfterTheirSegmentsHaveGoneAndAfterARestart() throws Exception {
        topics.create("orders", EAGER);
        topics.write("orders", 0, 3_000, 4_000);
        topics.awaitOnlyRemote("orders");
        assertEquals(numbers(0, 3_000), topics.keys("orders"));
        stop();
        start();
        topics.write("orders", 3_000, 3_010, 10);
        assertEquals(0, topics.offset("orders", OffsetSpec.earliest()));
        assertEquals(numbers(0, 3_010), topics.keys("orders"));
    }

    @Test
    void aFetchDoesNotWaitForItsMinimumAtTheEndOfAnUpload() throws Exception {
        topics.create("orders", EAGER);
        topics.write("orders", 0, 10, 100);
        topics.awaitOnlyRemote("orders");
        var partition = new TopicPartition("orders", 0);
        var consumer = topics.consumer("fetch.min.bytes", "500000", "fetch.max.wait.ms", "600000");
        try {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            assertEquals(
                    "0", consumer.poll(Duration.ofMinutes(1)).iterator().next().key());
        } finally {
            // Its next fetch waits at the end of the log.
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    @Test
    void expiredRecordsLeaveTheDiskWhileUploadsAreDisabled() throws Exception {
        topics.create("orders", Map.of("remote.storage.enable", "true", "remote.log.copy.disable", "true"));
        topics.write("orders", 0, 10, 10);
        topics.set("orders", "retention.ms", "1");
        topics.await("orders", OffsetSpec.earliest(), 10);
        Wait.until(() -> topics.offset("orders", OffsetSpec.maxTimestamp()) == -1);
    }

    @Test
    void abortedRecordsStayHiddenWhereverTheirMarkerIs() throws Exception {
        topics.create("payments", with(EAGER, "local.retention.ms", "-2", "internal.segment.bytes", "1024"));
        var committed = new ArrayList<String>();
        try (var slow = topics.producer("transactional.id", "slow");
                var plain = topics.producer()) {
            slow.initTransactions();
            for (int round = 0; round < 3; round++) {
                slow.beginTransaction();
                slow.send(new ProducerRecord<>("payments", "slow-" + round, "")).get();
                if (round == 1) {
                    committed.add("slow-1");
                }
                for (int i = 0; i < 4; i++) {
                    plain.send(new ProducerRecord<>("payments", round + "-" + i, "x".repeat(800)))
                            .get();
                    committed.add(round + "-" + i);
                }
                if (round == 1) {
                    slow.commitTransaction();
                } else {
                    slow.abortTransaction();
                }
            }
        }
        assertEquals(committed, topics.keys("payments"), "from the disk");
        topics.set("payments", "local.retention.bytes", "1");
        topics.await("payments", OffsetSpec.earliestLocal(), 14);
        assertTrue(topics.offset("payments", OffsetSpec.earliestLocal()) < 18, "the last marker is still local");
        assertEquals(committed, topics.keys("payments"));
    }

    @Test
    void timestampsAreFoundInTheStore() throws Exception {
        topics.create("times", with(EAGER, "internal.segment.bytes", "1024"));
        try (var producer = topics.producer()) {
            for (long timeMs : List.of(1_000L, 5_000L, 3_000L, 9_000L, 7_000L)) {
                producer.send(new ProducerRecord<>("times", 0, timeMs, "", "x".repeat(600)))
                        .get();
            }
        }
        topics.awaitOnlyRemote("times");
        assertEquals(0, topics.offset("times", OffsetSpec.forTimestamp(0)));
        assertEquals(1, topics.offset("times", OffsetSpec.forTimestamp(2_000)));
        assertEquals(3, topics.offset("times", OffsetSpec.forTimestamp(6_000)));
        assertEquals(-1, topics.offset("times", OffsetSpec.forTimestamp(9_001)));
        assertEquals(3, topics.offset("times", OffsetSpec.maxTimestamp()));
    }

    @Test
    void objectsGoAfterDeleteRecordsRetentionAndTheDeletionOfTheTopic() throws Exception {
        topics.create("events", with(EAGER, "internal.segment.bytes", "1024"));
        for (int i = 0; i < 6; i++) {
            topics.write("events", i, i + 1, 800);
        }
        topics.awaitOnlyRemote("events");
        assertEquals(12, TieredTopics.objects(store).size(), "an index and a part for each record");

        var deletion = Map.of(new TopicPartition("events", 0), RecordsToDelete.beforeOffset(2));
        topics.admin().deleteRecords(deletion).all().get();
        assertEquals(numbers(2, 6), topics.keys("events"));
        Wait.until(() -> TieredTopics.objects(store).size() == 8);

        topics.set("events", "retention.bytes", "1000");
        Wait.until(() -> TieredTopics.objects(store).size() == 4);
        assertEquals(numbers(4, 6), topics.keys("events"));

        topics.admin().deleteTopics(List.of("events")).all().get();
        Wait.until(() -> TieredTopics.objects(store).isEmpty());
    }

    @Test
    void aStoreThatIsGoneStopsNeitherProducersNorLocalReadsAndNoConsumerSkips() throws Exception {
        topics.create("orders", EAGER);
        topics.write("orders", 0, 100, 100);
        topics.awaitOnlyRemote("orders");
        var away = Files.move(store, home.resolve("away"));
        topics.write("orders", 100, 200, 100);

        var partition = new TopicPartition("orders", 0);
        var keys = new ArrayList<String>();
        try (var current = topics.consumer();
                var behind = topics.consumer()) {
            behind.assign(List.of(partition));
            behind.seek(partition, 0);
            current.assign(List.of(partition));
            current.seek(partition, 100);
            Wait.until(() -> {
                assertEquals(0, behind.poll(Duration.ofMillis(100)).count());
                current.poll(Duration.ofMillis(100));
                return current.position(partition) == 200;
            });
            assertEquals(100, topics.offset("orders", OffsetSpec.earliestLocal()));

            Files.move(away, store);
            Wait.until(() -> {
                behind.poll(Duration.ofMillis(100)).forEach(record -> keys.add(record.key()));
                return keys.size() >= 200;
            });
        }
        assertEquals(numbers(0, 200), keys);
        topics.awaitOnlyRemote("orders");
    }

    @Test
    void aLogThatHasLostItsRecordsContinuesAfterTheUploadedOnes() throws Exception {
        topics.create("orders", EAGER);
        topics.write("orders", 0, 100, 100);
        topics.awaitOnlyRemote("orders");
        loseLog("orders");
        topics.write("orders", 100, 110, 100);
        assertEquals(numbers(0, 110), topics.keys("orders"));
    }

    @Test
    void aCompactedTopicStaysLocalIsUploadedAnewAndComesBackWhole() throws Exception {
        topics.create(
                "state",
                with(
                        EAGER,
                        "cleanup.policy",
                        "compact",
                        "internal.segment.bytes",
                        "200000",
                        "min.cleanable.dirty.ratio",
                        "0.01"));
        for (int round = 0; round < 10; round++) {
            topics.write("state", 0, 100, 2_000);
        }
        topics.await("state", OffsetSpec.latestTiered(), 800);
        Wait.until("the store to shrink", Duration.ofMinutes(1), () -> uploadedBytes() < 1_100_000);
        assertEquals(0, topics.offset("state", OffsetSpec.earliestLocal()));

        long uploaded = topics.offset("state", OffsetSpec.latestTiered());
        loseLog("state");
        var offsets = new HashMap<String, Long>();
        topics.read("state").forEach(record -> offsets.put(record.key(), record.offset()));
        assertEquals(100, offsets.size());
        assertFalse(
                offsets.values().stream().anyMatch(offset -> offset <= uploaded - 100), "the last value of each key");
        assertEquals(0, topics.offset("state", OffsetSpec.earliestLocal()));
    }

    private long uploadedBytes() throws Exception {
        return TieredTopics.objects(store).stream()
                .mapToLong(file -> file.toFile().length())
                .sum();
    }

    private void loseLog(String topic) throws Exception {
        stop();
        try (var files = Files.list(home.resolve("logs").resolve(topic + "-0"))) {
            for (var file :
                    files.filter(file -> !file.endsWith("partition.metadata")).toList()) {
                Files.delete(file);
            }
        }
        start();
    }
}
