package io.barnabas.broker.network;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import io.barnabas.broker.network.QuotaListeners.Client;
import io.barnabas.broker.quota.HandRunQuotas;
import io.barnabas.broker.quota.QuotaType;
import io.barnabas.broker.testing.RawClient;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.CreateTopicsRequest;
import io.barnabas.protocol.message.CreateTopicsResponse;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.message.HeartbeatRequest;
import io.barnabas.protocol.message.HeartbeatResponse;
import io.barnabas.protocol.message.ProduceRequest;
import io.barnabas.protocol.message.ProduceResponse;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.RecordBytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.barnabas.broker.network.QuotaListeners.OF_NODES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Connections pause for the throttle time. Every client may produce 100 bytes a second, so 1,000 at once. */
class ConnectionThrottleTest {
    private static final int V3 = 3;

    private final QuotaListeners listeners = new QuotaListeners(Map.of());
    private final List<CompletableFuture<ApiMessage>> appends = new ArrayList<>();
    private final CompletableFuture<ApiMessage> longPoll = new CompletableFuture<>();
    private boolean appendsWait;
    /** How long a Heartbeat or Fetch request occupies its thread. */
    private long busyMs;

    @BeforeEach
    void answer() {
        listeners.answerLater(ApiKey.PRODUCE, request -> {
            var append = new CompletableFuture<ApiMessage>();
            appends.add(append);
            if (!appendsWait) {
                append.complete(((ProduceRequest) request).acks() == 0 ? null : new ProduceResponse());
            }
            return append;
        });
        listeners.answer(ApiKey.HEARTBEAT, request -> {
            listeners.node.pass(busyMs);
            return new HeartbeatResponse();
        });
        listeners.answerLater(ApiKey.FETCH, request -> {
            listeners.node.pass(busyMs);
            return ((FetchRequest) request).maxWaitMs() > 0
                    ? longPoll
                    : CompletableFuture.completedFuture(new FetchResponse());
        });
        listeners.answer(ApiKey.CREATE_TOPICS, request -> new CreateTopicsResponse().throttleTimeMs(5_000));
        set(QuotaType.PRODUCE, 100);
    }

    @AfterEach
    void close() {
        listeners.close();
    }

    @Test
    void theResponseLeavesAtOnceAndTheNextRequestWaits() {
        var client = connect("app").send(V3, produce(1_500, 1), heartbeat());
        assertEquals(List.of(5_000), client.throttleTimes());
        assertEquals(List.of(0), connect("bob").send(V3, produce(500, 1)).throttleTimes());
        listeners.pass(4_999);
        assertEquals(List.of(), client.throttleTimes());
        listeners.pass(1);
        assertEquals(List.of(0), client.throttleTimes());
    }

    @Test
    void overlappingAppendsDoNotOvertakeThePause() {
        appendsWait = true;
        var client = connect("app").send(V3, produce(600, -1), produce(600, -1), produce(600, -1));
        assertEquals(2, appends.size());
        appends.get(1).complete(new ProduceResponse());
        appends.get(0).complete(new ProduceResponse());
        assertEquals(List.of(0, 2_000), client.throttleTimes());
        assertEquals(2, appends.size());
        listeners.pass(2_000);
        assertEquals(3, appends.size());
    }

    @Test
    void aProducerWithoutAcksIsPausedButNotClosedAsIdle() {
        var requests = Collections.nCopies(30, produce(4_000, 0)).toArray(ApiMessage[]::new);
        var client = connect("app").send(V3, requests);
        for (int sent = 1; sent < requests.length; sent++) {
            assertEquals(sent, appends.size());
            listeners.pass(30_000);
        }
        assertEquals(requests.length, appends.size());
        assertTrue(client.isOpen());
    }

    @Test
    void aPauseThatOutlastsTheIdleTimeGoesOnWithTheNextConnection() {
        var client = connect("app").send(V3, produce(100_000, 1));
        assertEquals(List.of(990_000), client.throttleTimes());
        listeners.pass(NetworkSettings.DEFAULTS.maxIdleMs());
        assertFalse(client.isOpen());

        var next = connect("app").send(V3, produce(100, 1));
        listeners.pass(989_999 - NetworkSettings.DEFAULTS.maxIdleMs());
        assertEquals(List.of(), next.throttleTimes());
        listeners.pass(1);
        assertEquals(List.of(0), next.throttleTimes());
    }

    @Test
    void aNewConnectionWaitsOnlyToProduce() {
        connect("app").send(V3, produce(9_000, 1)).close();
        var next = connect("app").send(V3, heartbeat(), produce(100, 1));
        assertEquals(List.of(0), next.throttleTimes());
        listeners.pass(80_000);
        assertEquals(List.of(0), next.throttleTimes());
    }

    /** Otherwise a shutdown would lose the appends, and the client's successor would overtake them. */
    @Test
    void nothingWaitsForTheQuotaOfAClientThatHasLeft() {
        var client = connect("app").send(V3, produce(1_200, 0), produce(100, 0), produce(100, 0), heartbeat());
        client.closeOutput();
        assertEquals(3, appends.size());
        assertFalse(client.isOpen());
    }

    @Test
    void disconnectingLosesNoAppendUntilTheClientIsFarOverItsQuota() {
        connect("app").send(V3, produce(1_200, 0), produce(100, 0)).close();
        assertEquals(2, appends.size());
        connect("app").send(V3, produce(500, 0), produce(500, 0)).close();
        assertEquals(4, appends.size());
        connect("app").send(V3, produce(100, 0), produce(100, 0)).close();
        assertEquals(4, appends.size());
    }

    @Test
    void aRaisedOrRemovedQuotaEndsThePause() {
        var client = connect("app").send(V3, produce(100_000, 1), heartbeat());
        client.throttleTimes();
        set(QuotaType.PRODUCE, 99);
        set(QuotaType.FETCH, 1_000_000);
        assertEquals(List.of(), client.throttleTimes());
        set(QuotaType.PRODUCE, 200);
        assertEquals(List.of(0), client.throttleTimes());

        assertEquals(List.of(990_000), client.send(V3, produce(100_000, 1)).throttleTimes());
        var next = connect("app").send(V3, produce(100, 1));
        listeners.node.remove(HandRunQuotas.client(null), QuotaType.PRODUCE.key());
        assertEquals(List.of(0), next.throttleTimes());
    }

    @Test
    void aVersionWithoutAThrottleTimeIsPausedToo() {
        set(QuotaType.REQUEST, 1);
        busyMs = 104;
        var client = connect("app").send(0, heartbeat());
        assertEquals(List.of(0), client.throttleTimes());
        busyMs = 0;
        client.send(0, heartbeat());
        listeners.pass(399);
        assertEquals(List.of(), client.throttleTimes());
        listeners.pass(1);
        assertEquals(List.of(0), client.throttleTimes());
    }

    @Test
    void theWaitOfALongPollIsNeitherWorkNorPause() {
        set(QuotaType.REQUEST, 1);
        var client = connect("app").send(4, new FetchRequest().maxWaitMs(60_000), heartbeat());
        listeners.pass(60_000);
        longPoll.complete(new FetchResponse().throttleTimeMs(300));
        assertEquals(List.of(300), client.throttleTimes());
        listeners.pass(300);
        assertEquals(List.of(0), client.throttleTimes());
    }

    @Test
    void onlyAuthorizedNodesAreExempt() {
        set(QuotaType.REQUEST, 1);
        busyMs = 500;
        var follower = new FetchRequest().replicaId(2);
        assertEquals(List.of(0), ask("INTERNAL", OF_NODES, "broker-2", heartbeat()));
        assertEquals(List.of(0), ask("EXTERNAL", OF_NODES, "a", follower));
        assertEquals(List.of(1_000), ask("EXTERNAL", OF_NODES, "b", new FetchRequest()));
        assertEquals(List.of(1_000), ask("INTERNAL", "127.0.0.1", "broker-3", heartbeat()));
        assertEquals(List.of(1_000), ask("INTERNAL", "127.0.0.1", "broker-4", follower));
    }

    @Test
    void oldTopicRequestsWaitOnANewConnectionButNewOnesGetTheirRefusal() {
        set(QuotaType.MUTATION, 1);
        assertEquals(
                List.of(5_000),
                connect("app").send(5, new CreateTopicsRequest()).throttleTimes());
        assertEquals(
                List.of(), connect("app").send(5, new CreateTopicsRequest()).throttleTimes());
        assertEquals(
                List.of(5_000),
                connect("app").send(6, new CreateTopicsRequest()).throttleTimes());
    }

    private List<Integer> ask(String listener, String address, String clientId, ApiMessage request) {
        return listeners.connect(listener, address, clientId).send(4, request).throttleTimes();
    }

    private void set(QuotaType type, double limit) {
        listeners.node.set(HandRunQuotas.client(null), type.key(), limit);
    }

    private Client connect(String clientId) {
        return listeners.connect("EXTERNAL", "127.0.0.1", clientId);
    }

    private static HeartbeatRequest heartbeat() {
        return new HeartbeatRequest();
    }

    /** A request of exactly this size for a client id of three letters. */
    private static ProduceRequest produce(int bytes, int acks) {
        var partition = new ProduceRequest.PartitionProduceData().records(RecordBytes.EMPTY);
        var topic = new ProduceRequest.TopicProduceData().partitionData(List.of(partition));
        var request = new ProduceRequest().acks((short) acks).topicData(List.of(topic));
        partition.records(RecordBytes.of(ByteBuffer.allocate(bytes - RawClient.frame(request, V3, 1, "app").length)));
        return request;
    }
}
