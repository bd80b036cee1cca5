package io.barnabas.broker;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleBinaryOperator;
import java.util.stream.DoubleStream;

import io.barnabas.broker.testing.AdminPages;
import io.barnabas.broker.testing.TestCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Checks that the metrics of three nodes add up to the totals of the cluster. */
@Tag("slow")
class ClusterMetricsIT {
    private static final int NODES = 3;
    private static final String RAFT = "kafka_server_raft_metrics_";
    private static final String LAG = "kafka_controller_kafkacontroller_lastappliedrecordlagms";

    @TempDir
    Path home;

    private AdminPages pages;

    @Test
    void togetherTheNodesReportTheWholeCluster() throws Exception {
        var settings = Map.of(
                "admin.listeners",
                AdminPages.ANY_PORT,
                "offsets.topic.replication.factor",
                "3",
                "metadata.log.max.record.bytes.between.snapshots",
                "4096");
        try (var opened = new AdminPages();
                var cluster = TestCluster.startWithTwoDisks(home, settings)) {
            pages = opened;
            Map<String, Object> client = Map.of("bootstrap.servers", cluster.bootstrapServers());
            try (var admin = Admin.create(client)) {
                // Each partition has one replica, on a different node.
                var alone = new NewTopic("alone", Map.of(0, List.of(1), 1, List.of(2), 2, List.of(3)));
                admin.createTopics(List.of(alone, new NewTopic("everywhere", 3, (short) 3)))
                        .all()
                        .get(60, TimeUnit.SECONDS);
                cluster.awaitTopics("alone", "everywhere");
                try (var producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
                    for (int i = 0; i < 30; i++) {
                        producer.send(new ProducerRecord<>("alone", i % 3, null, "v"))
                                .get();
                    }
                }
                admin.alterConsumerGroupOffsets(
                                "g",
                                Map.of(
                                        new TopicPartition("alone", 0), new OffsetAndMetadata(10),
                                        new TopicPartition("alone", 1), new OffsetAndMetadata(9),
                                        new TopicPartition("alone", 2), new OffsetAndMetadata(7)))
                        .all()
                        .get(60, TimeUnit.SECONDS);
            }
            awaitTotal(1 + 3, "kafka_consumergroup_lag{consumergroup=\"g\",topic=\"alone\"", Double::sum);
            awaitTotal(1 + 3, "kafka_consumergroup_lag_sum{consumergroup=\"g\",topic=\"alone\"", Double::sum);
            awaitTotal(10 + 9 + 7, "kafka_consumergroup_current_offset_sum{", Double::sum);
            awaitTotal(0, "kafka_consumergroup_members{consumergroup=\"g\"", Double::sum);
            awaitTotal(1 + 2 + 3, "kafka_topic_partition_leader{topic=\"alone\"", Double::sum);
            awaitTotal(NODES, "kafka_brokers ", Double::sum);
            awaitTotal(NODES, "kafka_broker_info{", Double::sum);
            awaitTotal(3, "kafka_topic_partitions{topic=\"everywhere\"", Double::sum);
            awaitTotal(9, "kafka_cluster_partition_insyncreplicascount{topic=\"everywhere\"", Double::sum);
            awaitTotal(1, "kafka_controller_kafkacontroller_activecontrollercount ", Double::sum);
            awaitTotal(0, "kafka_controller_kafkacontroller_offlinepartitionscount ", Math::max);
            awaitTotal(3, "kafka_controller_kafkacontroller_activebrokercount ", Math::max);
            awaitTotal(NODES, "barnabas_build_info{", Double::sum);
            assertMeasuredFigures(client);
            assertFiguresOfMoves(client);
            assertFiguresOfElections(cluster);
        }
    }

    private void assertMeasuredFigures(Map<String, Object> client) throws Exception {
        var remoteTime = "kafka_network_requestmetrics_remotetimems_sum{request=\"Produce\"";
        // So far, no record had a follower to wait for.
        awaitTotal(0, remoteTime, Double::sum);
        try (var producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("everywhere", "v")).get();
        }
        awaitPositive(
                pages.urls(NODES),
                remoteTime,
                "kafka_network_requestmetrics_localtimems_sum{request=\"Produce\"",
                "kafka_network_requestmetrics_responsesendtimems_sum{request=\"FetchFollower\"",
                "kafka_server_delayedoperationpurgatory_purgatorysize{delayedOperation=\"Fetch\"",
                "kafka_server_fetchsessioncache_numincrementalfetchsessions",
                "kafka_server_replicafetchermanager_minfetchrate",
                "kafka_server_fetcherstats_requests_total{",
                "kafka_server_fetcherstats_bytes_total{",
                "kafka_server_delayedfetchmetrics_expires_total{fetcherType=\"follower\"",
                "kafka_server_snapshotemitter_latestsnapshotgeneratedbytes",
                "kafka_server_snapshotemitter_latestsnapshotgeneratedagems",
                "kafka_network_socketserver_memorypoolavailable",
                "kafka_controller_kafkacontroller_timesincelastheartbeatreceivedms{",
                "kafka_server_socket_server_metrics_connection_creation_rate",
                "kafka_server_socket_server_metrics_connection_close_rate",
                "kafka_server_raft_channel_metrics_request_total",
                "kafka_server_raft_channel_metrics_response_total",
                "kafka_server_raft_channel_metrics_incoming_byte_total",
                "kafka_server_raft_channel_metrics_outgoing_byte_total",
                "kafka_controller_controllereventmanager_eventqueuetimems_sum",
                "kafka_controller_controllereventmanager_eventqueueprocessingtimems_sum");
        awaitTotal(0, LAG, Double::sum);
    }

    private void assertFiguresOfMoves(Map<String, Object> client) throws Exception {
        var reassigned = "kafka_server_brokertopicmetrics_reassignmentbytes";
        var lag = "kafka_server_replicaalterlogdirsmanager_maxlag";
        awaitTotal(0, reassigned, Double::sum);
        awaitTotal(0, lag, Double::sum);
        try (var admin = Admin.create(client)) {
            var topic = new ConfigResource(ConfigResource.Type.TOPIC, "alone");
            admin.incrementalAlterConfigs(Map.of(
                            topic,
                            List.of(
                                    set("leader.replication.throttled.replicas", "*"),
                                    set("follower.replication.throttled.replicas", "*")),
                            new ConfigResource(ConfigResource.Type.BROKER, "1"),
                            List.of(set("replica.alter.log.dirs.io.max.bytes.per.second", "1"))))
                    .all()
                    .get(60, TimeUnit.SECONDS);
            admin.alterPartitionReassignments(Map.of(
                            new TopicPartition("alone", 0), Optional.of(new NewPartitionReassignment(List.of(1, 2)))))
                    .all()
                    .get(60, TimeUnit.SECONDS);
            awaitPositive(
                    pages.urls(NODES),
                    reassigned + "in_total",
                    reassigned + "out_total",
                    "kafka_server_leaderreplication_byte_rate",
                    "kafka_server_followerreplication_byte_rate");

            var other =
                    admin
                            .describeLogDirs(List.of(1))
                            .allDescriptions()
                            .get(60, TimeUnit.SECONDS)
                            .get(1)
                            .entrySet()
                            .stream()
                            .filter(directory ->
                                    !directory.getValue().replicaInfos().containsKey(new TopicPartition("alone", 0)))
                            .findFirst()
                            .orElseThrow();
            admin.alterReplicaLogDirs(Map.of(new TopicPartitionReplica("alone", 0, 1), other.getKey()))
                    .all()
                    .get(60, TimeUnit.SECONDS);
            awaitPositive(pages.urls(NODES), lag);
        }
    }

    private static AlterConfigOp set(String key, String value) {
        return new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
    }

    private void assertFiguresOfElections(TestCluster cluster) throws Exception {
        var running = new ArrayList<>(pages.urls(NODES));
        stopActiveController(cluster, running);
        awaitPositive(
                running,
                RAFT + "election_latency_max",
                RAFT + "election_latency_avg",
                RAFT + "current_vote",
                "kafka_controller_kafkacontroller_newactivecontrollerscount");
        try (var admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
            admin.deleteTopics(List.of("alone")).all().get(60, TimeUnit.SECONDS);
        }
        awaitPositive(running, RAFT + "append_records_rate", RAFT + "fetch_records_rate", RAFT + "commit_latency_avg");
        stopActiveController(cluster, running);
        awaitPositive(running, LAG);
    }

    private void stopActiveController(TestCluster cluster, List<String> running) {
        Awaitility.await().atMost(Duration.ofSeconds(120)).pollInSameThread().until(() -> {
            for (var url : running) {
                var page = pages.get(url, "/metrics").body();
                if (values(page, "kafka_controller_kafkacontroller_activecontrollercount ")
                                .sum()
                        == 1) {
                    cluster.stop((int) values(page, RAFT + "current_leader ").sum());
                    return running.remove(url);
                }
            }
            return false;
        });
    }

    /** Waits until each series has been above 0 on one of these nodes. */
    private void awaitPositive(List<String> urls, String... series) {
        var missing = new ArrayList<>(List.of(series));
        Awaitility.await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
            for (var url : urls) {
                var page = pages.get(url, "/metrics").body();
                missing.removeIf(one -> values(page, one).anyMatch(value -> value > 0));
            }
            assertEquals(List.of(), missing);
        });
    }

    private static DoubleStream values(String page, String series) {
        return page.lines()
                .filter(line -> line.startsWith(series))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))));
    }

    /**
     * Waits until the series whose names begin with this text have this total. Brokers receive new metadata with a
     * delay.
     */
    private void awaitTotal(double expected, String series, DoubleBinaryOperator how) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (true) {
            var lines = pages.ofEach(NODES, "/metrics").stream()
                    .flatMap(String::lines)
                    .filter(line -> line.startsWith(series))
                    .toList();
            var total = lines.stream()
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                    .reduce(how);
            if (total.isPresent() && total.getAsDouble() == expected) {
                return;
            }
            assertTrue(System.nanoTime() < deadline, () -> series + " should be " + expected + " in total: " + lines);
            TimeUnit.MILLISECONDS.sleep(50);
        }
    }
}
