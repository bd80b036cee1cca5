package io.barnabas.broker.tool.command;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;

import io.barnabas.broker.client.doctor.FindingKind;
import io.barnabas.broker.format.DirectoryIdentity;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.harness.FreePorts;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.ApiVersionsResponse;
import io.barnabas.protocol.message.DescribeClusterResponse;
import io.barnabas.protocol.message.DescribeLogDirsResponse;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Causes trouble with nodes and partitions, sees the doctor's finding, follows its remedy, and sees it go. */
@Tag("long")
@Tag("suite-tools")
class DoctorNodesIT {
    private final String clusterId = Uuid.random().toString();
    private final Map<Integer, TestBroker> nodes = new TreeMap<>();
    private final DoctorTrial doctor = new DoctorTrial(() -> nodes.get(1).bootstrapServers());
    private String voters;
    private List<Integer> ports;

    @TempDir
    Path dir;

    @BeforeEach
    void choosePorts() throws IOException {
        ports = FreePorts.take(3);
        voters = "1@127.0.0.1:" + ports.get(0);
    }

    @AfterEach
    void stopNodes() {
        nodes.keySet().stream().sorted(Comparator.reverseOrder()).toList().forEach(this::stop);
    }

    @Test
    void theLastResortsBringPartitionsBackWithoutTheirNode() throws Exception {
        start(1, Map.of());
        start(2, Map.of());
        start(3, Map.of());
        script("kafka-topics --create --topic=-strict --replica-assignment 1:2 --config min.insync.replicas=2");
        script("kafka-topics --create --topic loose --replica-assignment 3:2 --config min.insync.replicas=1");

        stop(2);
        var refused = doctor.awaitFinding(FindingKind.PARTITION_READ_ONLY, "-strict-0", "min.insync.replicas is 2");
        doctor.awaitFinding(FindingKind.PARTITION_UNDER_REPLICATED, "loose-0", "Start node 2");
        var file = Files.writeString(
                dir.resolve("client"), "bootstrap.servers=" + nodes.get(1).bootstrapServers());
        var implied = DoctorTrial.run(List.of("doctor", "--command-config", file.toString()));
        assertTrue(implied.out().contains(" --server " + nodes.get(1).bootstrapServers()), implied::toString);
        doctor.apply(refused);
        doctor.awaitGone(FindingKind.PARTITION_READ_ONLY);

        stop(3);
        start(2, Map.of());
        doctor.apply(
                doctor.awaitFinding(FindingKind.PARTITION_OFFLINE, "loose-0 has no leader", "--without 3"), "--yes");
        doctor.awaitGone(FindingKind.PARTITION_OFFLINE);
        var election = doctor.awaitFinding(FindingKind.UNCLEAN_ELECTION, "Node 2 became the leader of loose-0");

        doctor.apply(doctor.awaitFinding(FindingKind.NODE_DOWN, "cluster remove 3"), "--yes");
        doctor.awaitGone(FindingKind.NODE_DOWN);
        doctor.awaitGone(FindingKind.PARTITION_UNDER_REPLICATED);
        doctor.apply(election, "--accept", "single-replica");
    }

    @Test
    void anAddressThatHangsOrLeadsToAnotherBrokerIsNotADeadNode() throws Exception {
        start(1, Map.of());
        try (var silent = new ServerSocket(0, 50, InetAddress.getAllByName("127.0.0.1")[0])) {
            start(2, Map.of("advertised.listeners", "PLAINTEXT://127.0.0.1:" + silent.getLocalPort()));
            doctor.awaitFinding(FindingKind.ADDRESS_UNREACHABLE, "Node 2 runs", "did not answer in time");
            stop(2);
        }
        start(
                2,
                Map.of(
                        "advertised.listeners",
                        "PLAINTEXT://localhost:" + nodes.get(1).port()));
        doctor.awaitFinding(FindingKind.ADDRESS_UNREACHABLE, "Node 2 runs", "another broker of this cluster");
        stop(2);
        start(2, Map.of());
        doctor.awaitQuiet();
    }

    @Test
    void aBrokerWhoseHeartbeatsAreLateIsFenced() throws Exception {
        start(1, Map.of());
        start(2, Map.of("broker.heartbeat.interval.ms", "15000", "broker.session.timeout.ms", "60000"));
        // A broker that sees itself fenced sends a heartbeat at once, so each time lasts only a moment.
        var seen = doctor.awaitFinding(FindingKind.NODE_FLAPPING, "Node 2 runs", "interval.ms is 15000");
        var interval = seen.text().replaceFirst("(?s).*Set broker.heartbeat.interval.ms=(\\d+) .*", "$1");
        stop(2);
        start(2, Map.of("broker.heartbeat.interval.ms", interval));
        doctor.awaitQuiet();

        try (var fenced =
                new EditedResponses(nodes.get(1).port(), DescribeClusterResponse.class, cluster -> cluster.brokers()
                        .forEach(broker -> broker.isFenced(broker.brokerId() == 2)))) {
            doctor.on(fenced).awaitFinding(FindingKind.NODE_FENCED, "Node 2 runs", "cluster status --wait");
        }
    }

    @Test
    void aFrozenBrokerIsNotToldToStartAndBlocksTheBalance() throws Exception {
        start(
                1,
                Map.of(
                        "auto.balance.enable",
                        "true",
                        "auto.balance.max.absent.brokers",
                        "0",
                        "auto.balance.interval.ms",
                        "100"));
        var listeners = Map.of("listeners", "PLAINTEXT://127.0.0.1:" + ports.get(1));
        start(2, listeners);
        script("kafka-topics --create --topic t --replica-assignment 1:2");
        stop(2);
        doctor.awaitFinding(FindingKind.BALANCE_BLOCKED, "Start the brokers that are down");
        // The kernel accepts the connections of a process that does not run.
        var frozen = new ServerSocket(ports.get(1), 50, InetAddress.getAllByName("127.0.0.1")[0]);
        try (frozen) {
            var report = doctor.awaitReport(answer -> answer.out().contains("Node 2 accepts connections, but"));
            assertTrue(report.out().contains("kill -CONT") && !report.out().contains("Start node 2"), report::toString);
        }
        start(2, listeners);
        doctor.awaitQuiet();
    }

    @Test
    void aVoterWithoutABrokerIsMissed() throws Exception {
        voters += ",2@127.0.0.1:" + ports.get(1) + ",3@127.0.0.1:" + ports.get(2);
        // Neither of the first two is ready without the other.
        var second = new FutureTask<>(() -> node(2, controller(2)));
        new Thread(second, "start-2").start();
        start(1, Map.of());
        nodes.put(2, second.get());

        doctor.awaitFinding(
                FindingKind.VOTER_AWAY, "Controller 3 does not answer", "2 of its 3 voters", "Start node 3");
        start(3, controller(3));
        doctor.awaitQuiet();
        stop(1);
    }

    @Test
    void separateControllersAreCheckedAndNamed() throws Exception {
        voters = "2@127.0.0.1:" + ports.get(1) + ",3@127.0.0.1:" + ports.get(2) + ",4@127.0.0.1:" + ports.get(0);
        var second = new FutureTask<>(() -> node(2, controller(2)));
        new Thread(second, "start-2").start();
        start(3, controller(3));
        nodes.put(2, second.get());
        start(4, controller(1));
        start(1, Map.of("process.roles", "broker", "listeners", "PLAINTEXT://127.0.0.1:0"));
        doctor.awaitQuiet();
        var server = nodes.get(1).bootstrapServers();
        var status = doctor.apply("cluster status --wait --server " + server).out();
        assertEquals(
                1,
                status.lines()
                        .filter(row -> row.contains("up, active controller"))
                        .count(),
                status);
        assertEquals(2, status.lines().filter(row -> row.contains("up, voter")).count(), status);
        doctor.apply("cluster status 3 --server " + server);

        stop(3);
        stop(4);
        doctor.awaitFinding(
                FindingKind.NO_CONTROLLER, "Controller 3 does not", "Controller 4 does not", "Start nodes 3, 4");
        start(3, controller(3));
        start(4, controller(1));
        doctor.awaitQuiet();
        stop(1);
    }

    @Test
    void aFailedDiskIsFoundUntilItIsRepaired() throws Exception {
        var disk = dir.resolve("disk");
        DirectoryIdentity.format(disk, clusterId, 1, Uuid.random());
        var settings = Map.of("log.dirs", dir.resolve("node-1") + "," + disk);
        start(1, settings);
        var away = Files.move(disk, dir.resolve("away"));
        Files.createFile(disk);
        script("kafka-topics --create --topic t --partitions 4");

        doctor.awaitFinding(FindingKind.LOG_DIR_FAILED, disk.toString(), "restart node 1");
        stop(1);
        Files.delete(disk);
        Files.move(away, disk);
        start(1, settings);
        doctor.awaitQuiet();
    }

    @Test
    void statusAddsCriticalFindingsAndKeepsItsExitCode() throws Exception {
        start(1, Map.of("log.dir.min.free.bytes", Long.toString(1L << 60)));
        var summary = doctor.awaitFinding(FindingKind.DISK_FULL).text().replaceFirst("(?s).*?: (.*?)\n.*", "$1");

        var status = doctor.apply("cluster status --server " + nodes.get(1).bootstrapServers());
        assertTrue(status.out().contains(summary + "\n\"barnabas doctor --server "), status::toString);
    }

    @Test
    void aPartitionThatGetsMoreReplicasTakesWritesExceptOnKafka() throws Exception {
        var page = "http://127.0.0.1:" + ports.get(1);
        start(1, Map.of("admin.listeners", page));
        start(2, Map.of());
        script("kafka-topics --create --topic t --replica-assignment 1 --config min.insync.replicas=2");
        stop(2);
        var server = nodes.get(1).bootstrapServers();
        try (var admin = Admin.create(nodes.get(1).clientSettings())) {
            admin.alterPartitionReassignments(Map.of(
                            new TopicPartition("t", 0), Optional.of(new NewPartitionReassignment(List.of(1, 2)))))
                    .all()
                    .get();
        }
        var report = doctor.awaitReport(answer -> answer.out().contains("t-0 has 1 of 2"));
        assertEquals(0, new Running(server, "record\n", "produce t").answer().code());
        assertFalse(report.out().contains("cannot be written"), report::toString);
        var status = DoctorTrial.run(List.of("cluster", "status", "--server", server))
                .out();
        assertTrue(status.contains("t-0 is led by") && !status.contains("cannot be written"), status);
        try (var in = URI.create(page + "/api/topics").toURL().openStream()) {
            var topics = new String(in.readAllBytes(), UTF_8);
            assertTrue(topics.contains("\"unwritable\":0"), topics);
        }

        try (var kafka = new EditedResponses(
                nodes.get(1).port(), ApiVersionsResponse.class, versions -> versions.supportedFeatures(List.of()))) {
            doctor.on(kafka).awaitFinding(FindingKind.PARTITION_READ_ONLY, "t-0");
        }
    }

    @Test
    void aFillingDiskGivesReplicasToANewBroker() throws Exception {
        start(1, Map.of());
        script("kafka-topics --create --topic t --partitions 4");
        start(2, Map.of());
        try (var roomForFour = new EditedResponses(nodes.get(1).port(), DescribeLogDirsResponse.class, response -> {
            var disk = response.results().get(0);
            long replicas = disk.topics().stream()
                    .mapToLong(topic -> topic.partitions().size())
                    .sum();
            disk.totalBytes(4_000).usableBytes(4_000 - 1_000 * replicas);
        })) {
            doctor.apply(
                    doctor.on(roomForFour).awaitFinding(FindingKind.DISK_FILLING, "barnabas cluster balance"), "--yes");
            doctor.on(roomForFour).awaitGone(FindingKind.DISK_FILLING);
        }
    }

    private void script(String line) {
        var answer = new Running(nodes.get(1).bootstrapServers(), "", line).answer();
        assertEquals(0, answer.code(), answer::toString);
    }

    private Map<String, String> controller(int id) {
        return Map.of("process.roles", "controller", "listeners", "CONTROLLER://127.0.0.1:" + ports.get(id - 1));
    }

    private void start(int id, Map<String, String> overrides) throws Exception {
        nodes.put(id, node(id, overrides));
    }

    /** By default, only node 1 is a controller, so the others can stop in any order. */
    private TestBroker node(int id, Map<String, String> overrides) throws Exception {
        var data = dir.resolve("node-" + id);
        if (!Files.exists(data)) {
            DirectoryIdentity.format(data, clusterId, id, Uuid.random());
        }
        var settings = new HashMap<String, String>();
        settings.put("node.id", Integer.toString(id));
        settings.put("controller.quorum.voters", voters);
        settings.put("process.roles", id == 1 ? "broker,controller" : "broker");
        settings.put(
                "listeners", "PLAINTEXT://127.0.0.1:0" + (id == 1 ? ",CONTROLLER://127.0.0.1:" + ports.get(0) : ""));
        settings.putAll(overrides);
        return TestBroker.start(data, settings);
    }

    private void stop(int id) {
        nodes.remove(id).close();
    }
}
