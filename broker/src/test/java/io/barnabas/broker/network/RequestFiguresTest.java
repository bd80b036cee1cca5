package io.barnabas.broker.network;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.quota.HandRunQuotas;
import io.barnabas.broker.quota.QuotaType;
import io.barnabas.broker.request.Authorizer;
import io.barnabas.broker.request.CloseConnection;
import io.barnabas.broker.request.Connection;
import io.barnabas.broker.request.LocalWorkFuture;
import io.barnabas.broker.telemetry.DeclaredValues;
import io.barnabas.broker.testing.RawClient;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.message.HeartbeatRequest;
import io.barnabas.protocol.message.HeartbeatResponse;
import io.barnabas.protocol.message.ListGroupsRequest;
import io.barnabas.protocol.message.ListGroupsResponse;
import io.barnabas.protocol.message.ProduceRequest;
import io.barnabas.protocol.message.ProduceResponse;
import io.barnabas.protocol.wire.ApiMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The times, queues, traffic and quotas of requests, through the real pipeline and with a time that the test runs. */
class RequestFiguresTest {
    private static final int V3 = 3;

    private final QuotaListeners listeners = new QuotaListeners(Map.of());
    private final List<LocalWorkFuture<ApiMessage>> appends = new ArrayList<>();

    RequestFiguresTest() {
        listeners.answerLater(ApiKey.PRODUCE, request -> {
            var append = new LocalWorkFuture<ApiMessage>();
            appends.add(append);
            // With an authorizer, the pipeline sees only a dependent stage.
            return append.thenApply(response -> response);
        });
        listeners.answer(ApiKey.HEARTBEAT, request -> {
            listeners.node.pass(3);
            return new HeartbeatResponse();
        });
    }

    @AfterEach
    void close() {
        listeners.close();
    }

    @Test
    void thePhasesTellWorkFromWaiting() {
        connect("app").send(V3, new ProduceRequest(), new ProduceRequest(), new HeartbeatRequest());
        assertEquals(2, value("DelayedOperationPurgatory PurgatorySize Produce"));
        listeners.pass(5);
        appends.get(0).awaitsReplicasFrom(listeners.node.nanoTime());
        listeners.pass(2);
        appends.get(1).complete(new ProduceResponse());
        assertEquals(1, value("DelayedOperationPurgatory NumDelayedOperations Produce"));
        assertEquals(1, value("RequestChannel ResponseQueueSize"));
        listeners.pass(100);
        appends.get(0).complete(new ProduceResponse());

        assertEquals(5 + 7, value("RequestMetrics LocalTimeMs Produce"));
        assertEquals(102, value("RequestMetrics RemoteTimeMs Produce"));
        assertEquals(100, value("RequestMetrics ResponseQueueTimeMs Produce"));
        assertEquals(2 * 107, value("RequestMetrics TotalTimeMs Produce"));
        assertEquals(107, value("RequestMetrics RequestQueueTimeMs Heartbeat"));
        assertEquals(3, value("RequestMetrics LocalTimeMs Heartbeat"));
        assertEquals(0, value("RequestMetrics RemoteTimeMs Heartbeat"));
        assertEquals(0, value("RequestChannel ResponseQueueSize"));
    }

    @Test
    void aRequestWithTwoNamesShowsOnceUnderEach() {
        // The listeners of a broker and of its controller share the counters.
        for (int server = 0; server < 2; server++) {
            var counts = new RequestCounts(listeners.node.telemetry);
            for (var name : Arrays.asList("FetchConsumer", "FetchConsumer", "FetchFollower", null)) {
                counts.answered(
                        phase -> 1_000_000, ApiKey.FETCH, (short) 12, 5_000_000, 10, 20, new FetchResponse(), name);
            }
        }
        Map.of("Fetch", 8.0, "FetchConsumer", 4.0, "FetchFollower", 2.0).forEach((name, count) -> {
            assertEquals(count, value("RequestMetrics RequestsPerSec " + name + " 12"));
            assertEquals(count, value("RequestMetrics ErrorsPerSec " + name + " NONE"));
            assertEquals(count, value("RequestMetrics LocalTimeMs " + name));
            assertEquals(5 * count, value("RequestMetrics TotalTimeMs " + name));
            assertEquals(10 * count, value("RequestMetrics RequestBytes " + name), 1e-6);
        });
    }

    @Test
    void aCostlyRequestWaitsForAThread() {
        var tasks = new ArrayList<Runnable>();
        listeners.requestThreads = tasks::add;
        listeners.answer(ApiKey.LIST_GROUPS, request -> new ListGroupsResponse());
        connect("app").send(V3, new ListGroupsRequest());
        assertEquals(1, value("RequestChannel RequestQueueSize"));
        listeners.pass(40);
        tasks.remove(0).run();
        assertEquals(0, value("RequestChannel RequestQueueSize"));
        assertEquals(40, value("RequestMetrics RequestQueueTimeMs ListGroups"));
    }

    @Test
    void theRequestsOfAClosedConnectionLeaveTheQueues() {
        connect("app").send(V3, new ProduceRequest(), new ProduceRequest()).close();
        appends.get(1).complete(new ProduceResponse());
        appends.get(0).completeExceptionally(new CloseConnection("it has failed"));
        assertEquals(0, value("DelayedOperationPurgatory PurgatorySize Produce"));
        assertEquals(0, value("RequestChannel ResponseQueueSize"));
    }

    @Test
    void aListenerCountsConnectionsAndBytes() {
        var client = connect("app").send(V3, new HeartbeatRequest());
        int bytes = RawClient.frame(new HeartbeatRequest(), V3, 1, "app").length;
        assertEquals(bytes, value("RequestMetrics RequestBytes Heartbeat"), 1e-6);
        assertEquals(4 + bytes, value("socket-server-metrics incoming-byte-total EXTERNAL"));
        assertEquals(14, value("socket-server-metrics outgoing-byte-total EXTERNAL"));
        assertEquals(1, value("socket-server-metrics connection-creation-total EXTERNAL"));
        assertEquals(1, value("socket-server-metrics connection-count EXTERNAL"));
        client.close();
        assertEquals(1, value("socket-server-metrics connection-close-total EXTERNAL"));
        assertEquals(0, value("socket-server-metrics connection-count EXTERNAL"));
    }

    @Test
    void rareSoftwareBeyondTheLimitCountsAsOther() {
        var traffic = new ListenerTraffic("L");
        for (int i = 0; i < 502; i++) {
            var connection =
                    new Connection(i, "L", InetAddress.getLoopbackAddress(), Runnable::run, Authorizer.ALLOW_ALL);
            connection.software(i < 500 ? "invented-" + i : "usual", "1");
            traffic.connected(connection);
        }
        var values = DeclaredValues.of(sink -> ListenerSeries.list(traffic, sink));
        assertEquals(2, values.get("socket-server-metrics connections usual 1 L"));
        assertEquals(401, values.get("socket-server-metrics connections other other L"));
        assertEquals(ListenerTraffic.MAX_SOFTWARE + 1, traffic.countSoftware().size());
    }

    @Test
    void aQuotaShowsItsUseAndItsPausesForAWhile() {
        listeners.node.set(HandRunQuotas.client("app"), QuotaType.PRODUCE.key(), 2);
        listeners.node.set(HandRunQuotas.user(null), QuotaType.REQUEST.key(), 50);
        var client = connect("app").send(V3, new HeartbeatRequest(), new ProduceRequest().acks((short) 1));
        appends.get(0).complete(new ProduceResponse());
        int pauseMs = client.throttleTimes().get(1);

        assertTrue(pauseMs > 0);
        assertEquals(pauseMs, value("Produce throttle-time app"));
        assertEquals(pauseMs, value("RequestMetrics ThrottleTimeMs Produce"));
        assertEquals(value("RequestMetrics RequestBytes Produce") / 10, value("Produce byte-rate app"), 1e-6);
        assertEquals(0.03, value("Request request-time ANONYMOUS"), 1e-6);
        listeners.pass(30_000);
        assertEquals(0, value("Produce byte-rate app"));
        assertEquals(pauseMs, value("Produce throttle-time app"));
        listeners.pass(30_000);
        assertEquals(Double.NaN, value("Produce throttle-time app"));
    }

    private QuotaListeners.Client connect(String clientId) {
        return listeners.connect("EXTERNAL", "127.0.0.1", clientId);
    }

    private double value(String series) {
        return DeclaredValues.of(listeners.node.telemetry).get(series);
    }
}
