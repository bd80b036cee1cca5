package io.barnabas.broker.network;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.testing.Batches;
import io.barnabas.broker.testing.RawClient;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ApiVersionsRequest;
import io.barnabas.protocol.message.CreateTopicsRequest;
import io.barnabas.protocol.message.CreateTopicsResponse;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.message.FindCoordinatorRequest;
import io.barnabas.protocol.message.FindCoordinatorResponse;
import io.barnabas.protocol.message.JoinGroupRequest;
import io.barnabas.protocol.message.MetadataRequest;
import io.barnabas.protocol.message.OffsetFetchRequest;
import io.barnabas.protocol.message.OffsetFetchResponse;
import io.barnabas.protocol.message.ProduceRequest;
import io.barnabas.protocol.message.ProduceResponse;
import io.barnabas.protocol.wire.RecordBytes;
import io.barnabas.storage.testing.Wait;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Clients that close their sending side behind their last request, as {@code nc} does. */
@Tag("slow")
class HalfClosureIT {
    private static final int HOUR_MS = 3_600_000;

    private static TestBroker broker;

    @BeforeAll
    static void start(@TempDir Path home) throws Exception {
        broker = TestBroker.start(home, Map.of("group.initial.rebalance.delay.ms", Integer.toString(HOUR_MS)));
    }

    @AfterAll
    static void stop() throws Exception {
        broker.close();
    }

    @Test
    void eachWholeRequestGetsItsResponseBeforeTheClose() throws IOException {
        try (var client = new RawClient(broker.port())) {
            for (int i = 0; i < 300; i++) {
                client.send(i % 2 == 0 ? new ApiVersionsRequest() : new MetadataRequest(), 0);
            }
            int creation = client.send(creation("created"), 7);
            client.sendRaw(new byte[] {0, 0, 0, 100, 0});
            client.closeOutput();

            for (int id = 1; id < creation; id++) {
                assertEquals(id, client.receiveFrame().getInt());
            }
            var created = client.receive(ApiKey.CREATE_TOPICS, 7, creation, CreateTopicsResponse.class);
            assertEquals(ErrorCode.NONE.code(), created.topics().get(0).errorCode());
            assertTrue(client.isClosedByBroker());
        }
    }

    @Test
    void aLargeResponseArrivesWholeAndItsFetchDoesNotWait() throws IOException {
        var value = "x".repeat(900_000);
        try (var client = new RawClient(broker.port())) {
            client.call(creation("large"), 7, CreateTopicsResponse.class);
            for (int i = 0; i < 10; i++) {
                Wait.until(() -> write(client, value));
            }
            var partitions = List.of(new FetchRequest.FetchPartition().partitionMaxBytes(20 << 20));
            var fetch = new FetchRequest()
                    .minBytes(20 << 20)
                    .maxWaitMs(HOUR_MS)
                    .topics(List.of(new FetchRequest.FetchTopic().topic("large").partitions(partitions)));
            int id = client.send(fetch, 11);
            client.closeOutput();

            var fetched = client.receive(ApiKey.FETCH, 11, id, FetchResponse.class);
            assertEquals(
                    10 * Batches.of(value).remaining(),
                    fetched.responses()
                            .get(0)
                            .partitions()
                            .get(0)
                            .records()
                            .buffer()
                            .remaining());
            assertTrue(client.isClosedByBroker());
        }
    }

    @Test
    void aWaitForOtherMembersDoesNotKeepTheConnection() throws IOException {
        try (var client = new RawClient(broker.port())) {
            Wait.until(() -> isCoordinated(client));
            var protocol = new JoinGroupRequest.JoinGroupRequestProtocol().name("range");
            client.send(
                    new JoinGroupRequest()
                            .groupId("billing")
                            .protocolType("other")
                            .sessionTimeoutMs(60_000)
                            .rebalanceTimeoutMs(HOUR_MS)
                            .protocols(List.of(protocol)),
                    3);
            client.closeOutput();

            assertTrue(client.isClosedByBroker());
        }
    }

    private static boolean isCoordinated(RawClient client) throws IOException {
        client.call(new FindCoordinatorRequest().key("billing"), 2, FindCoordinatorResponse.class);
        var offsets = new OffsetFetchRequest().groupId("billing");
        return client.call(offsets, 5, OffsetFetchResponse.class).errorCode() == ErrorCode.NONE.code();
    }

    private static CreateTopicsRequest creation(String name) {
        var topic = new CreateTopicsRequest.CreatableTopic()
                .name(name)
                .numPartitions(1)
                .replicationFactor((short) 1);
        return new CreateTopicsRequest().topics(List.of(topic));
    }

    private static boolean write(RawClient client, String value) throws IOException {
        var records = new ProduceRequest.PartitionProduceData().records(RecordBytes.of(Batches.of(value)));
        var topic = new ProduceRequest.TopicProduceData().name("large").partitionData(List.of(records));
        var request = new ProduceRequest().acks((short) -1).timeoutMs(HOUR_MS).topicData(List.of(topic));
        var response = client.call(request, 9, ProduceResponse.class);
        return response.responses().get(0).partitionResponses().get(0).errorCode() == ErrorCode.NONE.code();
    }
}
