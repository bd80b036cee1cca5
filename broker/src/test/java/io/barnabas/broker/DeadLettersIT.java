package io.barnabas.broker;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.barnabas.broker.coordinator.share.ShareKey;
import io.barnabas.broker.share.letters.DeadLetters;
import io.barnabas.broker.share.letters.DeadLetters.Cause;
import io.barnabas.broker.share.letters.DeadLetters.Range;
import io.barnabas.broker.testing.AdminPages;
import io.barnabas.broker.testing.TestCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The writer of dead letters, in a cluster of three. Node 1 leads the partitions whose records are given up. */
@Tag("slow")
class DeadLettersIT {
    private static final String KEYS = "errors.deadletterqueue.";
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int HERE = 1;
    private static final int ELSEWHERE = 2;

    private static TestCluster cluster;
    private static Admin admin;
    private static AdminPages pages;

    @BeforeAll
    static void start(@TempDir Path home) throws Exception {
        pages = new AdminPages();
        cluster = TestCluster.start(
                home, Map.of(KEYS + "auto.create.topics.enable", "true", "admin.listeners", AdminPages.ANY_PORT));
        admin = Admin.create(client());
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
        pages.close();
    }

    /** KAFKA-20771. */
    @Test
    void allLettersArriveThoughTogetherTheyExceedTheLimitOfTheTopic() throws Exception {
        for (int leader : List.of(HERE, ELSEWHERE)) {
            var name = "many-" + leader;
            var values =
                    IntStream.range(0, 200).mapToObj(i -> i + "x".repeat(300)).toList();
            var source = source(name, "dlq." + name, true, values);
            letterTopic("dlq." + name, leader, Map.of("max.message.bytes", "4000"));

            assertTrue(write(source, rejected(0, 199)));

            var letters = read("dlq." + name);
            assertEquals(values, letters.stream().map(ConsumerRecord::value).toList());
            assertEquals("k199", letters.get(199).key());
        }
    }

    /** Pull request 22849 of Kafka: retention goes by these times. */
    @Test
    void lettersHaveTheTimeOfTheWallClockAndSayWhereTheyCameFrom() throws Exception {
        var source = source("plain", "dlq.plain", false, List.of("a", "b", "c"));
        letterTopic("dlq.plain", ELSEWHERE, Map.of());

        long beforeMs = System.currentTimeMillis();
        assertTrue(write(source, rejected(0, 0), new Range(2, 2, 5, Cause.DELIVERY_LIMIT)));
        long afterMs = System.currentTimeMillis();

        var letters = read("dlq.plain");
        assertEquals(
                List.of(
                        "topic=plain partition=0 offset=0 group=plain delivery.count=1"
                                + " message=Offset rejected by client.",
                        "topic=plain partition=0 offset=2 group=plain delivery.count=5"
                                + " message=Offset delivery count exceeded the threshold."),
                letters.stream().map(DeadLettersIT::headers).toList());
        for (var letter : letters) {
            assertTrue(letter.timestamp() >= beforeMs && letter.timestamp() <= afterMs);
            assertNull(letter.key());
            assertNull(letter.value());
        }
    }

    @Test
    void aRecordThatIsGoneOrTooLargeGetsALetterWithoutItsContent() throws Exception {
        var source = source("gone", "dlq.gone", true, List.of("deleted", "small", "x".repeat(5_000), "last"));
        letterTopic("dlq.gone", HERE, Map.of("max.message.bytes", "4000"));
        admin.deleteRecords(Map.of(new TopicPartition("gone", 0), RecordsToDelete.beforeOffset(1)))
                .all()
                .get();

        assertTrue(write(source, rejected(0, 3)));

        assertEquals(
                Arrays.asList(null, "small", null, "last"),
                read("dlq.gone").stream().map(ConsumerRecord::value).toList());
    }

    @Test
    void aMissingTopicIsCreated() throws Exception {
        assertTrue(write(source("created", "dlq.created", true, List.of("a")), rejected(0, 0)));

        assertEquals("a", read("dlq.created").get(0).value());
        assertEquals(1, metric("kafka_server_sharegroupmetrics_deadletterqueuerecordcount_count", "created"));
    }

    @Test
    void aTopicWithoutThePrefixOrThePermissionGetsNoLetters() throws Exception {
        letterTopic("unprefixed", HERE, Map.of());
        letterTopic("dlq.closed", HERE, Map.of(KEYS + "group.enable", "false"));

        for (var topic : List.of("unprefixed", "dlq.closed")) {
            assertFalse(write(source("to-" + topic, topic, true, List.of("a")), rejected(0, 0)));
            assertEquals(List.of(), read(topic));
            assertEquals(1, metric("barnabas_dead_letters_lost_total", "to-" + topic));
        }
        assertFalse(letters().enabledFor("a group without configs"));
    }

    @Test
    void aTopicThatCanNeverBeCreatedIsNotAwaited() throws Exception {
        assertFalse(write(source("illegal", "dlq.no spaces", true, List.of("a")), rejected(0, 0)));

        assertEquals(1, metric("barnabas_dead_letters_lost_total", "illegal"));
    }

    /** The sum over all nodes. */
    private static double metric(String name, String group) throws Exception {
        return pages.ofEach(3, "/metrics").stream()
                .flatMap(String::lines)
                .filter(line -> line.startsWith(name + "{group=\"" + group + "\""))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    private static DeadLetters letters() {
        return cluster.running().get(HERE).broker().share().deadLetters();
    }

    private static Range rejected(long first, long last) {
        return new Range(first, last, 1, Cause.REJECTED);
    }

    private static boolean write(ShareKey source, Range... ranges) throws Exception {
        return letters().write(source, List.of(ranges)).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    private static Map<String, Object> client() {
        return Map.of("bootstrap.servers", cluster.bootstrapServers());
    }

    /** Creates a topic with old, compressed records, and configures a group of the same name. */
    private static ShareKey source(String name, String letterTopic, boolean copies, List<String> values)
            throws Exception {
        create(name, HERE, Map.of("retention.ms", "-1"));
        var settings = new HashMap<>(client());
        settings.put("compression.type", "gzip");
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            var sent = IntStream.range(0, values.size())
                    .mapToObj(i -> producer.send(new ProducerRecord<>(name, 0, 1_000L, "k" + i, values.get(i))))
                    .toList();
            for (var each : sent) {
                each.get();
            }
        }
        var configs = List.of(set("topic.name", letterTopic), set("copy.record.enable", Boolean.toString(copies)));
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, name), configs))
                .all()
                .get();
        await().atMost(PATIENCE).until(() -> letters().enabledFor(name));
        return new ShareKey(name, cluster.running().get(HERE).broker().cluster().topicId(name), 0);
    }

    private static AlterConfigOp set(String key, String value) {
        return new AlterConfigOp(new ConfigEntry(KEYS + key, value), AlterConfigOp.OpType.SET);
    }

    private static void letterTopic(String name, int leader, Map<String, String> configs) throws Exception {
        var all = new HashMap<>(configs);
        all.putIfAbsent(KEYS + "group.enable", "true");
        create(name, leader, all);
    }

    private static void create(String name, int leader, Map<String, String> configs) throws Exception {
        admin.createTopics(List.of(new NewTopic(name, Map.of(0, List.of(leader, 3))).configs(configs)))
                .all()
                .get();
        cluster.awaitTopics(name);
    }

    private static List<ConsumerRecord<String, String>> read(String topic) {
        var partitions = List.of(new TopicPartition(topic, 0));
        var records = new ArrayList<ConsumerRecord<String, String>>();
        var settings = new HashMap<>(client());
        settings.put("fetch.max.wait.ms", "10");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            long end = consumer.endOffsets(partitions).get(partitions.get(0));
            while (records.size() < end) {
                consumer.poll(PATIENCE).forEach(records::add);
            }
        }
        return records;
    }

    private static String headers(ConsumerRecord<String, String> letter) {
        return Arrays.stream(letter.headers().toArray())
                .map(header ->
                        header.key().substring("__dlq.errors.".length()) + "=" + new String(header.value(), UTF_8))
                .collect(Collectors.joining(" "));
    }
}
