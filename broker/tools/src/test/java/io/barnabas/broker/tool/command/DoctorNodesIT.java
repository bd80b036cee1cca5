package io.barnabas.broker.tool.command;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.barnabas.broker.client.doctor.FindingKind;
import io.barnabas.broker.testing.ClusterPlan;
import io.barnabas.broker.testing.TestCluster;
import io.barnabas.harness.FreePorts;
import io.barnabas.protocol.message.ApiVersionsResponse;
import io.barnabas.protocol.message.DescribeClusterResponse;
import io.barnabas.protocol.message.DescribeLogDirsResponse;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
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
    private final Path dir;
    private final ClusterPlan plan;
    private final TestCluster nodes;
    private final DoctorTrial doctor;

    DoctorNodesIT(@TempDir Path dir) throws IOException {
        this.dir = dir;
        // By default, only node 1 is a controller, so the others can stop in any order.
        plan = new ClusterPlan(dir).combined(1).brokers(2, 3).changingBrokerPorts();
        nodes = new TestCluster(plan);
        doctor = new DoctorTrial(() -> nodes.running().get(1).bootstrapServers());
    }

    @AfterEach
    void stopNodes() {
        nodes.close();
    }

    @Test
    void theLastResortsBringPartitionsBackWithoutTheirNode() throws Exception {
        nodes.start(1);
        nodes.start(2);
        nodes.start(3);
        script("kafka-topics --create --topic=-strict --replica-assignment 1:2 --config min.insync.replicas=2");
        script("kafka-topics --create --topic loose --replica-assignment 3:2 --config min.insync.replicas=1");

        nodes.stop(2);
        var refused = doctor.awaitFinding(FindingKind.PARTITION_READ_ONLY, "-strict-0", "min.insync.replicas is 2");
        doctor.awaitFinding(FindingKind.PARTITION_UNDER_REPLICATED, "loose-0", "Start node 2");
        var file = Files.writeString(
                dir.resolve("client"), "bootstrap.servers=" + nodes.node(1).bootstrapServers());
        var implied = DoctorTrial.run(List.of("doctor", "--command-config", file.toString()));
        assertTrue(implied.out().contains(" --server " + nodes.node(1).bootstrapServers()), implied::toString);
        doctor.apply(refused);
        doctor.awaitGone(FindingKind.PARTITION_READ_ONLY);

        nodes.stop(3);
        nodes.start(2);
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
        nodes.start(1);
        try (var silent = new ServerSocket(0, 50, InetAddress.getAllByName("127.0.0.1")[0])) {
            nodes.start(2, Map.of("advertised.listeners", "PLAINTEXT://127.0.0.1:" + silent.getLocalPort()));
            doctor.awaitFinding(FindingKind.ADDRESS_UNREACHABLE, "Node 2 runs", "did not answer in time");
            nodes.stop(2);
        }
        nodes.start(
                2,
                Map.of(
                        "advertised.listeners",
                        "PLAINTEXT://localhost:" + nodes.node(1).port()));
        doctor.awaitFinding(FindingKind.ADDRESS_UNREACHABLE, "Node 2 runs", "another broker of this cluster");
        nodes.stop(2);
        nodes.start(2);
        doctor.awaitQuiet();
    }

    @Test
    void aBrokerWhoseHeartbeatsAreLateIsFenced() throws Exception {
        nodes.start(1);
        nodes.start(2, Map.of("broker.heartbeat.interval.ms", "15000", "broker.session.timeout.ms", "60000"));
        // A broker that sees itself fenced sends a heartbeat at once, so each time lasts only a moment.
        var seen = doctor.awaitFinding(FindingKind.NODE_FLAPPING, "Node 2 runs", "interval.ms is 15000");
        var interval = seen.text().replaceFirst("(?s).*Set broker.heartbeat.interval.ms=(\\d+) .*", "$1");
        nodes.stop(2);
        nodes.start(2, Map.of("broker.heartbeat.interval.ms", interval));
        doctor.awaitQuiet();

        try (var fenced =
                new EditedResponses(nodes.node(1).port(), DescribeClusterResponse.class, cluster -> cluster.brokers()
                        .forEach(broker -> broker.isFenced(broker.brokerId() == 2)))) {
            doctor.on(fenced).awaitFinding(FindingKind.NODE_FENCED, "Node 2 runs", "cluster status --wait");
        }
    }

    @Test
    void aFrozenBrokerIsNotToldToStartAndBlocksTheBalance() throws Exception {
        nodes.start(
                1,
                Map.of(
                        "auto.balance.enable",
                        "true",
                        "auto.balance.max.absent.brokers",
                        "0",
                        "auto.balance.interval.ms",
                        "100"));
        var listeners = Map.of("listeners", "PLAINTEXT://127.0.0.1:" + plan.brokerPort(2));
        nodes.start(2, listeners);
        script("kafka-topics --create --topic t --replica-assignment 1:2");
        nodes.stop(2);
        doctor.awaitFinding(FindingKind.BALANCE_BLOCKED, "Start the brokers that are down");
        // The kernel accepts the connections of a process that does not run.
        var frozen = new ServerSocket(plan.brokerPort(2), 50, InetAddress.getAllByName("127.0.0.1")[0]);
        try (frozen) {
            var report = doctor.awaitReport(answer -> answer.out().contains("Node 2 accepts connections, but"));
            assertTrue(report.out().contains("kill -CONT") && !report.out().contains("Start node 2"), report::toString);
        }
        nodes.start(2, listeners);
        doctor.awaitQuiet();
    }

    @Test
    void aVoterWithoutABrokerIsMissed() throws Exception {
        plan.controllers(2, 3);
        nodes.start(1, 2);

        doctor.awaitFinding(
                FindingKind.VOTER_AWAY, "Controller 3 does not answer", "2 of its 3 voters", "Start node 3");
        nodes.start(3);
        doctor.awaitQuiet();
        nodes.stop(1);
    }

    @Test
    void separateControllersAreCheckedAndNamed() throws Exception {
        plan.brokers(1).controllers(2, 3, 4);
        nodes.start(2, 3);
        nodes.start(4);
        nodes.start(1);
        doctor.awaitQuiet();
        var server = nodes.node(1).bootstrapServers();
        var status = doctor.apply("cluster status --wait --server " + server).out();
        assertEquals(
                1,
                status.lines()
                        .filter(row -> row.contains("up, active controller"))
                        .count(),
                status);
        assertEquals(2, status.lines().filter(row -> row.contains("up, voter")).count(), status);
        doctor.apply("cluster status 3 --server " + server);

        nodes.stop(3);
        nodes.stop(4);
        doctor.awaitFinding(
                FindingKind.NO_CONTROLLER, "Controller 3 does not", "Controller 4 does not", "Start nodes 3, 4");
        nodes.start(3);
        nodes.start(4);
        doctor.awaitQuiet();
        nodes.stop(1);
    }

    @Test
    void aFailedDiskIsFoundUntilItIsRepaired() throws Exception {
        var disk = dir.resolve("disk");
        plan.disks("node-{id}", "disk");
        nodes.format(1);
        nodes.start(1);
        var away = Files.move(disk, dir.resolve("away"));
        Files.createFile(disk);
        script("kafka-topics --create --topic t --partitions 4");

        doctor.awaitFinding(FindingKind.LOG_DIR_FAILED, disk.toString(), "restart node 1");
        nodes.stop(1);
        Files.delete(disk);
        Files.move(away, disk);
        nodes.start(1);
        doctor.awaitQuiet();
    }

    @Test
    void statusAddsCriticalFindingsAndKeepsItsExitCode() throws Exception {
        nodes.start(1, Map.of("log.dir.min.free.bytes", Long.toString(1L << 60)));
        var summary = doctor.awaitFinding(FindingKind.DISK_FULL).text().replaceFirst("(?s).*?: (.*?)\n.*", "$1");

        var status = doctor.apply("cluster status --server " + nodes.node(1).bootstrapServers());
        assertTrue(status.out().contains(summary + "\n\"barnabas doctor --server "), status::toString);
    }

    @Test
    void aPartitionThatGetsMoreReplicasTakesWritesExceptOnKafka() throws Exception {
        var page = "http://127.0.0.1:" + FreePorts.take(1).get(0);
        nodes.start(1, Map.of("admin.listeners", page));
        nodes.start(2);
        script("kafka-topics --create --topic t --replica-assignment 1 --config min.insync.replicas=2");
        nodes.stop(2);
        var server = nodes.node(1).bootstrapServers();
        try (var admin = Admin.create(nodes.node(1).clientSettings())) {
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
                nodes.node(1).port(), ApiVersionsResponse.class, versions -> versions.supportedFeatures(List.of()))) {
            doctor.on(kafka).awaitFinding(FindingKind.PARTITION_READ_ONLY, "t-0");
        }
    }

    @Test
    void aFillingDiskGivesReplicasToANewBroker() throws Exception {
        nodes.start(1);
        script("kafka-topics --create --topic t --partitions 4");
        nodes.start(2);
        try (var roomForFour = new EditedResponses(nodes.node(1).port(), DescribeLogDirsResponse.class, response -> {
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

    private void script(String line) throws Exception {
        var answer = new Running(nodes.node(1).bootstrapServers(), "", line).answer();
        assertEquals(0, answer.code(), answer::toString);
    }
}
