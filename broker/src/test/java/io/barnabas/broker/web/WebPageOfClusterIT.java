package io.barnabas.broker.web;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.databind.JsonNode;
import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.broker.testing.TestCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.broker.web.PageClient.find;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("slow")
class WebPageOfClusterIT {
    private static final int GROUPS = 9;
    private static final long HOUR_MS = 3_600_000;

    @TempDir
    Path home;

    @Test
    void everyNodeShowsTheWholeClusterAndWhatIsMissing() throws Exception {
        try (var log = CapturedLog.of("io.barnabas");
                var cluster = TestCluster.start(
                        home, Map.of("admin.listeners", "127.0.0.1:0", "admin.page.cluster.name", "staging"));
                var admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
            // Each broker has one partition.
            admin.createTopics(List.of(new NewTopic("t", Map.of(0, List.of(1), 1, List.of(2), 2, List.of(3)))))
                    .all()
                    .get();
            cluster.awaitTopics("t");
            produce(cluster);
            for (int i = 0; i < GROUPS; i++) {
                admin.alterConsumerGroupOffsets("g" + i, Map.of(new TopicPartition("t", 0), new OffsetAndMetadata(0)))
                        .all()
                        .get();
            }

            List<JsonNode> brokers = new ArrayList<>();
            for (int node = 0; node < 3; node++) {
                var page = PageClient.of(log, node);
                var seen = page.ask(200, "cluster");
                brokers.add(seen.get("servedBy"));
                assertEquals(3, seen.get("brokers").size());
                assertEquals(
                        3,
                        find(page.ask(200, "topics").get("topics"), "name", "t")
                                .get("records")
                                .asInt());
                assertEquals(
                        3,
                        page.ask(200, "records", "topic", "t", "from", "newest", "limit", "9")
                                .get("records")
                                .size());
                var groups = page.ask(200, "groups").get("groups");
                assertEquals(GROUPS, groups.size());
                assertEquals(1, find(groups, "id", "g0").get("lag").asInt());
                assertEquals(
                        1,
                        page.ask(200, "group", "id", "g" + node)
                                .get("partitions")
                                .get(0)
                                .get("lag")
                                .asInt());
                assertEquals(3, page.ask(200, "traffic").get("brokers").size());
                for (var id : List.of("1", "2", "3")) {
                    assertEquals(
                            "rack-" + id,
                            find(
                                            page.ask(200, "configs", "type", "broker", "name", id)
                                                    .get("configs"),
                                            "name",
                                            "broker.rack")
                                    .get("value")
                                    .asText());
                }
            }
            assertEquals(3, brokers.stream().distinct().count());
            showsPulseAndName(PageClient.of(log, 0));
            showsLagInTime(cluster, admin, PageClient.of(log, 0));

            cluster.stop(3);
            var page = PageClient.of(
                    log,
                    brokers.indexOf(brokers.stream()
                            .filter(id -> id.asInt() == 1)
                            .findFirst()
                            .orElseThrow()));
            var topics = page.await(
                    answer -> find(answer.get("topics"), "name", "t")
                                    .get("leaderless")
                                    .asInt()
                            == 1,
                    "topics");
            assertEquals(
                    2, find(topics.get("topics"), "name", "t").get("records").asInt());
            assertEquals(
                    1, find(topics.get("topics"), "name", "t").get("uncounted").asInt());
            assertEquals(
                    1, find(topics.get("topics"), "name", "t").get("unreadable").asInt());
            assertEquals(
                    List.of("healthy", "healthy", "offline"),
                    page.ask(200, "topic", "name", "t").findValuesAsText("condition"));
            assertEquals("[3]", page.ask(200, "pulse").get("down").toString());
            page.await(answer -> answer.get("findings").toString().contains("t-2"), "first-findings");
            page.await(answer -> answer.get("findings").toString().contains("t-2"), "doctor");
            page.await(
                    answer -> {
                        var stopped = find(answer.get("brokers"), "id", "3");
                        return stopped.get("fenced").asBoolean()
                                && !stopped.get("answers").asBoolean();
                    },
                    "cluster");
        }
    }

    private static void showsPulseAndName(PageClient page) throws Exception {
        assertEquals("staging", page.ask(200, "features").get("clusterName").asText());
        page.await(
                pulse -> pulse.get("down").isEmpty()
                        && pulse.get("controller").asText().equals("active"),
                "pulse");
        var skipping = page.ask(200, "traffic", "down", "2,3");
        assertEquals(1, skipping.get("brokers").size());
        assertTrue(skipping.get("incomplete").asBoolean());
        page.ask(400, "traffic", "down", "two");
        assertEquals(
                "0",
                find(page.ask(200, "groups", "members", "yes").get("groups"), "id", "g0")
                        .get("members")
                        .asText());
    }

    private static void showsLagInTime(TestCluster cluster, Admin admin, PageClient page) throws Exception {
        admin.createTopics(List.of(new NewTopic("aged", Map.of(0, List.of(1)))))
                .all()
                .get();
        cluster.awaitTopics("aged");
        var ageHours = List.of(50, 20, 20, 20, 3, 1);
        long nowMs = System.currentTimeMillis();
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrapServers()),
                new StringSerializer(),
                new StringSerializer())) {
            for (int hours : ageHours) {
                producer.send(new ProducerRecord<>("aged", 0, nowMs - hours * HOUR_MS, "key", "value"))
                        .get();
            }
        }
        for (int offset = 0; offset <= ageHours.size(); offset++) {
            admin.alterConsumerGroupOffsets(
                            "late", Map.of(new TopicPartition("aged", 0), new OffsetAndMetadata(offset)))
                    .all()
                    .get();
            var lagMs = page.await(group -> group.at("/partitions/0/lagMs").isNumber(), "group", "id", "late")
                    .at("/partitions/0/lagMs");
            assertEquals(
                    offset < ageHours.size() ? ageHours.get(offset) : 0,
                    lagMs.asLong() / HOUR_MS,
                    "at offset " + offset);
        }
    }

    private static void produce(TestCluster cluster) throws Exception {
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrapServers()),
                new StringSerializer(),
                new StringSerializer())) {
            for (int partition = 0; partition < 3; partition++) {
                producer.send(new ProducerRecord<>("t", partition, null, "value " + partition))
                        .get();
            }
        }
    }
}
