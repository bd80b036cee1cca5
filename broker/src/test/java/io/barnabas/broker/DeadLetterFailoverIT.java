package io.barnabas.broker;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

import io.barnabas.broker.coordinator.share.ShareKey;
import io.barnabas.broker.testing.AdminPages;
import io.barnabas.broker.testing.TestCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** A leader stops between the rejection of a record and its dead letter. */
@Tag("slow")
class DeadLetterFailoverIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final String KEYS = "errors.deadletterqueue.";
    /** The brokers cannot create a topic with nine replicas, so the letter waits until the test has created it. */
    private static final Map<String, String> SETTINGS = Map.of(
            KEYS + "auto.create.topics.enable",
            "true",
            "default.replication.factor",
            "9",
            "offsets.topic.replication.factor",
            "3",
            "admin.listeners",
            AdminPages.ANY_PORT);

    /** KAFKA-20672. */
    @Test
    void theNextLeaderWritesTheLetterAndTheStartMoves(@TempDir Path home) throws Exception {
        try (var pages = new AdminPages();
                var cluster = TestCluster.start(home, SETTINGS);
                var admin = Admin.create(client(cluster))) {
            admin.createTopics(List.of(new NewTopic("jobs", Map.of(0, List.of(1, 2)))))
                    .all()
                    .get();
            var configs = List.of(
                    set(KEYS + "topic.name", "dlq.jobs"),
                    set(KEYS + "copy.record.enable", "true"),
                    set("share.auto.offset.reset", "earliest"));
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, "g"), configs))
                    .all()
                    .get();
            cluster.awaitTopics("jobs");
            await().atMost(PATIENCE).until(() -> cluster.running().values().stream()
                    .allMatch(node -> node.broker().share().deadLetters().enabledFor("g")));
            try (var producer = new KafkaProducer<>(client(cluster), new StringSerializer(), new StringSerializer())) {
                producer.send(new ProducerRecord<>("jobs", "poison")).get();
            }
            var survivor = cluster.running().get(3).broker();
            var key = new ShareKey("g", survivor.cluster().topicId("jobs"), 0);
            var states = survivor.share().states();

            try (var consumer = shareConsumer(cluster)) {
                consumer.acknowledge(first(consumer::poll), AcknowledgeType.REJECT);
                assertEquals(
                        List.of(Optional.empty()),
                        List.copyOf(consumer.commitSync().values()));
                assertEquals(0, states.summary(key).toCompletableFuture().get().startOffset());
                await().atMost(PATIENCE).until(() -> waitsForLetters(pages));

                cluster.stop(1);
                var letters = new NewTopic("dlq.jobs", Map.of(0, List.of(3, 2)));
                admin.createTopics(List.of(letters.configs(Map.of(KEYS + "group.enable", "true"))))
                        .all()
                        .get();

                await().atMost(PATIENCE).pollInSameThread().until(() -> {
                    assertEquals(0, consumer.poll(POLL).count());
                    return states.summary(key).toCompletableFuture().get().startOffset() == 1;
                });
            }
            try (var reader =
                    new KafkaConsumer<>(client(cluster), new StringDeserializer(), new StringDeserializer())) {
                reader.assign(List.of(new TopicPartition("dlq.jobs", 0)));
                reader.seekToBeginning(reader.assignment());
                assertEquals("poison", first(reader::poll).value());
            }
        }
    }

    private static boolean waitsForLetters(AdminPages pages) throws Exception {
        var name = "barnabas_dead_letters_wait_seconds{group=\"g\"";
        return pages.ofEach(3, "/metrics").stream()
                .flatMap(String::lines)
                .anyMatch(
                        line -> line.startsWith(name) && Double.parseDouble(line.substring(line.lastIndexOf(' '))) > 0);
    }

    private static Map<String, Object> client(TestCluster cluster) {
        return Map.of("bootstrap.servers", cluster.bootstrapServers());
    }

    private static KafkaShareConsumer<String, String> shareConsumer(TestCluster cluster) {
        var settings = new HashMap<>(client(cluster));
        settings.put("group.id", "g");
        settings.put("share.acknowledgement.mode", "explicit");
        var consumer = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of("jobs"));
        return consumer;
    }

    private static ConsumerRecord<String, String> first(
            Function<Duration, Iterable<ConsumerRecord<String, String>>> poll) {
        return await().atMost(PATIENCE)
                .pollInSameThread()
                .until(() -> poll.apply(POLL).iterator(), Iterator::hasNext)
                .next();
    }

    private static AlterConfigOp set(String key, String value) {
        return new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
    }
}
