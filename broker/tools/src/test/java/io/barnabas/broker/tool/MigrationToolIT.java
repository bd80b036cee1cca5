package io.barnabas.broker.tool;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.barnabas.broker.Broker;
import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.MirrorAlteration;
import io.barnabas.broker.client.connection.Addresses;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.ConfigException;
import io.barnabas.broker.controlplane.quorum.MetadataFolders;
import io.barnabas.broker.controlplane.quorum.MetadataVoter;
import io.barnabas.broker.format.DirectoryIdentity;
import io.barnabas.broker.testing.ForeignRegistry;
import io.barnabas.broker.testing.KnownSchemas;
import io.barnabas.broker.tier.TieredTopics;
import io.barnabas.broker.tool.data.DataHandOver;
import io.barnabas.metadata.StoredMetadata;
import io.barnabas.metadata.image.BarnabasImage;
import io.barnabas.metadata.image.BarnabasVersion;
import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.metadata.image.MirrorRecords;
import io.barnabas.metadata.image.MirroredTopic;
import io.barnabas.protocol.damage.DamageCause;
import io.barnabas.protocol.metadata.ConfigRecord;
import io.barnabas.protocol.mirror.MirrorAction;
import io.barnabas.protocol.mirror.MirrorFence;
import io.barnabas.protocol.mirror.MirrorTopicState;
import io.barnabas.protocol.schema.SchemaTopic;
import io.barnabas.storage.damage.DamagedRange;
import io.barnabas.storage.damage.LogDamage;
import io.barnabas.storage.damage.SegmentList;
import io.barnabas.storage.file.RealDisk;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests bin/barnabas adopt and hand-back without Apache Kafka: an adoption reads the data that a hand-back has written.
 * {@code MigrationIT} in compat-tests uses data of a real Apache Kafka.
 */
@Tag("slow")
class MigrationToolIT {
    private static final String TOPIC = "moved";

    @TempDir
    Path home;

    private Path file;

    private record Answer(int code, String out, String err) {}

    @BeforeEach
    void writeConfiguration() throws IOException {
        file = configuration("server.properties", "1@127.0.0.1:0");
    }

    private Path configuration(String name, String voters) throws IOException {
        return Files.write(
                home.resolve(name),
                List.of(
                        "process.roles=broker,controller",
                        "node.id=1",
                        "controller.quorum.voters=" + voters,
                        "listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                        "controller.listener.names=CONTROLLER",
                        "admin.listeners=",
                        "transaction.state.log.replication.factor=1",
                        "transaction.state.log.num.partitions=1",
                        "transaction.state.log.min.isr=1",
                        "log.dirs=" + home.resolve("data")));
    }

    private static Answer run(String command, Path file, String... more) {
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        var arguments = new ArrayList<>(List.of(command, file.toString()));
        arguments.addAll(List.of(more));
        int code = MigrationTool.run(arguments, new PrintStream(out, true), new PrintStream(err, true));
        return new Answer(code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    private Broker start() {
        return Broker.start(BrokerConfig.load(file, Map.of()), () -> {});
    }

    private static Map<String, Object> clientOf(Broker broker) {
        return Map.of("bootstrap.servers", "127.0.0.1:" + broker.port("PLAINTEXT"));
    }

    /** The id of the topic. */
    private static Uuid find(Broker broker) throws Exception {
        try (var admin = Admin.create(clientOf(broker))) {
            return admin.describeTopics(List.of(TOPIC))
                    .allTopicNames()
                    .get(20, TimeUnit.SECONDS)
                    .get(TOPIC)
                    .topicId();
        }
    }

    private Uuid makeTopic() throws Exception {
        try (var broker = start();
                var admin = Admin.create(clientOf(broker))) {
            var topic = new NewTopic(TOPIC, 2, (short) 1).configs(Map.of("durability", "fsync", "retention.ms", "-1"));
            admin.createTopics(List.of(topic)).all().get(20, TimeUnit.SECONDS);
            return find(broker);
        }
    }

    private static void assertRefused(Answer answer, String... words) {
        assertEquals(1, answer.code(), answer::toString);
        for (var word : words) {
            assertTrue(answer.err().contains(word), () -> word + " in " + answer);
        }
    }

    /** The advice may be to change the owner of the directory, so it must not name that of the configuration file. */
    @Test
    void storedKeysThatKafka4RemovedAreReported() throws Exception {
        makeTopic();
        var config = BrokerConfig.load(file, Map.of());
        var ofKafka3 = new ConfigRecord()
                .resourceType(ResourceType.TOPIC.id())
                .resourceName(TOPIC)
                .name("message.format.version")
                .value("3.0");
        try (var stored = StoredMetadata.open(MetadataVoter.stopped(config, DirectoryIdentity.ensure(config)))) {
            stored.append(Stream.of(ofKafka3));
        }
        assertEquals(0, run("hand-back", file, "--yes").code());
        var report = run("adopt", file);
        assertTrue(report.out().contains("Topic moved: message.format.version will be ignored"), report::toString);
    }

    @Test
    void theReleasedSpellingsConfirmButNoAbbreviationDoes() throws Exception {
        makeTopic();
        for (var abbreviation : List.of("--y", "--ye", "-y")) {
            assertRefused(run("hand-back", file, abbreviation), "There is no option");
        }
        var handedBack = run("hand-back", file, "-yes");
        assertTrue(handedBack.out().contains("belong to Apache Kafka now"), handedBack::toString);
        var adopted = run("adopt", file, "--yes", "--");
        assertTrue(adopted.out().contains("belong to Barnabas now"), adopted::toString);
    }

    @Test
    void schemasAreReleasedForKafkaAndKeepTheirIdsInAnAdoption() throws Exception {
        var known = new KnownSchemas();
        var registry = Map.of(KnownSchemas.LISTENERS, KnownSchemas.ANY_PORT, "offsets.topic.replication.factor", "1");
        var withStore = new HashMap<>(TieredTopics.brokerSettings(home.resolve("store")));
        withStore.putAll(registry);
        try (var broker = Broker.start(BrokerConfig.load(file, withStore), () -> {});
                var topics = new TieredTopics("127.0.0.1:" + broker.port("PLAINTEXT"))) {
            known.register(broker.schemaRegistryUrl(), "Ours");
            topics.set(SchemaTopic.NAME, "remote.storage.enable", "true");
        }
        var handedBack = run("hand-back", file, "--yes");
        assertTrue(handedBack.out().contains("no schema registry"), handedBack::toString);
        var adopted = run("adopt", file, "--yes");
        assertTrue(adopted.out().contains("schema take-over"), adopted::toString);

        try (var broker = Broker.start(BrokerConfig.load(file, registry), () -> {})) {
            new ForeignRegistry("127.0.0.1:" + broker.port("PLAINTEXT"), known).register();
            known.assertServedBy(broker.schemaRegistryUrl());
        }
    }

    @Test
    void tieredTopicsAreNotHandedBack() throws Exception {
        var settings = TieredTopics.brokerSettings(home.resolve("store"));
        try (var broker = Broker.start(BrokerConfig.load(file, settings), () -> {});
                var topics = new TieredTopics("127.0.0.1:" + broker.port("PLAINTEXT"))) {
            topics.create("whole", Map.of("remote.storage.enable", "true"));
            topics.create("remote", TieredTopics.EAGER);
            topics.write("remote", 0, 3, 1);
            topics.awaitOnlyRemote("remote");
        }
        assertRefused(run("hand-back", file, "--yes"), "cannot read: [remote]", "on the disks: [whole]");

        try (var broker = Broker.start(BrokerConfig.load(file, settings), () -> {});
                var topics = new TieredTopics("127.0.0.1:" + broker.port("PLAINTEXT"))) {
            for (var topic : List.of("whole", "remote")) {
                topics.set(topic, "remote.storage.enable", "false", "remote.log.delete.on.disable", "true");
            }
        }
        assertEquals(0, run("hand-back", file, "--yes").code());
    }

    @Test
    void aLogWithAHoleIsNotHandedBack() throws Exception {
        makeTopic();
        var folder = Files.createDirectories(
                BrokerConfig.load(file, Map.of()).logDirs().get(0).resolve(TOPIC + "-0"));
        var hole = new DamagedRange(0, 0, 1, DamagedRange.NO_POSITION, DamageCause.MISSING_FILE);
        new SegmentList(List.of(), LogDamage.NONE.with(List.of(hole))).write(new RealDisk(), folder);

        assertRefused(run("hand-back", file, "--yes"), "[" + TOPIC + "-0]", "barnabas damage list");
    }

    @Test
    void aCopyIsNotHandedBackBeforeItsMigrationIsFinished() throws Exception {
        makeTopic();
        mirror(MirrorTopicState.COPYING);
        assertRefused(run("hand-back", file, "--yes"), "still copies", TOPIC);

        mirror(MirrorTopicState.MOVED);
        assertRefused(run("hand-back", file, "--yes"), "is unfinished", "barnabas mirror finish");

        try (var broker = Broker.start(BrokerConfig.load(file, Map.of()), () -> {});
                var client = new Client(
                        Addresses.parse("127.0.0.1", broker.port("PLAINTEXT")),
                        "test",
                        Client.Limits.patient(0, 60_000))) {
            client.mirror().alter("the-source", new MirrorAlteration(MirrorAction.FINISH));
        }
        assertEquals(0, run("hand-back", file, "--yes").code());
        assertEquals(0, run("adopt", file, "--yes").code());
        var config = BrokerConfig.load(file, Map.of());
        try (var stored = StoredMetadata.open(MetadataVoter.stopped(config, DirectoryIdentity.ensure(config)))) {
            assertEquals(
                    List.of(),
                    stored.image().records().filter(BarnabasImage::isOwn).toList());
        }
    }

    @Test
    void newAndAdoptedClustersHaveOurLevelButKafkaDoesNotGetIt() throws Exception {
        makeTopic();
        var config = BrokerConfig.load(file, Map.of());
        assertHasOurLevel(config);
        assertEquals(0, run("hand-back", file, "--yes").code());
        try (var files = Files.list(new MetadataFolders(config.metadataLogDir()).kafkas())) {
            var snapshot = files.filter(each -> each.toString().endsWith(".checkpoint"))
                    .findAny()
                    .orElseThrow();
            var bytes = Files.readString(snapshot, StandardCharsets.ISO_8859_1);
            // The name, the level 1 and no tagged fields. In a registration, the level 0 follows the name.
            assertTrue(bytes.contains("group.version\0\1\0"));
            assertFalse(bytes.contains("barnabas.version\0\1\0"));
        }
        assertEquals(0, run("adopt", file, "--yes").code());
        assertHasOurLevel(config);
    }

    private static void assertHasOurLevel(BrokerConfig config) throws IOException {
        try (var stored = StoredMetadata.open(MetadataVoter.stopped(config, DirectoryIdentity.ensure(config)))) {
            assertEquals(BarnabasVersion.LATEST, stored.image().features().level("barnabas.version"));
        }
    }

    /** Makes the topic of the stopped node part of a mirror. */
    private void mirror(MirrorTopicState state) throws IOException {
        var config = BrokerConfig.load(file, Map.of());
        try (var stored = StoredMetadata.open(MetadataVoter.stopped(config, DirectoryIdentity.ensure(config)))) {
            var id = stored.image().topics().byName(TOPIC).id();
            var mirror = new MirrorRecords(stored.image().mirror());
            mirror.source("127.0.0.1:0", "the-source", false, "", 0, 0);
            mirror.put(
                    new MirroredTopic(TOPIC, id, id, state, "", MirrorFence.NONE, false, 0, 0, List.of(), List.of()));
            stored.append(mirror.records().stream());
        }
    }

    @Test
    void errorsAreAboutTheDataAndNotAboutTheConfiguration() {
        var data = home.resolve("data");
        var config = BrokerConfig.load(file, Map.of());
        assertEquals(
                data,
                DataHandOver.directoryOf(
                        new AccessDeniedException(data.resolve(".lock").toString()), config));
        assertEquals(data, DataHandOver.directoryOf(new IOException("No space left on device"), config));
    }

    @Test
    void dataAreHandedBackAndAdoptedAgain() throws Exception {
        var topic = makeTopic();
        assertTrue(run("hand-back", file).out().contains("Nothing was changed"));
        try (var broker = start()) {
            assertEquals(topic, find(broker));
        }
        assertEquals(0, run("hand-back", file, "--yes").code());
        assertThrows(ConfigException.class, this::start);
        assertRefused(run("hand-back", file), "belong to Apache Kafka already");

        var report = run("adopt", file);
        assertEquals(0, report.code(), report::toString);
        assertTrue(report.out().contains("topics (1) with their ids, partitions (2)"), report::out);
        assertFalse(report.out().contains("durability"), report::out);
        assertThrows(ConfigException.class, this::start);
        var done = run("adopt", file, "--yes");
        assertEquals(0, done.code(), done::toString);
        assertRefused(run("adopt", file), "belong to Barnabas already");
        try (var broker = start()) {
            assertEquals(topic, find(broker));
        }
    }

    @Test
    void aWrongFileIsNamed() throws Exception {
        var missing = home.resolve("missing");
        var text = Files.writeString(home.resolve("text"), "Dear operator,\n");
        for (var wrong : List.of(missing, text, home)) {
            assertRefused(run("adopt", wrong), wrong.toString());
            assertRefused(run("hand-back", wrong), wrong.toString());
        }
        assertRefused(run("adopt", file), file.toString());
    }

    @Test
    void dataThatCannotBeMovedAreRefusedWithAdvice() throws Exception {
        assertRefused(run("adopt", file), "no data of a broker", "configuration file");
        makeTopic();
        try (var broker = start()) {
            assertRefused(run("hand-back", file), "is running", "Stop it");
            try (var producer = new KafkaProducer<>(
                    Map.of(
                            "bootstrap.servers",
                            "127.0.0.1:" + broker.port("PLAINTEXT"),
                            "transactional.id",
                            "the-id",
                            "delivery.timeout.ms",
                            "20000",
                            "request.timeout.ms",
                            "10000"),
                    new StringSerializer(),
                    new StringSerializer())) {
                producer.initTransactions();
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(TOPIC, "open")).get(20, TimeUnit.SECONDS);
                broker.close();
                producer.close(Duration.ZERO);
            }
        }
        assertRefused(run("hand-back", file, "--yes"), "the-id", "not ended");
        assertRefused(
                run("hand-back", configuration("three.properties", "1@127.0.0.1:0,2@127.0.0.1:1,3@127.0.0.1:2")),
                "several controllers");
        Files.delete(home.resolve("data").resolve(".kafka_cleanshutdown"));
        assertRefused(run("hand-back", file, "--yes"), "did not end cleanly", "barnabas stop");
        start().close();
    }
}
