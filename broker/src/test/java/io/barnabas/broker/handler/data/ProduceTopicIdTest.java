package io.barnabas.broker.handler.data;

import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.partition.Leadership;
import io.barnabas.broker.request.Authorizer;
import io.barnabas.broker.request.Connection;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.testing.Batches;
import io.barnabas.broker.testing.HandRunPartitions;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ProduceRequest;
import io.barnabas.protocol.message.ProduceRequest.PartitionProduceData;
import io.barnabas.protocol.message.ProduceRequest.TopicProduceData;
import io.barnabas.protocol.metadata.TopicRecord;
import io.barnabas.protocol.wire.RecordBytes;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.runtime.Clock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Produce requests that name topics by id (since v13). */
class ProduceTopicIdTest {
    private static final Uuid OLD = new Uuid(1, 1);
    private static final Uuid NEW = new Uuid(2, 2);

    @TempDir
    Path logDir;

    /**
     * The new partition exists a moment before clients see the new topic. Until then, the name still belongs to the old
     * topic.
     */
    @Test
    void recordsForADeletedTopicAreNotWrittenToItsSuccessor() {
        try (var world = new HandRunPartitions(logDir)) {
            var partitions = world.partitions();
            partitions.createOrUpdate(
                    new TopicIdPartition(NEW, "t", 0), Leadership.ofSingleReplica(1, 0, true), LogConfig.DEFAULTS, 1);
            world.runAll();
            var cluster = new Cluster(1, "cluster", () -> CompletableFuture.completedFuture(null), name -> false);
            var image = MetadataImage.EMPTY
                    .applyAll(List.of(new TopicRecord().name("t").topicId(OLD)))
                    .at(1);
            cluster.apply(MetadataChange.between(MetadataImage.EMPTY, image));
            var handler = new ProduceHandler(
                    partitions, cluster, null, (delayMs, task) -> () -> true, Clock.SYSTEM, 20, 60_000);

            var topic = new TopicProduceData().topicId(OLD);
            topic.partitionData().add(new PartitionProduceData().index(0).records(RecordBytes.of(Batches.of("a"))));
            var request = new ProduceRequest().acks((short) 1);
            request.topicData().add(topic);
            var connection =
                    new Connection(1, "L", InetAddress.getLoopbackAddress(), Runnable::run, Authorizer.ALLOW_ALL);
            var answer =
                    handler.handle(new RequestContext(connection, ApiKey.PRODUCE, (short) 13, 1, "client"), request);
            world.runAll();

            var response = answer.toCompletableFuture().join().responses().get(0);
            assertEquals(
                    ErrorCode.UNKNOWN_TOPIC_ID.code(),
                    response.partitionResponses().get(0).errorCode());
        }
    }
}
