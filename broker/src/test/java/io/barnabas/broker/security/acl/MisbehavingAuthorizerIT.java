package io.barnabas.broker.security.acl;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;

import io.barnabas.broker.config.ConfigException;
import io.barnabas.broker.testing.ClusterPlan;
import io.barnabas.broker.testing.RawClient;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.broker.testing.TestCluster;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ListOffsetsRequest;
import io.barnabas.protocol.message.ListOffsetsResponse;
import io.barnabas.protocol.message.MetadataRequest;
import io.barnabas.protocol.message.ProduceRequest;
import io.barnabas.protocol.message.ProduceResponse;
import io.barnabas.protocol.wire.RecordBytes;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What clients see of three nodes whose authorizer plugin blocks or throws. */
@Tag("long")
@Tag("suite-security")
class MisbehavingAuthorizerIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final int VERSION = 9;

    @TempDir
    static Path moods;

    private static ClusterPlan plan;
    private static TestCluster nodes;
    private static Admin admin;

    @BeforeAll
    static void start(@TempDir Path home) throws Exception {
        plan = PlainUsers.plan(home, List.of("ann", "bob")).set(MoodySettings.of(moods));
        nodes = new TestCluster(plan);
        // The nodes are this user. They form their quorum and register although the plugin never answers for them.
        Files.createFile(moods.resolve("block-" + PlainUsers.ADMIN));
        nodes.startAll();
        admin = Admin.create(as("bob"));
        admin.createTopics(Stream.of("slow", "ordered", "thrown", "revoked", "replicated")
                        .map(name -> new NewTopic(name, Map.of(0, List.of(1, 2, 3))))
                        .toList())
                .all()
                .get();
        try (var producer = producer("bob")) {
            for (var topic : List.of("slow", "ordered", "thrown")) {
                assertEquals(0, write(producer, topic));
            }
        }
    }

    @AfterAll
    static void stop() {
        admin.close();
        nodes.close();
        assertFalse(Files.exists(moods.resolve("blocked-" + PlainUsers.ADMIN)), "A node has waited for the plugin");
        assertTrue(Files.exists(moods.resolve("closed")));
    }

    @Test
    void aUserForWhomItHangsDelaysNeitherOthersNorReplicationAndTransactions() throws Exception {
        var block = Files.createFile(moods.resolve("block-ann"));
        var waiting = new ArrayList<RawClient>();
        var ofBob = as("bob");
        ofBob.putAll(Map.of(
                "transactional.id",
                "t",
                "group.id",
                "g",
                "group.protocol",
                "consumer",
                "isolation.level",
                "read_committed",
                "auto.offset.reset",
                "earliest"));
        try (var producer = new KafkaProducer<>(ofBob, new StringSerializer(), new StringSerializer());
                var consumer = new KafkaConsumer<>(ofBob, new StringDeserializer(), new StringDeserializer())) {
            for (int i = 0; i < 40; i++) {
                waiting.add(PlainUsers.logIn("ann", plan.brokerPort(1)));
                waiting.get(i).send(new MetadataRequest().topics(null), VERSION);
            }
            awaitFile(moods.resolve("blocked-ann"));
            producer.initTransactions();
            consumer.subscribe(new SubscriptionPattern("repl.*"));
            // The second record comes through a fetch session.
            for (int i = 0; i < 2; i++) {
                producer.beginTransaction();
                write(producer, "replicated");
                producer.commitTransaction();
                await().atMost(PATIENCE)
                        .pollInSameThread()
                        .until(() -> consumer.poll(PATIENCE).count() == 1);
            }
        } finally {
            Files.delete(block);
            for (var client : waiting) {
                client.close();
            }
        }
    }

    /** A follower whose log does not fit its leader's asks this, on the connection that transactions use too. */
    @Test
    void aNodeListsOffsetsWithoutIt() throws Exception {
        var topic = new ListOffsetsRequest.ListOffsetsTopic()
                .name("thrown")
                .partitions(List.of(new ListOffsetsRequest.ListOffsetsPartition().timestamp(-2)));
        try (var node = PlainUsers.logIn(PlainUsers.ADMIN, plan.brokerPort(1))) {
            var response = node.call(
                    new ListOffsetsRequest().replicaId(2).topics(List.of(topic)), VERSION, ListOffsetsResponse.class);
            assertEquals(0, response.topics().get(0).partitions().get(0).offset());
        }
    }

    @Test
    void laterAppendsDoNotOvertakeOneThatWaits() throws Exception {
        var block = Files.createFile(moods.resolve("block-slow"));
        try (var client = PlainUsers.logIn("ann", plan.brokerPort(1));
                var other = producer("ann")) {
            var ids = new ArrayList<>(List.of(client.send(produce("ordered", "slow"), VERSION)));
            for (int i = 0; i < 300; i++) {
                ids.add(client.send(produce("ordered"), VERSION));
            }
            awaitFile(moods.resolve("blocked-slow"));
            long offset = write(other, "ordered");
            Files.delete(block);
            assertEquals(1, offset);
            for (int id : ids) {
                assertEquals(
                        ++offset,
                        client.receive(ApiKey.PRODUCE, VERSION, id, ProduceResponse.class)
                                .responses()
                                .get(0)
                                .partitionResponses()
                                .get(0)
                                .baseOffset());
            }
        }
    }

    @Test
    void aFailureAllowsNothingAndShortensNoList() throws Exception {
        long offset = 0;
        for (var mood : List.of("throw-ann", "omit-ann")) {
            try (var producer = producer("ann");
                    var client = PlainUsers.logIn("ann", plan.brokerPort(1))) {
                assertEquals(++offset, write(producer, "thrown"));
                var file = Files.createFile(moods.resolve(mood));
                assertInstanceOf(
                        UnknownServerException.class,
                        assertThrows(ExecutionException.class, () -> write(producer, "thrown"))
                                .getCause());
                client.send(new MetadataRequest().topics(null), VERSION);
                assertTrue(client.isClosedByBroker());
                Files.delete(file);
                assertEquals(++offset, write(producer, "thrown"));
            }
        }
    }

    @Test
    void aRevokedPermissionEndsWithTheNextRequestEvenIfThePluginMissedTheChange() throws Exception {
        var denial = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "revoked", PatternType.LITERAL),
                new AccessControlEntry("User:ann", "*", AclOperation.WRITE, AclPermissionType.DENY));
        var file = Files.createFile(moods.resolve("throw-addAcl"));
        try (var producer = producer("ann")) {
            assertEquals(0, write(producer, "revoked"));
            admin.createAcls(List.of(denial)).all().get();
            assertThrows(ExecutionException.class, () -> write(producer, "revoked"));
            assertInstanceOf(
                    TopicAuthorizationException.class,
                    assertThrows(ExecutionException.class, () -> write(producer, "revoked"))
                            .getCause());
        } finally {
            Files.delete(file);
        }
        assertEquals(
                List.of(denial),
                List.copyOf(admin.deleteAcls(List.of(denial.toFilter())).all().get()));
        try (var producer = producer("ann")) {
            assertEquals(1, write(producer, "revoked"));
        }
    }

    @Test
    void withoutAnAnswerInTimeTheConnectionClosesAndNothingIsAppended(@TempDir Path home) throws Exception {
        var settings = MoodySettings.of(home);
        settings.put("request.timeout.ms", "500");
        try (var broker = TestBroker.start(home.resolve("data"), settings);
                var client = new RawClient(broker.port());
                var producer =
                        new KafkaProducer<>(broker.clientSettings(), new StringSerializer(), new StringSerializer())) {
            assertEquals(0, write(producer, "ordered"));
            var block = Files.createFile(home.resolve("block-slow"));
            client.send(produce("ordered", "slow"), VERSION);
            client.send(produce("ordered"), VERSION);
            assertTrue(client.isClosedByBroker());
            Files.delete(block);
            assertEquals(1, write(producer, "ordered"));
        }
    }

    @Test
    void aPluginThatDoesNotGetReadyStopsTheStart(@TempDir Path home) throws Exception {
        Files.createFile(home.resolve("throw-start"));
        var message = assertThrows(
                        ConfigException.class, () -> TestBroker.start(home.resolve("data"), MoodySettings.of(home)))
                .getMessage();
        assertTrue(message.contains("MoodyAuthorizer has not started") && message.contains("bad mood"), message);
        assertTrue(Files.exists(home.resolve("closed")));
    }

    private static void awaitFile(Path file) {
        await().atMost(PATIENCE).until(() -> Files.exists(file));
    }

    private static Map<String, Object> as(String user) {
        return new HashMap<>(Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + plan.brokerPort(1),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required username=" + user + " password="
                        + PlainUsers.SECRET + ";"));
    }

    private static KafkaProducer<String, String> producer(String user) {
        return new KafkaProducer<>(as(user), new StringSerializer(), new StringSerializer());
    }

    private static long write(KafkaProducer<String, String> producer, String topic) throws Exception {
        return producer.send(new ProducerRecord<>(topic, "value")).get().offset();
    }

    static ProduceRequest produce(String... topics) {
        var request = new ProduceRequest().acks((short) 1).timeoutMs(60_000);
        for (var topic : topics) {
            var records = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]));
            request.topicData()
                    .add(new ProduceRequest.TopicProduceData()
                            .name(topic)
                            .partitionData(List.of(new ProduceRequest.PartitionProduceData()
                                    .records(RecordBytes.of(records.buffer())))));
        }
        return request;
    }
}
