package io.barnabas.broker.tool.command;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.IntStream;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.history.HistoryCheck;
import io.barnabas.broker.testing.ClusterPlan;
import io.barnabas.broker.testing.TestCluster;
import io.barnabas.broker.tier.TieredTopics;
import io.barnabas.broker.tool.command.Running.Answer;
import io.barnabas.broker.tool.restore.StrayReplica;
import io.barnabas.storage.checkpoint.MetadataPosition;
import io.barnabas.storage.file.RealDisk;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.storage.testing.Wait.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Nodes that are broker and controller lose their metadata, and get their topics back with the same offsets. */
@Tag("long")
@Tag("suite-tools")
class TopicRestoreIT {
    private static final String METADATA = "__cluster_metadata-1";

    private final Path home;
    private final ClusterPlan plan;
    private final TestCluster nodes;

    TopicRestoreIT(@TempDir Path home) throws Exception {
        this.home = home;
        plan = new ClusterPlan(home);
        nodes = new TestCluster(plan);
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private void startCluster(int size) throws Exception {
        plan.combined(IntStream.rangeClosed(1, size).toArray());
        plan.set("offsets.topic.num.partitions", "3");
        plan.set("offsets.topic.replication.factor", Integer.toString(size));
        plan.set("group.initial.rebalance.delay.ms", "0");
        nodes.startAll();
    }

    private void giveUpHistory() throws Exception {
        var eras = new TreeSet<String>();
        for (int id : plan.ids()) {
            eras.add(MetadataPosition.read(new RealDisk(), nodes.directory(id))
                    .orElseThrow()
                    .era());
        }
        plan.set(HistoryCheck.ABANDON, String.join(",", eras));
    }

    private Answer run(String input, String command) {
        return new Running("127.0.0.1:" + plan.brokerPort(1), input, command).answer();
    }

    private String succeeds(String input, String command) {
        var answer = run(input, command);
        assertEquals(0, answer.code(), answer::toString);
        return answer.out();
    }

    private void refuses(String command, String reason) {
        var answer = run("", command);
        assertEquals(1, answer.code(), answer::toString);
        assertTrue(answer.err().contains(reason), answer::toString);
    }

    private void awaitStrays(int count) throws Exception {
        await(
                count + " stray logs",
                () -> run("", "topic strays --json")
                                .out()
                                .lines()
                                .filter(line -> line.contains("-stray"))
                                .count()
                        == count);
    }

    /** Reads and commits with Kafka's client, which checks the leader epoch and the topic id of a committed offset. */
    private List<String> readAsGroup(int count) throws Exception {
        Map<String, Object> config = Map.of(
                "bootstrap.servers", "127.0.0.1:" + plan.brokerPort(1),
                "group.id", "billing",
                "group.protocol", "consumer",
                "auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("orders"));
            var read = new ArrayList<String>();
            await(count + " records", () -> {
                consumer.poll(Duration.ofMillis(50)).forEach(each -> read.add(each.value() + "@" + each.offset()));
                return read.size() >= count;
            });
            consumer.commitSync();
            return read.stream().sorted().toList();
        }
    }

    @Test
    void threeNodesWithoutABackupGetTheirTopicsAndGroupsBack() throws Exception {
        startCluster(3);
        succeeds("", "topic create orders --partitions 3 --replicas 3");
        succeeds("a\nb\n", "produce orders --partition 0");
        assertEquals(List.of("a@0", "b@1"), readAsGroup(2));
        // The last records have a later leader epoch, and are missing on this node.
        nodes.stop(3);
        succeeds("c\n", "produce orders --partition 0");
        succeeds("d\n", "produce orders --partition 1");
        nodes.stop(2);
        nodes.stop(1);
        for (int id : plan.ids()) {
            new RealDisk().deleteRecursively(nodes.directory(id).resolve(METADATA));
        }
        giveUpHistory();
        nodes.startAll();
        awaitStrays(2 * 3 * 3);
        try (var client = new Client(List.of(new HostPort("127.0.0.1", plan.brokerPort(1))), "test", 0, 10_000)) {
            assertTrue(StrayReplica.notice(client).orElseThrow().contains("18 stray logs"));
        }

        assertTrue(succeeds("", "topic restore --all").contains("Nothing was changed"));
        assertEquals("", succeeds("", "topic list --internal"));
        succeeds("", "topic restore --all --yes");
        assertEquals(List.of("c@2", "d@0"), readAsGroup(2));
        assertTrue(succeeds("", "topic restore --all --yes").contains("There is nothing to restore"));

        succeeds("", "topic replicate --all --replicas 3 --yes");
        nodes.stop(2);
        succeeds("e\n", "produce orders --partition 0");
        assertEquals(List.of("e@3"), readAsGroup(1));
        assertEquals("a\nb\nc\ne\n", succeeds("", "consume orders --partition 0"));
    }

    @Test
    void aSingleNodeStartsWithoutItsMetadataOnlyIfItIsTold() throws Exception {
        startCluster(1);
        succeeds("a\n", "produce orders");
        nodes.stop(1);
        new RealDisk().deleteRecursively(nodes.directory(1).resolve(METADATA));
        var refusal = assertThrows(Exception.class, nodes::startAll).getMessage();

        giveUpHistory();
        assertTrue(
                refusal.contains(HistoryCheck.ABANDON + "=" + plan.settings(1).get(HistoryCheck.ABANDON)), refusal);
        nodes.startAll();
        awaitStrays(1);
        succeeds("", "topic restore orders --yes");
        assertEquals("a\n", succeeds("", "consume orders"));
        assertTrue(succeeds("", "config show topic orders").matches("(?s).*retention.ms +-1.*"));
    }

    @Test
    void aTieredLogComesBackWithItsLocalPartAndSaysSo() throws Exception {
        plan.set(TieredTopics.brokerSettings(home.resolve("store")));
        startCluster(1);
        try (var topics = new TieredTopics("127.0.0.1:" + plan.brokerPort(1))) {
            topics.create("orders", TieredTopics.EAGER);
            succeeds("uploaded\n", "produce orders");
            topics.awaitOnlyRemote("orders");
            topics.set("orders", "local.retention.ms", "-2");
            succeeds("local\n", "produce orders");
        }
        nodes.stop(1);
        new RealDisk().deleteRecursively(nodes.directory(1).resolve(METADATA));
        giveUpHistory();
        nodes.startAll();
        awaitStrays(1);

        assertTrue(succeeds("", "topic restore orders --yes").contains("have only the local part"));
        assertEquals("local\n", succeeds("", "consume orders"));
    }

    @Test
    void aTransactionWithoutItsCoordinatorIsNamedAndCanBeAborted() throws Exception {
        plan.set("transaction.state.log.num.partitions", "1");
        plan.set("transaction.state.log.replication.factor", "1");
        plan.set("transaction.state.log.min.isr", "1");
        startCluster(1);
        succeeds("a\n", "produce orders");
        var servers = "127.0.0.1:" + plan.brokerPort(1);
        Map<String, Object> config =
                Map.of("bootstrap.servers", servers, "transactional.id", "till", "transaction.timeout.ms", 900_000);
        var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
        try {
            producer.initTransactions();
            producer.beginTransaction();
            assertEquals(
                    1,
                    producer.send(new ProducerRecord<>("orders", 0, null, "open"))
                            .get()
                            .offset());
            nodes.stop(1);
        } finally {
            producer.close(Duration.ZERO);
        }
        new RealDisk().deleteRecursively(nodes.directory(1).resolve(METADATA));
        giveUpHistory();
        nodes.startAll();
        awaitStrays(2);

        var out = succeeds("", "topic restore orders --yes");
        assertTrue(out.contains("orders-0 has an open transaction since offset 1"), out);
        var partition = new TopicPartition("orders", 0);
        try (var admin = Admin.create(Map.<String, Object>of("bootstrap.servers", servers))) {
            var open =
                    admin
                            .describeProducers(List.of(partition))
                            .partitionResult(partition)
                            .get()
                            .activeProducers()
                            .stream()
                            .filter(each -> each.currentTransactionStartOffset().isPresent())
                            .findFirst()
                            .orElseThrow();
            admin.abortTransaction(
                            new AbortTransactionSpec(partition, open.producerId(), (short) open.producerEpoch(), 0))
                    .all()
                    .get();
            var committed = new ListOffsetsOptions(IsolationLevel.READ_COMMITTED);
            await(
                    "the abort",
                    () -> admin.listOffsets(Map.of(partition, OffsetSpec.latest()), committed)
                                    .partitionResult(partition)
                                    .get()
                                    .offset()
                            == 3);
        }
    }

    @Test
    void whatABackupLacksComesBackAndEveryObstacleIsFoundFirst() throws Exception {
        startCluster(1);
        succeeds("", "topic create grown --partitions 1");
        nodes.stop(1);
        var backup = Files.createDirectory(home.resolve("backup"));
        try (var files = Files.walk(nodes.directory(1).resolve(METADATA))) {
            for (var file : files.toList()) {
                Files.copy(file, backup.resolve(nodes.directory(1).relativize(file)));
            }
        }
        nodes.startAll();
        succeeds("", "topic grow grown 2");
        succeeds("added\n", "produce grown --partition 1");
        succeeds("old\n", "produce taken");
        succeeds("", "topic create holed --partitions 2");
        succeeds("second\n", "produce holed --partition 1");
        nodes.stop(1);
        new RealDisk().deleteRecursively(nodes.directory(1).resolve("holed-0"));
        new RealDisk().deleteRecursively(nodes.directory(1).resolve(METADATA));
        Files.move(backup.resolve(METADATA), nodes.directory(1).resolve(METADATA));
        giveUpHistory();
        nodes.startAll();
        awaitStrays(3);
        succeeds("new\n", "produce taken");

        refuses("topic restore --all --yes", "There is another topic taken");
        refuses("topic restore --all --yes", "partitions [0] of holed");
        refuses("topic restore grown growm --yes", "Did you mean");
        refuses("topic restore deleted --yes", "barnabas restore --topics deleted");
        refuses("topic restore grown holed --as x", "are for one topic");
        refuses("topic restore holed --partitions 2 --config retention.ms=soon --yes", "retention.ms");
        awaitStrays(3);

        succeeds("", "topic restore grown --yes");
        succeeds("", "topic restore taken --as earlier --yes");
        succeeds("", "topic restore holed --partitions 2 --yes");
        nodes.stop(1);
        nodes.startAll();
        awaitStrays(0);
        assertEquals("added\n", succeeds("", "consume grown"));
        assertEquals("old\n", succeeds("", "consume earlier"));
        assertEquals("new\n", succeeds("", "consume taken"));
        assertEquals("second\n", succeeds("", "consume holed"));
    }
}
