package io.barnabas.broker.controlplane.publisher;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.controlplane.NodeConfig;
import io.barnabas.broker.partition.WriteMode;
import io.barnabas.broker.testing.HandRunPartitions;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.MirrorRecords;
import io.barnabas.metadata.image.MirroredTopic;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.metadata.PartitionRecord;
import io.barnabas.protocol.metadata.TopicRecord;
import io.barnabas.protocol.mirror.MirrorFence;
import io.barnabas.protocol.mirror.MirrorTopicState;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** A replica learns the state of its topic in the mirror together with its leadership. */
class WriteModesTest {
    private static final Uuid ID = new Uuid(3, 4);
    private static final int FIRST_EPOCH = 1_000_003;

    @ParameterizedTest
    @CsvSource({
        "COPYING,MIRRORED",
        "STOPPED,MIRRORED",
        "MOVED,WRITABLE",
        "DETACHED,WRITABLE",
        "CLOSED,CLOSED",
        "RETURNED,CLOSED"
    })
    void theStateOfTheTopicDecidesWhoMayWrite(MirrorTopicState state, WriteMode mode, @TempDir Path logDir) {
        var config = BrokerConfig.of(Map.of(
                "process.roles", "broker,controller",
                "node.id", "1",
                "controller.quorum.voters", "1@localhost:0",
                "controller.listener.names", "CONTROLLER",
                "listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0"));
        try (var world = new HandRunPartitions(logDir)) {
            new PartitionReconciler(1, Uuid.ZERO, world.partitions(), new NodeConfig(config), () -> null)
                    .apply(MetadataChange.between(MetadataImage.EMPTY, withCopy(state)));
            world.runAll();
            var leadership = world.partitions().find(new TopicPartition("t", 0)).leadership();
            assertEquals(mode, leadership.mode());
            assertEquals(FIRST_EPOCH, leadership.firstEpoch());
        }
    }

    private static MetadataImage withCopy(MirrorTopicState state) {
        var image = MetadataImage.EMPTY
                .apply(new TopicRecord().name("t").topicId(ID))
                .apply(new PartitionRecord()
                        .topicId(ID)
                        .partitionId(0)
                        .replicas(List.of(1))
                        .isr(List.of(1))
                        .directories(List.of(new Uuid(1, 500)))
                        .leader(1)
                        .leaderEpoch(FIRST_EPOCH));
        var records = new MirrorRecords(image.mirror());
        records.source("source:9092", "source", false, ".*", 0, 0);
        records.put(new MirroredTopic(
                "t", ID, ID, state, "", MirrorFence.NONE, false, FIRST_EPOCH, 0, List.of(), List.of()));
        for (var record : records.records()) {
            image = image.apply(record);
        }
        return image.at(1);
    }
}
