package io.barnabas.broker.network;

import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

import io.barnabas.broker.handler.security.SaslHandlers;
import io.barnabas.broker.network.GuardedListener.Client;
import io.barnabas.broker.network.admission.PreAuthConnections;
import io.barnabas.broker.network.admission.PreAuthHandler;
import io.barnabas.broker.network.tls.NodeTls;
import io.barnabas.broker.peer.Peers;
import io.barnabas.broker.quota.QuotaManager;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Authorizer;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Declaration;
import io.barnabas.broker.request.FailureLog;
import io.barnabas.broker.request.Handler;
import io.barnabas.broker.request.HandlerRegistry;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.security.sasl.SaslListeners;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.broker.testing.RawClient;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ApiVersionsRequest;
import io.barnabas.protocol.message.ApiVersionsResponse;
import io.barnabas.protocol.message.HeartbeatRequest;
import io.barnabas.protocol.message.HeartbeatResponse;
import io.barnabas.protocol.message.SaslHandshakeResponse;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.WireWriter;
import io.barnabas.storage.runtime.Clock;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.barnabas.broker.network.GuardedListener.PASSWORD;
import static io.barnabas.broker.network.GuardedListener.framed;
import static io.barnabas.broker.network.GuardedListener.handshake;
import static io.barnabas.broker.network.GuardedListener.joined;
import static io.barnabas.broker.network.GuardedListener.plain;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What connections can take before they log in. */
@Tag("slow")
class PreAuthConnectionsTest {
    private static final int MOST = 128;
    private static final int MAX_FRAME_BYTES = 512 << 10;

    private final GuardedListener listener = new GuardedListener(Map.of());

    @AfterEach
    void close() {
        listener.close();
    }

    @Test
    void aLoginHasTenSecondsInAll() {
        var slow = listener.connect();
        var prompt = listener.connect();
        listener.pass(PreAuthHandler.LOGIN_MS - 1);
        assertNotNull(slow.call(handshake("PLAIN"), 1));
        prompt.logIn("alice");
        listener.pass(1);
        assertFalse(slow.isOpen());
        assertTrue(works(prompt));
        assertEquals(1, listener.counts().dropped().sum());
    }

    @Test
    void theOldestMakeRoomAndTheLogStaysShort() {
        var early = listener.connect();
        early.logIn("alice");
        try (var log = CapturedLog.of(ClosingLog.class.getName())) {
            var flood = flood(3 * MOST);
            assertEquals(
                    flood.subList(2 * MOST, 3 * MOST),
                    flood.stream().filter(Client::isOpen).toList());
            assertEquals(1, log.lines().size());
        }
        var late = listener.connect();
        flood(MOST - 1);
        late.logIn("bob");
        assertTrue(works(early) && works(late));
    }

    @Test
    void aFloodPushesOutOnlyItsOwnNetwork() throws Exception {
        var other = listener.connect(InetAddress.getByName("192.0.2.1"));
        for (int i = 0; i < 2 * MOST; i++) {
            listener.connect(InetAddress.getByName("2001:db8::" + i));
        }
        other.logIn("alice");
        assertTrue(works(other));
    }

    @Test
    void strangersDoNotFillMaxConnections() {
        listener.limits.maxConnections(1);
        var waiting = flood(5);
        waiting.get(4).logIn("alice");
        assertTrue(works(waiting.get(4)));
        waiting.get(3).logIn("bob");
        assertFalse(waiting.get(3).isOpen());
        assertFalse(listener.connect().isOpen());
    }

    @Test
    void strangersHandTheirDescriptorsToClients() {
        int descriptors = 100;
        listener.limits.connectionsByDescriptors(descriptors);
        for (int i = 0; i < descriptors; i++) {
            flood(5);
            var client = listener.connect();
            client.logIn("alice");
            assertTrue(works(client), "client " + i);
            assertTrue(listener.limits.connectionCount() <= descriptors + 16);
        }
        var tooMany = listener.connect();
        tooMany.logIn("alice");
        assertFalse(tooMany.isOpen());

        listener.disconnectAll();
        var slots = listener.limits.count().descriptors();
        assertEquals(
                descriptors,
                Stream.generate(slots::tryTake).takeWhile(taken -> taken).count());
    }

    @Test
    void onlyALoginWithClusterActionMakesANode() {
        listener.shareWithNodes();
        listener.limits.maxConnections(0);
        var impostor = greetAsNode();
        var node = greetAsNode();
        assertEquals(List.of(), listener.nodes);

        impostor.logIn("alice");
        assertFalse(impostor.isOpen());
        assertEquals(List.of(), listener.nodes);

        node.logIn("node");
        listener.pass(2 * PreAuthHandler.LOGIN_MS);
        assertTrue(works(node));
        assertEquals(1, listener.nodes.size());
    }

    /** The test stands in for the handlers of TLS, which report the end of the handshake. */
    @Test
    void theTlsHandshakeIsTheLoginOfAListenerWithoutSasl() {
        try (var tls = withProtocol("SSL")) {
            var clients = Stream.generate(tls::connect).limit(MOST + 2).toList();
            assertFalse(clients.get(1).isOpen());
            clients.get(2).channel.pipeline().fireUserEventTriggered(SslHandshakeCompletionEvent.SUCCESS);
            assertFalse(works(clients.get(3)));
            tls.pass(PreAuthHandler.LOGIN_MS);
            assertEquals(1, tls.limits.connectionCount());
            assertTrue(works(clients.get(2)));
            assertEquals(1, tls.counts().successful().sum());
        }
    }

    @Test
    void saslHasItsOwnTimeAfterTheTlsHandshake() {
        try (var tls = withProtocol("SASL_SSL")) {
            var client = tls.connect();
            tls.pass(PreAuthHandler.LOGIN_MS - 1);
            client.channel.pipeline().fireUserEventTriggered(SslHandshakeCompletionEvent.SUCCESS);
            tls.pass(PreAuthHandler.LOGIN_MS - 1);
            assertTrue(client.isOpen());
            tls.pass(1);
            assertFalse(client.isOpen());
        }
    }

    private static GuardedListener withProtocol(String protocol) {
        return new GuardedListener(
                Map.of("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL:" + protocol));
    }

    @Test
    void framesAreSmallUntilTheLogin() {
        assertTrue(listener.connect().send(size(MAX_FRAME_BYTES)).isOpen());
        assertFalse(listener.connect().send(size(MAX_FRAME_BYTES + 1)).isOpen());
        assertFalse(listener.connect().send(size(-1)).isOpen());

        var large = joined(RawClient.frame(new HeartbeatRequest(), 0, 1), new byte[MAX_FRAME_BYTES]);
        listener.connect()
                .send(framed(handshake("PLAIN"), 1), framed(plain("bob", PASSWORD), 2), size(large.length))
                .send(large);
        assertEquals(1, listener.handled().size());
    }

    @Test
    void halfSentFramesTakeLittleMemoryAndNoneOfTheClients() {
        var shared = listener.limits.memory();
        flood(MOST).forEach(client -> client.send(size(MAX_FRAME_BYTES), new byte[1]));
        assertTrue(listener.bufferBytes() <= MOST * PreAuthConnections.FREE_BYTES);

        flood(MOST).forEach(client -> client.send(size(MAX_FRAME_BYTES)).send(new byte[100_000]));
        assertTrue(
                listener.bufferBytes() <= 5 * MOST * PreAuthConnections.FREE_BYTES, listener.bufferBytes() + " bytes");
        assertEquals(shared.ordinary().capacityBytes(), shared.ordinary().freeBytes());
        assertEquals(shared.large().capacityBytes(), shared.large().freeBytes());

        // Kerberos tickets are this large.
        var request = framed(joined(RawClient.frame(plain("alice", PASSWORD), 2, 1), new byte[60_000]));
        var client = listener.connect();
        client.call(handshake("PLAIN"), 1);
        client.send(Arrays.copyOf(request, 10)).send(Arrays.copyOfRange(request, 10, request.length));
        assertNotNull(client.response(ApiKey.SASL_AUTHENTICATE, 2));
        assertTrue(works(client));
    }

    @Test
    void aFloodOfBytesPushesOutOnlyItsOwnAddress() throws Exception {
        var request = framed(joined(RawClient.frame(plain("alice", PASSWORD), 2, 1), new byte[60_000]));
        var client = listener.connect(InetAddress.getByName("192.0.2.1"));
        client.call(handshake("PLAIN"), 1);
        client.send(Arrays.copyOf(request, 50_000));

        var flood = flood(MOST / 2);
        flood.forEach(other -> other.send(size(MAX_FRAME_BYTES)).send(new byte[40_000]));
        assertFalse(flood.get(0).isOpen());
        client.send(Arrays.copyOfRange(request, 50_000, request.length));
        assertNotNull(client.response(ApiKey.SASL_AUTHENTICATE, 2));
    }

    @Test
    void loginsTakeOneThreadAndEndWithTheirConnections() {
        var flood = flood(10);
        flood.forEach(client -> client.deliver(framed(handshake("PLAIN"), 1)));
        assertEquals(1, listener.requestThreads.size());

        flood.subList(0, 9).forEach(client -> client.channel.unsafe().close(client.channel.newPromise()));
        listener.requestThreads.remove().run();
        assertNull(listener.requestThreads.peek());
        assertNotNull(flood.get(9).send().frame());
    }

    @Test
    void addressesTakeTurnsToLogIn() throws Exception {
        var other = listener.connect(InetAddress.getByName("192.0.2.1"));
        flood(10).forEach(client -> client.deliver(framed(handshake("PLAIN"), 1)));
        other.deliver(framed(handshake("PLAIN"), 1));
        assertNotNull(other.oneStep().oneStep().frame());
    }

    @Test
    void listenersTakeTurnsToLogIn() throws Exception {
        var settings = Map.of(
                "listener.security.protocol.map",
                "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT,SASL:SASL_PLAINTEXT",
                "listener.name.plaintext.sasl.enabled.mechanisms",
                "SCRAM-SHA-256");
        try (var two = new GuardedListener(settings)) {
            for (int i = 0; i < 10; i++) {
                two.connect(InetAddress.getByName("192.0.2." + i)).deliver(framed(handshake("PLAIN"), 1));
            }
            var other = two.connect("PLAINTEXT", InetAddress.getByName("192.0.2.1"));
            other.deliver(framed(handshake("SCRAM-SHA-256"), 1));
            assertNotNull(other.oneStep().oneStep().frame());
        }
    }

    @Test
    void aReauthenticationGoesBeforeStrangers() {
        try (var sessions = new GuardedListener(Map.of("connections.max.reauth.ms", "60000"))) {
            var known = sessions.connect();
            known.logIn("alice");
            sessions.connect().deliver(framed(handshake("PLAIN"), 1));
            known.deliver(framed(handshake("PLAIN"), 1));
            assertNotNull(known.oneStep().frame());
        }
    }

    @Test
    void aLoginDoesNotWaitForTheRequestThreads() throws Exception {
        var slow = new SlowRequests();
        var telemetry = new Telemetry();
        try (var threads = new IoThreads("io", 1);
                var logins = SaslListeners.of(GuardedListener.config(Map.of()), telemetry, Clock.SYSTEM);
                var server = new NetworkServer(
                        threads,
                        NetworkSettings.DEFAULTS,
                        new ConnectionLimits(Integer.MAX_VALUE, System::nanoTime),
                        new ListenerGuards(NodeTls.NONE, logins, QuotaManager.NONE))) {
            int open = server.listen("PLAINTEXT", "127.0.0.1", 0);
            int secured = server.listen("SASL", "127.0.0.1", 0);
            var handlers = new ArrayList<>(SaslHandlers.all());
            handlers.add(slow);
            server.serve(new HandlerRegistry(handlers, Authorizer.ALLOW_ALL), new FailureLog(), telemetry);
            try (var first = new RawClient(open);
                    var second = new RawClient(open)) {
                first.send(new HeartbeatRequest(), 0);
                second.send(new HeartbeatRequest(), 0);
                slow.running.acquire(2);
                try (var client = new RawClient(secured)) {
                    var response = client.call(handshake("PLAIN"), 1, SaslHandshakeResponse.class);
                    assertEquals(0, response.errorCode());
                }
            } finally {
                slow.mayEnd.complete(new HeartbeatResponse());
            }
        }
    }

    /** Each holds a request thread until the test lets it go. */
    private static final class SlowRequests implements Handler<ApiMessage> {
        final Semaphore running = new Semaphore(0);
        final CompletableFuture<HeartbeatResponse> mayEnd = new CompletableFuture<>();

        @Override
        public ApiKey api() {
            return ApiKey.HEARTBEAT;
        }

        @Override
        public Declaration declaration() {
            return new Declaration(Access.FOR_ALL, Cost.HIGH, Ordering.OVERLAPPING);
        }

        @Override
        public CompletionStage<HeartbeatResponse> handle(RequestContext context, ApiMessage request) {
            running.release();
            return CompletableFuture.completedFuture(mayEnd.join());
        }

        @Override
        public HeartbeatResponse failure(RequestContext context, ApiMessage request, ErrorCode error) {
            return new HeartbeatResponse().errorCode(error.code());
        }
    }

    /** Kafka made an object of each, and ran out of memory (CVE-2026-111115). */
    @Test
    void taggedFieldsInAHeaderTakeNoMemory() {
        int tags = 250_000;
        var writer = new WireWriter();
        writer.int16(ApiKey.API_VERSIONS.id());
        writer.int16((short) 3);
        writer.int32(1);
        writer.int16((short) -1);
        writer.unsignedVarint(tags);
        var header = joined(writer.toByteArray(), new byte[2 * tags]);
        var body = new WireWriter();
        new ApiVersionsRequest()
                .clientSoftwareName("a")
                .clientSoftwareVersion("1")
                .write(body, (short) 3);
        var request = framed(joined(header, body.toByteArray()));
        greetAsNode();

        var client = listener.connect();
        client.deliver(request);
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        listener.requestThreads.remove().run();
        long allocated = threads.getCurrentThreadAllocatedBytes() - before;
        assertTrue(allocated < tags, allocated + " bytes");
        assertEquals(0, ((ApiVersionsResponse) client.send().response(ApiKey.API_VERSIONS, 3)).errorCode());
    }

    private Client greetAsNode() {
        var request =
                new ApiVersionsRequest().clientSoftwareName(Peers.SOFTWARE_NAME).clientSoftwareVersion("1");
        var client = listener.connect().send(framed(RawClient.frame(request, 3, 1, "broker-2")));
        assertNotNull(client.frame());
        return client;
    }

    private List<Client> flood(int count) {
        return Stream.generate(listener::connect).limit(count).toList();
    }

    private static boolean works(Client client) {
        return client.call(new HeartbeatRequest(), 0) != null;
    }

    private static byte[] size(int bytes) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(bytes).array();
    }
}
