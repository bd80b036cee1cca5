package io.barnabas.compat.programs;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.ChildCluster;
import io.barnabas.compat.cluster.Product;
import io.barnabas.harness.SeedRange;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.barnabas.compat.programs.Program.CONSOLE_CONSUMER;
import static io.barnabas.compat.programs.Program.CONSOLE_PRODUCER;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Our two console scripts and Kafka's get the same generated input, and must give the same records and exit codes. */
@Tag("long")
@Tag("suite-tools")
class ConsoleScriptsAlikeIT {
    private static final long SEED = SeedRange.single(25);
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String END = "the end";

    @TempDir
    static Path folder;

    private static ChildBroker broker;
    private static Admin admin;
    private static int names;

    private final Random random = new Random(SEED);

    @BeforeAll
    static void start() throws Exception {
        InThisJvm.quiet();
        var settings = Map.of("group.initial.rebalance.delay.ms", "0", "offsets.topic.num.partitions", "1");
        broker = ChildBroker.startedForLittleWork(Product.BARNABAS, folder.resolve("broker"), settings);
        admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrapServers()));
    }

    @AfterAll
    static void stop() {
        admin.close();
        broker.close();
    }

    @Test
    void linesAroundEachLimit() throws Exception {
        sameRecords(linesAround(1_000), Map.of(), "--batch-size 1000");
        sameRecords(linesAround(3_000), Map.of(), "--command-property max.request.size=3000");
        sameRecords(linesAround(3_000), Map.of(), "--producer-property=max.request.size=3000 --sync --timeout 0");
        // Without --sync, Kafka's script also loses valid lines near those that the topic refuses.
        sameRecords(linesAround(5_000), Map.of("max.message.bytes", "5000"), "--sync --timeout=0");
        sameRecords("a\n" + "x".repeat(2_000_000) + "\n" + "y".repeat(1_045_000) + "\nb\n", Map.of(), "--timeout 0");
    }

    @Test
    void spellingsOfOptions() throws Exception {
        for (var options : List.of(
                "--property parse.key=TRUE --property key.separator=:",
                "--reader-property=parse.key=true",
                "--reader-property parse.key",
                "--reader-property headers.separator=:",
                "--compression-codec",
                "--compression-codec=brotli",
                "--request-required-acks ALL",
                "-request-required-acks 1 --command-property enable.idempotence=True",
                "--command-property delivery.timeout.ms=100",
                "--line-reader org.apache.kafka.tools.LineMessageReader",
                "--line-reader com.example.Reader")) {
            sameRecords("a:1\r\nb:2\rc:3\n\nd:4", Map.of(), options);
        }
    }

    @Test
    void untidyClientFiles() throws Exception {
        String topic = topic(1, Map.of());
        run(true, CONSOLE_PRODUCER, "1\n2\n3\n", "--topic " + topic);
        for (var setting : List.of(
                "security.protocol=plaintext",
                "schema.registry.url=x",
                "ssl.endpoint.identification.algorithm=",
                "enable.auto.commit=FALSE",
                "enable.auto.commit=no",
                "isolation.level=READ_COMMITTED",
                "group.protocol=Consumer",
                "max.poll.records=0")) {
            String end = " ".repeat(random.nextInt(3)) + (random.nextBoolean() ? "\r\n" : "\n");
            String text = (random.nextBoolean() ? "\uFEFF" : "") + "# notes" + end + setting + end;
            var file = Files.writeString(folder.resolve("client"), text + "auto.offset.reset = earliest" + end, UTF_8);
            sameOutput("--topic " + topic + " --max-messages 3 --command-config " + file);
        }
    }

    @Test
    void formattersAndDeserializers() throws Exception {
        String topic = topic(1, Map.of());
        run(true, CONSOLE_PRODUCER, "abcd\nabcdefé\n", "--topic " + topic);
        String read = "--topic " + topic + " --from-beginning --max-messages 2 ";
        for (var type : List.of("Integer", "Long", "Bytes", "ByteBuffer", "UUID", "String")) {
            var options = read + "--value-deserializer org.apache.kafka.common.serialization." + type + "Deserializer";
            sameOutput(options);
            sameOutput(options + " --skip-message-on-error");
        }
        run(true, CONSOLE_CONSUMER, "", read + "--group formatted");
        for (var formatter : List.of("Offsets", "GroupMetadata")) {
            sameOutput("--topic __consumer_offsets --partition 0 --offset earliest --timeout-ms 2000"
                    + " --formatter org.apache.kafka.tools.consumer." + formatter + "MessageFormatter");
        }
    }

    @Test
    void eventsForSystemTests() throws Exception {
        String topic = topic(1, Map.of());
        run(true, CONSOLE_PRODUCER, "1\n2\n", "--topic " + topic);
        sameOutput("--topic " + topic + " --from-beginning --max-messages 2 --enable-systest-events");
    }

    @Test
    void aTopicThatIsDeletedWhileItIsRead() throws Exception {
        List<String> results = new ArrayList<>();
        for (boolean own : List.of(false, true)) {
            String deleted = topic(1, Map.of());
            String kept = topic(1, Map.of());
            run(true, CONSOLE_PRODUCER, "before\n", "--topic " + deleted);
            // In a classic group, Kafka's script stalls after the deletion, also with Kafka's broker.
            String options = "--include " + deleted + "|" + kept + " --group " + kept + " --from-beginning"
                    + " --max-messages 2 --timeout-ms 60000 --command-property auto.commit.interval.ms=50"
                    + " --command-property group.protocol=consumer";
            var reader = CompletableFuture.supplyAsync(
                    () -> run(own, CONSOLE_CONSUMER, "", options), task -> new Thread(task).start());
            await().atMost(PATIENCE).until(() -> committed(kept) == 1);

            admin.deleteTopics(List.of(deleted)).all().get();
            run(true, CONSOLE_PRODUCER, "after\n", "--topic " + kept);

            results.add(reader.join().status() + "\n" + reader.join().out());
        }
        assertEquals(List.of("0\nbefore\nafter\n", "0\nbefore\nafter\n"), results);
    }

    private static long committed(String group) throws Exception {
        return admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get().values().stream()
                .mapToLong(OffsetAndMetadata::offset)
                .sum();
    }

    @Test
    void aPartitionWithoutALeader() throws Exception {
        var settings = Map.of("group.initial.rebalance.delay.ms", "0", "offsets.topic.num.partitions", "1");
        try (var cluster = ChildCluster.started(Product.BARNABAS, folder.resolve("cluster"), settings);
                var client = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
            var replicas = Map.of(0, List.of(1), 1, List.of(3));
            client.createTopics(List.of(new NewTopic("own-false", replicas), new NewTopic("own-true", replicas)))
                    .all()
                    .get();
            // The topic for offsets can only be created while all nodes run.
            client.listConsumerGroupOffsets("any").all().get();
            cluster.node(3).stop();
            String servers = cluster.bootstrapServers();

            List<String> results = new ArrayList<>();
            for (boolean own : List.of(false, true)) {
                String topic = "--topic own-" + own;
                String keyed = topic + " --reader-property parse.key=true --timeout 0 --request-timeout-ms 3000"
                        + " --command-property delivery.timeout.ms=3000";
                // The key "a" belongs to partition 0, and "d" to partition 1.
                results.add(Stream.of(
                                run(servers, own, CONSOLE_PRODUCER, "1\n2\n", topic),
                                run(servers, own, CONSOLE_PRODUCER, "d\tlost\na\t3\n", keyed),
                                run(servers, own, CONSOLE_PRODUCER, "d\tlost\na\tunread\n", keyed + " --sync"),
                                run(servers, own, CONSOLE_PRODUCER, "4\n", topic),
                                run(
                                        servers,
                                        own,
                                        CONSOLE_CONSUMER,
                                        "",
                                        topic + " --from-beginning --max-messages 4 --timeout-ms 60000"),
                                run(servers, own, CONSOLE_CONSUMER, "", topic + " --partition 1 --timeout-ms 500"))
                        .map(outcome -> outcome.out() + "exit code " + outcome.status())
                        .collect(Collectors.joining("\n")));
            }
            assertEquals(results.get(0), results.get(1));
            assertTrue(results.get(1).contains("exit code 1\nexit code 0\n1\n2\n3\n4\n"), results.get(1));
        }
    }

    @ParameterizedTest
    @CsvSource({"Range,true", "RoundRobin,true", "CooperativeSticky,true", "CooperativeSticky,false"})
    void oneClassicGroupWithKafkasConsumer(String assignor, boolean weLead) throws Exception {
        String topic = topic(2, Map.of());
        String strategy = "org.apache.kafka.clients.consumer." + assignor + "Assignor";
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                broker.bootstrapServers(),
                "group.id",
                topic,
                "auto.offset.reset",
                "earliest",
                "heartbeat.interval.ms",
                "100",
                "partition.assignment.strategy",
                strategy);
        Set<String> theirs = new HashSet<>();
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            Runnable poll = () -> consumer.poll(Duration.ofMillis(50)).forEach(record -> theirs.add(record.value()));
            var waiting = await().pollInSameThread().atMost(PATIENCE);
            if (!weLead) {
                waiting.until(() -> after(poll, consumer).size() == 2);
            }
            String options = "--topic " + topic + " --group " + topic + " --from-beginning --max-messages 1"
                    + " --timeout-ms 60000 --command-property heartbeat.interval.ms=100"
                    + " --command-property partition.assignment.strategy=" + strategy;
            var ours = CompletableFuture.supplyAsync(
                    () -> run(true, CONSOLE_CONSUMER, "", options), task -> new Thread(task).start());
            if (weLead) {
                waiting.ignoreExceptions().until(() -> shares(topic).equals(List.of(2)));
            }
            waiting.until(
                    () -> after(poll, consumer).size() == 1 && shares(topic).equals(List.of(1, 1)));
            run(
                    true,
                    CONSOLE_PRODUCER,
                    "a\nb\n",
                    "--topic " + topic + " --command-property"
                            + " partitioner.class=org.apache.kafka.clients.producer.RoundRobinPartitioner");

            waiting.until(() -> after(poll, consumer).size() == 2 && ours.isDone() && !theirs.isEmpty());
            assertEquals(Set.of(ours.join().out().equals("a\n") ? "b" : "a"), theirs);
            assertFalse(ours.join().out().isEmpty());
        }
    }

    private static Set<TopicPartition> after(Runnable poll, KafkaConsumer<?, ?> consumer) {
        poll.run();
        return consumer.assignment();
    }

    private static List<Integer> shares(String group) throws Exception {
        return admin.describeConsumerGroups(List.of(group)).all().get().get(group).members().stream()
                .map(member -> member.assignment().topicPartitions().size())
                .toList();
    }

    /** The framing of a record takes up to 100 bytes, so each length in that range below the limit is tried. */
    private String linesAround(int limit) {
        return IntStream.rangeClosed(limit - 100, limit + 2)
                .mapToObj(length -> "s".repeat(random.nextInt(50)) + "\n" + "l".repeat(length) + "\n")
                .collect(Collectors.joining());
    }

    private static void sameRecords(String input, Map<String, String> config, String options) throws Exception {
        List<String> results = new ArrayList<>();
        for (boolean own : List.of(false, true)) {
            String topic = topic(1, config);
            int status = run(own, CONSOLE_PRODUCER, input, "--topic " + topic + " " + options)
                    .status();
            results.add("exit code " + status + ": " + records(topic));
        }
        assertEquals(results.get(0), results.get(1), options + ", seed " + SEED);
    }

    private static List<String> records(String topic) {
        run(true, CONSOLE_PRODUCER, END, "--topic " + topic);
        Map<String, Object> settings =
                Map.of("bootstrap.servers", broker.bootstrapServers(), "fetch.max.wait.ms", "10");
        List<String> records = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            consumer.seek(new TopicPartition(topic, 0), 0);
            await().pollInSameThread().atMost(PATIENCE).until(() -> {
                for (var record : consumer.poll(Duration.ofSeconds(1))) {
                    String value = record.value();
                    records.add(record.key() + "=" + (value.length() > 10 ? value.length() + " bytes" : value));
                }
                return records.contains("null=" + END);
            });
        }
        return records;
    }

    private static void sameOutput(String options) {
        var ours = run(true, CONSOLE_CONSUMER, "", options);
        var theirs = run(false, CONSOLE_CONSUMER, "", options + " --command-property fetch.max.wait.ms=10");
        assertEquals(theirs.status() + "\n" + theirs.out(), ours.status() + "\n" + ours.out(), options);
    }

    private static String topic(int partitions, Map<String, String> config) throws Exception {
        String name = "t" + ++names;
        admin.createTopics(List.of(new NewTopic(name, partitions, (short) 1).configs(config)))
                .all()
                .get();
        return name;
    }

    private static Outcome run(boolean own, Program program, String input, String options) {
        return run(broker.bootstrapServers(), own, program, input, options);
    }

    private static Outcome run(String servers, boolean own, Program program, String input, String options) {
        String[] words = ("--bootstrap-server " + servers + " " + options).split(" ", -1);
        return own ? OwnScripts.run(program, input, List.of(words)) : InThisJvm.run(program, input, words);
    }
}
