package io.barnabas.compat.programs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import io.barnabas.broker.tool.MigrationTool;
import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.Product;
import io.barnabas.harness.RandomDraw;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * The data of an Apache Kafka broker move to Barnabas and back. Apache Kafka's own programs must show the same for
 * both. {@code -Dkafka.home} starts with another release of Apache Kafka.
 */
@Timeout(1_800)
@Tag("long")
@Tag("suite-storage")
class MigrationIT {
    private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");
    private static final int KILLS = 2;
    private static final String COMPACTED = "compacted";
    private static final String TRANSACTIONAL = "transactional";
    private static final String GROUP = "group";
    private static final Duration DEADLINE = Duration.ofSeconds(60);

    @TempDir
    Path folder;

    @Test
    void dataMoveToBarnabasAndBack() throws Exception {
        move(20_000);
    }

    @Test
    void aMillionRecordsMoveToBarnabasAndBack() throws Exception {
        move(1_000_000);
    }

    /** It would find no topics, and put their partitions aside. The order of the directories does not matter. */
    @Test
    void apacheKafkaDoesNotStartOnDataThatBarnabasMade() throws Exception {
        var a = folder.resolve("a");
        var b = folder.resolve("b");
        try (var barnabas = ChildBroker.started(Product.BARNABAS, folder, Map.of("log.dirs", a + "," + b));
                var kafka = barnabas.as(Product.APACHE_KAFKA)) {
            barnabas.stop();
            var configuration = Files.readString(kafka.configFile());
            Files.writeString(kafka.configFile(), configuration.replace(a + "," + b, b + "," + a));
            kafka.keepLog();
            assertEquals(1, kafka.startInVain());
            var output = Files.readString(kafka.output());
            assertTrue(output.contains("Barnabas uses this directory"), output);
        }
    }

    private void move(int records) throws Exception {
        InThisJvm.quiet();
        try (var kafka = ChildBroker.started(
                        Product.APACHE_KAFKA,
                        folder,
                        Map.of(
                                "log.dirs", folder.resolve("a") + "," + folder.resolve("b"),
                                "offsets.topic.num.partitions", "3",
                                "transaction.state.log.num.partitions", "3",
                                "log.cleaner.backoff.ms", "100"));
                var barnabas = kafka.as(Product.BARNABAS)) {
            fill(kafka, records);
            var before = Inventory.take(kafka.bootstrapServers(), TRANSACTIONAL);
            System.out.println(before.recordCount() + " records");
            var groups = groups(kafka);
            kafka.stop();
            var files = checksums(kafka);
            moveWithKills("adopt", kafka, () -> assertEquals(files, checksums(kafka), "Apache Kafka's files"));

            barnabas.start();
            awaitGroups(barnabas, groups);
            before.assertSame(Inventory.take(barnabas.bootstrapServers(), TRANSACTIONAL));
            changeData(barnabas);
            var later = Inventory.take(barnabas.bootstrapServers(), TRANSACTIONAL);
            var laterGroups = groups(barnabas);
            barnabas.stop();
            assertEquals(1, kafka.startInVain(), "Apache Kafka must not start on data that Barnabas uses");
            moveWithKills("hand-back", kafka, () -> {
                barnabas.start();
                barnabas.stop();
            });

            kafka.start();
            awaitGroups(kafka, laterGroups);
            later.assertSame(Inventory.take(kafka.bootstrapServers(), TRANSACTIONAL));
            produceTransactions(kafka.bootstrapServers(), 3);
            try (var admin = admin(kafka)) {
                assertEquals(
                        List.of("somebody"),
                        admin.describeUserScramCredentials().users().get());
            }
            kafka.stop();
        }
    }

    private static Set<String> groups(ChildBroker broker) throws Exception {
        try (var admin = admin(broker)) {
            return admin.listGroups().all().get().stream()
                    .map(GroupListing::groupId)
                    .collect(Collectors.toSet());
        }
    }

    /** Waits until the broker has loaded these groups. Before that, it leaves them out of lists. */
    private static void awaitGroups(ChildBroker broker, Set<String> groups) throws InterruptedException {
        Waiting.until(
                "the broker lists " + groups, DEADLINE, () -> groups(broker).containsAll(groups));
    }

    /** Changes some data of every kind. */
    private static void changeData(ChildBroker broker) throws Exception {
        produceTransactions(broker.bootstrapServers(), 10);
        try (var admin = admin(broker)) {
            admin.deleteTopics(List.of("codec.snappy")).all().get();
            admin.createTopics(List.of(
                            new NewTopic("later", 2, (short) 1)
                                    .configs(Map.of("retention.ms", "-1", "max.message.bytes", "3000000")),
                            new NewTopic("later-empty", 2, (short) 1)))
                    .all()
                    .get();
            produce(broker.bootstrapServers(), "later", "zstd", 1_000);
            admin.alterConsumerGroupOffsets(
                            "later-group", Map.of(new TopicPartition("later", 1), new OffsetAndMetadata(5)))
                    .all()
                    .get();
        }
    }

    private static Admin admin(ChildBroker broker) {
        return Admin.create(Map.of("bootstrap.servers", broker.bootstrapServers()));
    }

    private static void fill(ChildBroker broker, int records) throws Exception {
        try (var admin = admin(broker)) {
            var topics = CODECS.stream()
                    .map(codec -> new NewTopic("codec." + codec, 2, (short) 1)
                            .configs(Map.of("segment.bytes", "" + (1 << 20), "retention.ms", "-1")))
                    .toList();
            admin.createTopics(topics).all().get();
            admin.createTopics(List.of(
                            new NewTopic(TRANSACTIONAL, 2, (short) 1),
                            new NewTopic("empty", 3, (short) 1).configs(Map.of("max.message.bytes", "2000000")),
                            new NewTopic(COMPACTED, 1, (short) 1)
                                    .configs(Map.of(
                                            "cleanup.policy",
                                            "compact",
                                            "segment.bytes",
                                            "" + (1 << 20),
                                            "min.cleanable.dirty.ratio",
                                            "0.01"))))
                    .all()
                    .get();
            admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                            "somebody", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), "secret")))
                    .all()
                    .get();
            for (String codec : CODECS) {
                produce(broker.bootstrapServers(), "codec." + codec, codec, records / CODECS.size());
            }
            produce(broker.bootstrapServers(), COMPACTED, "none", 30_000);
            awaitCompaction(broker, admin);
            produceTransactions(broker.bootstrapServers(), 20);
            admin.alterConsumerGroupOffsets(
                            "other-group",
                            Map.of(new TopicPartition("codec.none", 1), new OffsetAndMetadata(7, "a note")))
                    .all()
                    .get();
        }
    }

    /** Waits until the topic is compacted, and then turns compaction off, so that later reads do not depend on it. */
    private static void awaitCompaction(ChildBroker broker, Admin admin) throws Exception {
        Waiting.until("the topic is compacted", DEADLINE, () -> {
            for (Path dir : broker.dataDirs()) {
                Path checkpoint = dir.resolve("cleaner-offset-checkpoint");
                if (Files.exists(checkpoint) && Files.readString(checkpoint).contains(COMPACTED)) {
                    return true;
                }
            }
            return false;
        });
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.TOPIC, COMPACTED),
                        List.of(new AlterConfigOp(
                                new ConfigEntry("min.compaction.lag.ms", "" + TimeUnit.DAYS.toMillis(1)),
                                AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    private static void produce(String servers, String topic, String codec, int count) {
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", servers, "compression.type", codec, "linger.ms", "5"),
                new StringSerializer(),
                new StringSerializer())) {
            for (int i = 0; i < count; i++) {
                producer.send(new ProducerRecord<>(topic, "key " + i % 100, "value " + i + " " + "x".repeat(i % 200)));
            }
        }
    }

    /** Writes transactions. Every third is aborted; the others also commit an offset. */
    @SuppressWarnings("removal") // No consumer can supply the metadata of this group.
    private static void produceTransactions(String servers, int count) {
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", servers, "transactional.id", "the-id"),
                new StringSerializer(),
                new StringSerializer())) {
            producer.initTransactions();
            for (int i = 0; i < count; i++) {
                producer.beginTransaction();
                for (int j = 0; j < 10; j++) {
                    producer.send(new ProducerRecord<>(TRANSACTIONAL, j % 2, null, "transaction " + i));
                }
                if (i % 3 == 0) {
                    producer.abortTransaction();
                } else {
                    producer.sendOffsetsToTransaction(
                            Map.of(new TopicPartition("codec.gzip", 0), new OffsetAndMetadata(i)),
                            new ConsumerGroupMetadata(GROUP));
                    producer.commitTransaction();
                }
            }
        }
    }

    private interface Check {
        void run() throws Exception;
    }

    /**
     * Runs the program and kills it at random moments until it succeeds.
     *
     * @param untouched called after a kill if the data still belong to the old product
     */
    private void moveWithKills(String command, ChildBroker broker, Check untouched) throws Exception {
        long seed = RandomDraw.seed();
        System.out.println("kills of " + command + ": -Dseed=" + seed);
        var random = new Random(seed);
        var identity = broker.dataDir().resolve("meta.properties");
        boolean wasClosed = Files.readString(identity).contains("hand-back");
        for (int kills = 0; Files.readString(identity).contains("hand-back") == wasClosed; kills++) {
            var program = ChildProcess.start(
                    folder,
                    command,
                    null,
                    List.of(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            System.getProperty("java.class.path"),
                            MigrationTool.class.getName(),
                            command,
                            broker.configFile().toString(),
                            "--yes"));
            if (kills == KILLS) {
                program.succeed(DEADLINE);
                continue;
            }
            Waiting.until("the program prints its progress", DEADLINE, () -> program.lines() > 0 || !program.isAlive());
            TimeUnit.MILLISECONDS.sleep(random.nextInt(1_000));
            program.close();
            program.await(DEADLINE);
            if (Files.readString(identity).contains("hand-back") == wasClosed) {
                untouched.run();
            }
        }
    }

    private static Map<Path, Integer> checksums(ChildBroker kafka) throws IOException {
        Map<Path, Integer> sums = new TreeMap<>();
        for (Path dir : kafka.dataDirs()) {
            try (var files = Files.walk(dir)) {
                for (Path file : files.filter(Files::isRegularFile)
                        .filter(file -> !file.toString().contains("__cluster_metadata-1"))
                        .filter(file -> !file.endsWith(".lock") && !file.endsWith("meta.properties.tmp"))
                        .toList()) {
                    sums.put(file, java.util.Arrays.hashCode(Files.readAllBytes(file)));
                }
            }
        }
        assertTrue(sums.size() > 50, sums::toString);
        return sums;
    }
}
