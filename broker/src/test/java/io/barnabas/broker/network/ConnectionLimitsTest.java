package io.barnabas.broker.network;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.network.admission.LoginQueue;
import io.barnabas.broker.network.memory.FrameReservation;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Authorizer;
import io.barnabas.broker.request.ClientPrincipal;
import io.barnabas.broker.request.Connection;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Declaration;
import io.barnabas.broker.request.FailureLog;
import io.barnabas.broker.request.Handler;
import io.barnabas.broker.request.HandlerRegistry;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.HeartbeatRequest;
import io.barnabas.protocol.message.HeartbeatResponse;
import io.barnabas.protocol.message.RequestHeader;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.WireWriter;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Whatever clients use up, other nodes can still connect and send requests. */
class ConnectionLimitsTest {
    private static final String CLIENT = "producer-1";
    private static final String BROKER = "broker-2";
    private static final int REQUEST_MAX_BYTES = NetworkSettings.DEFAULTS.requestMaxBytes();

    private final ConnectionLimits limits = new ConnectionLimits(Integer.MAX_VALUE, System::nanoTime);
    private final List<EmbeddedChannel> channels = new ArrayList<>();
    private NetworkSettings settings = NetworkSettings.DEFAULTS;

    @AfterEach
    void close() {
        channels.forEach(EmbeddedChannel::finishAndReleaseAll);
        assertEquals(0, limits.connectionCount());
    }

    @Test
    void theControllerCountsItsOwnConnections() {
        limits.maxConnections(1);
        assertTrue(answers(connect(limits, "EXTERNAL"), CLIENT));
        assertFalse(connect(limits, "EXTERNAL").isOpen());
        assertTrue(answers(connect(limits.ofController(), "CONTROLLER"), CLIENT));
        assertFalse(answers(connect(limits.ofController(), "CONTROLLER"), CLIENT));
        assertTrue(answers(connect(limits.ofController(), "CONTROLLER"), "controller-2"));
        assertTrue(answers(connect(limits.ofController(), "CONTROLLER"), "controller-client-4"));
    }

    @Test
    void aSeparateInterBrokerListenerIgnoresMaxConnections() {
        limits.interBrokerListener("INTERNAL", false);
        limits.maxConnections(1);
        assertTrue(answers(connect(limits, "EXTERNAL"), CLIENT));
        assertTrue(answers(connect(limits, "INTERNAL"), CLIENT));
        assertFalse(answers(connect(limits, "EXTERNAL"), BROKER));
    }

    @Test
    void onTheOnlyListenerBrokersPassTheLimit() {
        limits.interBrokerListener("PLAINTEXT", true);
        limits.maxConnections(1);
        var first = connect(limits, "PLAINTEXT");
        var second = connect(limits, "PLAINTEXT");
        assertFalse(answers(second, CLIENT));
        assertFalse(second.isOpen());

        var broker = connect(limits, "PLAINTEXT");
        assertTrue(answers(broker, BROKER));
        pass(broker, 1);
        assertTrue(answers(broker, BROKER));
        assertTrue(answers(first, CLIENT));
    }

    @Test
    void silentConnectionsAboveTheLimitMakeRoom() {
        limits.interBrokerListener("PLAINTEXT", true);
        limits.maxConnections(0);
        for (int i = 0; i < 200; i++) {
            connect(limits, "PLAINTEXT");
        }
        assertEquals(16, limits.connectionCount());
        assertTrue(answers(connect(limits, "PLAINTEXT"), BROKER));
        channels.forEach(channel -> pass(channel, 1));
        assertEquals(1, limits.connectionCount());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @SuppressWarnings("FutureReturnValueIgnored") // The test waits for the effect of the close.
    void nodesHaveLimitedDescriptorsOfTheirOwn(boolean isOnlyListener) {
        limits.interBrokerListener("INTERNAL", isOnlyListener);
        limits.connectionsByDescriptors(1);
        limits.count().reserve().limit(1);
        var client = connect(limits, "INTERNAL");
        assertTrue(answers(client, CLIENT));
        assertFalse(answers(connect(limits, "INTERNAL"), CLIENT));
        assertTrue(answers(connect(limits, "INTERNAL"), BROKER));
        assertFalse(answers(connect(limits, "INTERNAL"), BROKER));
        assertTrue(answers(connect(limits.ofController(), "CONTROLLER"), "controller-2"));
        client.close();
        assertTrue(answers(connect(limits, "INTERNAL"), CLIENT));
    }

    /** Producers with acks=all keep their memory until the followers have fetched their records. */
    @Test
    void nodesSendRequestsWhileClientsUseAllTheirMemory() {
        limits.interBrokerListener("PLAINTEXT", true);
        var taken = new ArrayList<FrameReservation>();
        while (!limits.memory().isScarce()) {
            taken.add(limits.memory().whole(ClientPrincipal.ANONYMOUS.text(), 20_000, () -> {}));
        }
        var client = connect(limits, "PLAINTEXT");
        var broker = connect(limits, "PLAINTEXT");
        assertTrue(answers(client, CLIENT));
        assertTrue(answers(broker, BROKER));
        assertFalse(answers(client, CLIENT, 30_000));
        assertTrue(answers(broker, BROKER, 30_000));
        assertTrue(answers(connect(limits.ofController(), "CONTROLLER"), CLIENT, 30_000));

        taken.forEach(FrameReservation::release);
        assertTrue(hasAnswer(client));
    }

    @ParameterizedTest
    @ValueSource(longs = {32, 64, 247, 256, 990, 6_144, 1 << 20})
    void allLimitsTogetherAreBelowTheDirectMemory(long mib) {
        for (int requestMaxBytes : new int[] {1, REQUEST_MAX_BYTES, Integer.MAX_VALUE}) {
            var memory = NodeMemory.divide(mib << 20, requestMaxBytes, limits.closings(), System::nanoTime);
            var large = List.of(
                    memory.clients().frames().large(), memory.brokers().frames().large());
            for (boolean full : new boolean[] {false, true}) {
                // The reserve for frames is as large as the ordinary pool of a controller.
                long bytes = memory.controller().frames().ordinary().capacityBytes();
                for (var pool : large) {
                    bytes += full && pool.tryTake(pool.capacityBytes(), 0) ? pool.capacityBytes() : 0;
                }
                for (var kind : List.of(memory.clients(), memory.brokers(), memory.controller())) {
                    bytes += kind.frames().ordinary().capacityBytes()
                            + kind.unsent().mostBytes();
                }
                assertTrue(bytes < (mib << 20) * 0.97, bytes + " bytes");
            }
            if (mib >= 247 && requestMaxBytes == REQUEST_MAX_BYTES) {
                large.forEach(pool -> assertTrue(pool.capacityBytes() > REQUEST_MAX_BYTES));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {-1, Long.MIN_VALUE, Long.MAX_VALUE})
    void idleConnectionsMayStayForever(long maxIdleMs) {
        settings = new NetworkSettings(REQUEST_MAX_BYTES, maxIdleMs, 1);
        var client = connect(limits, "PLAINTEXT");
        pass(client, 1_000_000);
        assertTrue(answers(client, CLIENT));
    }

    private EmbeddedChannel connect(ConnectionLimits of, String listener) {
        var channel = new EmbeddedChannel();
        channels.add(channel);
        var registry = new HandlerRegistry(List.of(new Answering()), Authorizer.ALLOW_ALL);
        new ConnectionPipeline(
                        settings,
                        of,
                        ListenerGuards.NONE,
                        new RequestQueue(Runnable::run),
                        registry,
                        new FailureLog(),
                        new RequestCounts(new Telemetry()),
                        new LoginQueue(Runnable::run))
                .addTo(
                        channel,
                        new Connection(
                                1, listener, InetAddress.getLoopbackAddress(), Runnable::run, registry.authorizer()));
        channel.freezeTime();
        channel.pipeline().fireChannelActive();
        channel.runPendingTasks();
        return channel;
    }

    private static void pass(EmbeddedChannel channel, int minutes) {
        channel.advanceTimeBy(minutes, TimeUnit.MINUTES);
        channel.runPendingTasks();
    }

    private static boolean answers(EmbeddedChannel channel, String clientId) {
        return answers(channel, clientId, 1);
    }

    /** Sends a request of about this size, in two parts. */
    private static boolean answers(EmbeddedChannel channel, String clientId, int sizeBytes) {
        var writer = new WireWriter();
        new RequestHeader()
                .requestApiKey(ApiKey.HEARTBEAT.id())
                .clientId(clientId)
                .write(writer, (short) 1);
        new HeartbeatRequest().groupId("g".repeat(sizeBytes)).write(writer, (short) 0);
        var bytes = writer.toByteArray();
        if (channel.isOpen()) {
            channel.writeInbound(Unpooled.buffer().writeInt(bytes.length), Unpooled.wrappedBuffer(bytes));
        }
        return hasAnswer(channel);
    }

    private static boolean hasAnswer(EmbeddedChannel channel) {
        channel.runPendingTasks();
        return channel.releaseOutbound();
    }

    private static final class Answering implements Handler<ApiMessage> {
        @Override
        public ApiKey api() {
            return ApiKey.HEARTBEAT;
        }

        @Override
        public Declaration declaration() {
            return new Declaration(Access.FOR_ALL, Cost.PER_BYTE, Ordering.ONE_AT_A_TIME);
        }

        @Override
        public CompletionStage<HeartbeatResponse> handle(RequestContext context, ApiMessage request) {
            return CompletableFuture.completedFuture(new HeartbeatResponse());
        }
    }
}
