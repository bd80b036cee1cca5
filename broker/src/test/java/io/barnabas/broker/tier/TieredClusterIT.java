package io.barnabas.broker.tier;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

import io.barnabas.broker.testing.AdminPages;
import io.barnabas.broker.testing.TestCluster;
import io.barnabas.storage.testing.Wait;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.broker.tier.TieredTopics.EAGER;
import static io.barnabas.broker.tier.TieredTopics.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Three brokers with two disks each, which tier to one directory. Broker 1 leads the new topics. */
@Tag("slow")
class TieredClusterIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private static TestCluster cluster;
    private static TieredTopics topics;
    private static AdminPages pages;

    @BeforeAll
    static void start(@TempDir Path home) throws Exception {
        pages = new AdminPages();
        cluster = TestCluster.startWithTwoDisks(
                home,
                TieredTopics.brokerSettings(
                        home.resolve("store"),
                        "follower.fetch.last.tiered.offset.enable",
                        "true",
                        "admin.listeners",
                        AdminPages.ANY_PORT));
        topics = new TieredTopics(cluster.bootstrapServers());
    }

    @AfterAll
    static void stop() {
        topics.close();
        cluster.close();
        pages.close();
    }

    private static void create(String topic, Map<String, String> configs, Integer... replicas) throws Exception {
        topics.create(new NewTopic(topic, Map.of(0, List.of(replicas))).configs(configs));
        cluster.awaitTopics(topic);
    }

    private static List<String> numbers(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toList();
    }

    private static void reassign(String topic, int broker) throws Exception {
        var admin = topics.admin();
        var target = Optional.of(new NewPartitionReassignment(List.of(broker)));
        admin.alterPartitionReassignments(Map.of(new TopicPartition(topic, 0), target))
                .all()
                .get();
        Wait.until(
                "the move",
                PATIENCE,
                () -> admin.listPartitionReassignments().reassignments().get().isEmpty());
    }

    @Test
    void aNewReplicaCopiesOnlyWhatIsNotUploaded() throws Exception {
        create("grown", with(EAGER, "local.retention.ms", "-2", "internal.segment.bytes", "100000"), 1);
        topics.write("grown", 0, 1_000, 1_000);
        topics.await("grown", OffsetSpec.earliestPendingUpload(), 900);
        assertEquals(0, topics.offset("grown", OffsetSpec.earliestLocal()), "the leader still has all records");

        reassign("grown", 2);

        // The former leader may answer for another moment. No local retention can raise this offset.
        topics.await("grown", OffsetSpec.earliestLocal(), 900);
        assertEquals(numbers(1_000), topics.keys("grown"));
    }

    @Test
    void aLogMovesToAnotherDiskWithBothStarts() throws Exception {
        create("moved", EAGER, 1);
        topics.write("moved", 0, 100, 100);
        topics.awaitOnlyRemote("moved");
        topics.set("moved", "local.retention.ms", "-2");
        topics.write("moved", 100, 110, 100);
        var admin = topics.admin();
        var replica = new TopicPartitionReplica("moved", 0, 1);
        var before = directoryOf(replica);
        var other = admin.describeLogDirs(List.of(1)).allDescriptions().get().get(1).keySet().stream()
                .filter(directory -> !directory.equals(before))
                .findAny()
                .orElseThrow();
        admin.alterReplicaLogDirs(Map.of(replica, other)).all().get();
        Wait.until("the move", PATIENCE, () -> other.equals(directoryOf(replica)));

        assertEquals(100, topics.offset("moved", OffsetSpec.earliestLocal()));
        assertEquals(numbers(110), topics.keys("moved"));
        assertTrue(Path.of(other, "moved-0", "barnabas-tiered").toFile().exists(), "a restart keeps the epochs");
    }

    private static String directoryOf(TopicPartitionReplica replica) throws Exception {
        return topics.admin()
                .describeReplicaLogDirs(List.of(replica))
                .all()
                .get()
                .get(replica)
                .getCurrentReplicaLogDir();
    }

    @Test
    void aShareGroupReadsUploadedRecordsAndItsDeadLettersHaveTheirContent() throws Exception {
        create("jobs", with(EAGER, "internal.segment.bytes", "20000"), 1, 2);
        create("dlq.jobs", Map.of("errors.deadletterqueue.group.enable", "true"), 1);
        topics.write("jobs", 0, 100, 1_000);
        topics.awaitOnlyRemote("jobs");
        var configs = Map.of(
                "share.auto.offset.reset", "by_duration:PT1H",
                "errors.deadletterqueue.topic.name", "dlq.jobs",
                "errors.deadletterqueue.copy.record.enable", "true");
        var changes = configs.entrySet().stream()
                .map(each ->
                        new AlterConfigOp(new ConfigEntry(each.getKey(), each.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        topics.admin()
                .incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, "workers"), changes))
                .all()
                .get();

        var keys = new ArrayList<String>();
        var settings = topics.client("group.id", "workers", "share.acknowledgement.mode", "explicit");
        try (var worker = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            worker.subscribe(List.of("jobs"));
            Wait.until("all jobs", PATIENCE, () -> {
                for (var job : worker.poll(Duration.ofMillis(100))) {
                    keys.add(job.key());
                    worker.acknowledge(job, job.key().equals("42") ? AcknowledgeType.REJECT : AcknowledgeType.ACCEPT);
                }
                worker.commitSync();
                return keys.size() >= 100;
            });
        }
        assertEquals(numbers(100), keys);
        topics.await("dlq.jobs", OffsetSpec.latest(), 1);
        assertEquals(List.of("42"), topics.keys("dlq.jobs"));
    }

    @Test
    void theLagInSecondsCountsFromAnUploadedRecord() throws Exception {
        create("old", EAGER, 1, 2, 3);
        long dayMs = Duration.ofDays(1).toMillis();
        try (var producer = topics.producer()) {
            producer.send(new ProducerRecord<>("old", 0, System.currentTimeMillis() - dayMs, "", ""))
                    .get();
            topics.awaitOnlyRemote("old");
            topics.set("old", "local.retention.ms", "-2");
            producer.send(new ProducerRecord<>("old", "", "")).get();
        }
        topics.admin()
                .alterConsumerGroupOffsets("late", Map.of(new TopicPartition("old", 0), new OffsetAndMetadata(0)))
                .all()
                .get();
        Wait.until("a lag of a day", PATIENCE, () -> pages.ofEach(3, "/metrics").stream()
                .flatMap(String::lines)
                .filter(line -> line.startsWith("kafka_consumergroup_lag_seconds{consumergroup=\"late\""))
                .anyMatch(line -> 1_000 * Double.parseDouble(line.substring(line.lastIndexOf(' '))) >= dayMs));
    }
}
