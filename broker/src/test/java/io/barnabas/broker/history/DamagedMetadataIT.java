package io.barnabas.broker.history;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.barnabas.broker.controlplane.quorum.MetadataFolders;
import io.barnabas.broker.testing.ClusterPlan;
import io.barnabas.broker.testing.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.storage.testing.Wait.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** A whole node starts with damaged metadata, beside a partition that no other node has. */
@Tag("long")
@Timeout(300)
@Tag("suite-cluster")
class DamagedMetadataIT {
    @Test
    void theNodeCopiesTheMetadataAndKeepsItsPartitions(@TempDir Path home) throws Exception {
        try (var nodes = new TestCluster(new ClusterPlan(home).combined(1, 2, 3))) {
            nodes.withKafkaDefaults().onFatal(id -> {});
            var topics = new OnePartitionTopics(nodes);
            nodes.start(1, 2, 3);
            topics.create("orders", 1);
            topics.write(1, "orders", "kept");
            nodes.stop(1);
            var metadata = new MetadataFolders(nodes.directory(1)).ours();
            var segment = metadata.resolve("log/00000000000000000001.raft");
            var bytes = Files.readAllBytes(segment);
            bytes[bytes.length / 2] ^= 1;
            Files.write(segment, bytes);

            nodes.start(1);
            assertEquals(List.of("kept"), topics.read(1, "orders", 1));
            await("the node votes again", () -> Files.notExists(metadata.resolve("catching-up")));
            nodes.stop(2);
            topics.create("later", 1, 3);
        }
    }
}
