package io.barnabas.broker.admin;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;

import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.telemetry.CheckResult;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.broker.testing.HandRunPartitions;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.metadata.PartitionChangeRecord;
import io.barnabas.protocol.metadata.PartitionRecord;
import io.barnabas.protocol.metadata.TopicRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertTrue;

class AdminEndpointsTest {
    private static final CheckResult FINE = CheckResult.pass("fine");
    private static final Uuid TOPIC = new Uuid(1, 2);

    @TempDir
    private Path logDir;

    private MetadataImage image =
            MetadataImage.EMPTY.apply(new TopicRecord().topicId(TOPIC).name("t"));

    private void partition(int number, int leader, List<Integer> replicas, List<Integer> isr, List<Integer> adding) {
        image = image.apply(new PartitionRecord()
                .topicId(TOPIC)
                .partitionId(number)
                .replicas(replicas)
                .isr(isr)
                .addingReplicas(adding)
                .leader(leader));
    }

    @Test
    void underReplicatedPartitionsAreCounted() throws Exception {
        partition(0, 1, List.of(1, 2, 3), List.of(1, 2, 3), List.of());
        partition(1, 1, List.of(1, 2, 3), List.of(1, 3), List.of());
        partition(2, 2, List.of(1, 2, 3), List.of(2), List.of());
        // Node 3 gets a new replica, which is not in sync yet.
        partition(3, 1, List.of(1, 2, 3), List.of(1, 2), List.of(3));
        partition(4, 1, List.of(1, 2, 3), List.of(1), List.of(3));
        var cluster = Cluster.withoutReplicas(1, "cluster");
        cluster.apply(MetadataChange.between(MetadataImage.EMPTY, image.at(1)));
        var telemetry = new Telemetry();
        try (var replicas = new HandRunPartitions(logDir)) {
            ReplicationMetrics.register(telemetry, replicas.partitions(), cluster, () -> 0);
            var page = page(telemetry);
            assertTrue(page.contains("\nkafka_server_replicamanager_underreplicatedpartitions 2.0\n"), page);
        }
    }

    @Test
    void electionsAreCounted() throws Exception {
        partition(0, 1, List.of(1, 2, 3), List.of(1, 2, 3), List.of());
        partition(1, 1, List.of(1, 2, 3), List.of(1, 2, 3), List.of());
        var before = image.at(1);
        var elected = change(0).leader(2);
        var unclean = change(1).leader(3).leaderRecoveryState((byte) 1);
        var telemetry = new Telemetry();
        var metrics = new ElectionMetrics(telemetry);

        metrics.apply(MetadataChange.between(MetadataImage.EMPTY, before));
        metrics.apply(MetadataChange.of(before, List.of(elected, unclean), 2));

        var page = page(telemetry);
        assertTrue(page.contains("\nbarnabas_leader_elections_total 2.0\n"), page);
        assertTrue(page.contains("\nkafka_controller_controllerstats_uncleanleaderelections_total 1.0\n"), page);
    }

    private static PartitionChangeRecord change(int partition) {
        return new PartitionChangeRecord().topicId(TOPIC).partitionId(partition);
    }

    private static String page(Telemetry telemetry) throws Exception {
        try (var endpoint = AdminEndpoint.open("127.0.0.1", 0, telemetry, () -> FINE, () -> FINE, noPages -> {})) {
            var uri = URI.create("http://127.0.0.1:" + endpoint.port() + "/metrics");
            return HttpClient.newHttpClient()
                    .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }
}
