package io.barnabas.broker.handler.data;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.testing.Batches;
import io.barnabas.broker.testing.RawClient;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.broker.testing.TestCluster;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.CreateTopicsRequest;
import io.barnabas.protocol.message.CreateTopicsResponse;
import io.barnabas.protocol.message.ProduceRequest;
import io.barnabas.protocol.message.ProduceResponse;
import io.barnabas.protocol.wire.RecordBytes;
import io.barnabas.storage.testing.Wait;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** A refusal ends between the first two batches of a producer, which it has sent without waiting. */
@Tag("slow")
class RefusedBatchesIT {
    @TempDir
    Path home;

    @Test
    void theSecondBatchDoesNotOvertakeTheFirstInANewTopic() throws Exception {
        try (var broker = TestBroker.start(home);
                var client = new RawClient(broker.port())) {
            assertEquals(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, write(client, 7, 0));
            assertEquals(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, write(client, 8, 0));
            createTopic(client, List.of(1));
            assertOrderIsKept(client, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);

            // A producer that no longer has its refused batch needs only one retry.
            assertEquals(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, write(client, 8, 5));
            assertEquals(ErrorCode.NONE, write(client, 8, 5));
        }
    }

    @Test
    void norWhenTheIsrHasGrown() throws Exception {
        try (var cluster = TestCluster.start(home, Map.of("min.insync.replicas", "2"));
                var client = new RawClient(cluster.running().get(1).port())) {
            createTopic(client, List.of(1, 2));
            cluster.stop(2);
            awaitResult(client, ErrorCode.NOT_ENOUGH_REPLICAS);
            assertEquals(ErrorCode.NOT_ENOUGH_REPLICAS, write(client, 7, 0));
            cluster.startAll();
            awaitResult(client, ErrorCode.NONE);
            assertOrderIsKept(client, ErrorCode.NOT_ENOUGH_REPLICAS);
        }
    }

    @Test
    void norABatchThatIsSentAgainInPartsOrAfterItsDamage() throws Exception {
        var half = "x".repeat(600_000);
        try (var broker = TestBroker.start(home);
                var client = new RawClient(broker.port())) {
            createTopic(client, List.of(1));
            assertEquals(ErrorCode.MESSAGE_TOO_LARGE, write(client, Batches.idempotent(7, 0, 0, half, half)));
            assertEquals(ErrorCode.REQUEST_TIMED_OUT, write(client, 7, 2));
            for (int sequence = 0; sequence < 3; sequence++) {
                assertEquals(ErrorCode.NONE, write(client, 7, sequence));
            }

            var damaged = Batches.idempotent(8, 0, 0, "a kettle");
            assertEquals(ErrorCode.CORRUPT_MESSAGE, write(client, damaged.put(damaged.limit() - 2, (byte) 0)));
            assertEquals(ErrorCode.REQUEST_TIMED_OUT, write(client, 8, 1));
            assertEquals(ErrorCode.NONE, write(client, 8, 0));
        }
    }

    @Test
    void aProducerThatGivesUpALargeBatchIsNotBlocked() throws Exception {
        var half = "x".repeat(600_000);
        try (var broker = TestBroker.start(home);
                var client = new RawClient(broker.port())) {
            createTopic(client, List.of(1));
            assertEquals(ErrorCode.MESSAGE_TOO_LARGE, write(client, Batches.idempotent(7, 0, 0, half, half)));
            assertEquals(ErrorCode.REQUEST_TIMED_OUT, write(client, 7, 2));
            assertEquals(ErrorCode.NONE, write(client, 7, 2));

            // No client can split one record.
            assertEquals(ErrorCode.MESSAGE_TOO_LARGE, write(client, Batches.idempotent(8, 0, 0, half + half)));
            assertEquals(ErrorCode.NONE, write(client, 8, 1));
        }
    }

    private static void assertOrderIsKept(RawClient client, ErrorCode error) throws IOException {
        assertEquals(error, write(client, 7, 1));
        assertEquals(error, write(client, 7, 2));
        for (int sequence = 0; sequence < 4; sequence++) {
            assertEquals(ErrorCode.NONE, write(client, 7, sequence));
        }
    }

    private static void createTopic(RawClient client, List<Integer> replicas) throws IOException {
        var topic = new CreateTopicsRequest.CreatableTopic()
                .name("orders")
                .numPartitions(-1)
                .replicationFactor((short) -1)
                .assignments(List.of(new CreateTopicsRequest.CreatableReplicaAssignment().brokerIds(replicas)));
        client.call(new CreateTopicsRequest().topics(List.of(topic)), 7, CreateTopicsResponse.class);
        awaitResult(client, ErrorCode.NONE);
    }

    private static void awaitResult(RawClient client, ErrorCode error) {
        Wait.until(() -> write(client, Batches.of("of another producer")) == error);
    }

    private static ErrorCode write(RawClient client, long producerId, int sequence) throws IOException {
        return write(client, Batches.idempotent(producerId, 0, sequence, "a kettle"));
    }

    private static ErrorCode write(RawClient client, ByteBuffer batch) throws IOException {
        var topic = new ProduceRequest.TopicProduceData()
                .name("orders")
                .partitionData(List.of(new ProduceRequest.PartitionProduceData().records(RecordBytes.of(batch))));
        var request = new ProduceRequest().acks((short) -1).timeoutMs(5_000).topicData(List.of(topic));
        return ErrorCode.of(client.call(request, 9, ProduceResponse.class)
                .responses()
                .get(0)
                .partitionResponses()
                .get(0)
                .errorCode());
    }
}
