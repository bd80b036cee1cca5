package io.barnabas.broker.network;

import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.client.security.JaasLookup;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.handler.client.ApiVersionsHandler;
import io.barnabas.broker.handler.client.Features;
import io.barnabas.broker.handler.security.SaslHandlers;
import io.barnabas.broker.network.admission.LoginQueue;
import io.barnabas.broker.network.tls.NodeTls;
import io.barnabas.broker.quota.QuotaManager;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Authorizer;
import io.barnabas.broker.request.Connection;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Declaration;
import io.barnabas.broker.request.FailureLog;
import io.barnabas.broker.request.Handler;
import io.barnabas.broker.request.HandlerRegistry;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.request.ResourceType;
import io.barnabas.broker.security.sasl.LoginCounts;
import io.barnabas.broker.security.sasl.SaslListeners;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.broker.testing.RawClient;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.HeartbeatResponse;
import io.barnabas.protocol.message.ResponseHeader;
import io.barnabas.protocol.message.SaslAuthenticateRequest;
import io.barnabas.protocol.message.SaslHandshakeRequest;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.WireReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The real pipeline of a listener with SASL, without sockets and with a clock that the test moves. PLAIN has the users
 * alice, bob and node; only node has CLUSTER_ACTION. Behind the gate stands a handler of Heartbeat, whose requests may
 * overlap as appends do.
 */
public final class GuardedListener implements AutoCloseable {
    public static final String PASSWORD = "open-sesame";

    private static final String NAME = "SASL";
    /** Enough for 128 strangers. */
    private static final long DIRECT_BYTES = 32 << 20;

    final ConnectionLimits limits;
    final Queue<Runnable> requestThreads = new ArrayDeque<>();
    /** The first requests of connections that count as those of nodes. */
    final List<RequestContext> nodes = new ArrayList<>();

    private final List<RequestContext> handled = new ArrayList<>();
    private final UnpooledByteBufAllocator buffers = new UnpooledByteBufAllocator(false, true);
    private final List<Client> clients = new ArrayList<>();
    private final SaslListeners logins;
    private final ConnectionPipeline pipeline;
    /** What the handler of Heartbeat returns. */
    CompletableFuture<HeartbeatResponse> heartbeat = CompletableFuture.completedFuture(new HeartbeatResponse());

    long nowMs = 1_000_000;

    public GuardedListener(Map<String, String> overrides) {
        logins = SaslListeners.of(config(overrides), new Telemetry(), () -> nowMs);
        limits = new ConnectionLimits(
                Integer.MAX_VALUE,
                NetworkSettings.DEFAULTS.requestMaxBytes(),
                DIRECT_BYTES,
                () -> TimeUnit.MILLISECONDS.toNanos(nowMs));
        var handlers = new ArrayList<>(SaslHandlers.all());
        handlers.add(new Heartbeats());
        handlers.add(ApiVersionsHandler.ofController(
                () -> handlers,
                new Features(() -> MetadataImage.EMPTY, (short) 0),
                Cluster.withoutReplicas(1, "cluster"),
                nodes::add));
        pipeline = new ConnectionPipeline(
                NetworkSettings.DEFAULTS,
                limits,
                new ListenerGuards(NodeTls.NONE, logins, QuotaManager.NONE),
                new RequestQueue(requestThreads::add),
                new HandlerRegistry(handlers, new OnlyTheNode()),
                new FailureLog(),
                new RequestCounts(new Telemetry()),
                new LoginQueue(requestThreads::add));
    }

    /** The configuration of a node whose listener SASL has PLAIN and SCRAM-SHA-256. */
    public static BrokerConfig config(Map<String, String> overrides) {
        var values = new HashMap<>(Map.of(
                "process.roles", "broker,controller",
                "node.id", "1",
                "controller.quorum.voters", "1@localhost:0",
                "controller.listener.names", "CONTROLLER",
                "listeners", "PLAINTEXT://127.0.0.1:0,SASL://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,SASL:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
                "sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256"));
        values.put(
                "listener.name.sasl.plain.sasl.jaas.config",
                JaasLookup.PLAIN_MODULE
                        + " required user_alice=\"P\" user_bob=\"P\" user_node=\"P\";".replace("P", PASSWORD));
        values.putAll(overrides);
        return BrokerConfig.of(values);
    }

    /** Replaces the metadata. */
    public void metadata(ApiMessage... records) {
        logins.apply(MetadataChange.of(MetadataImage.EMPTY, List.of(records), 1));
    }

    /** The requests that have passed the gate. */
    public List<RequestContext> handled() {
        return handled;
    }

    /** Forgets the requests so far. */
    public void forget() {
        handled.clear();
        nodes.clear();
    }

    LoginCounts counts() {
        return logins.ofListener(NAME).counts();
    }

    /** Makes this the only listener of a broker, which other nodes share with clients. */
    void shareWithNodes() {
        limits.interBrokerListener(NAME, true);
    }

    public Client connect() {
        return connect(InetAddress.getLoopbackAddress());
    }

    Client connect(InetAddress from) {
        return connect(NAME, from);
    }

    Client connect(String listenerName, InetAddress from) {
        var client = new Client(listenerName, from);
        clients.add(client);
        return client;
    }

    /** Lets time pass on all connections. */
    public void pass(long ms) {
        nowMs += ms;
        for (var client : clients) {
            client.channel.advanceTimeBy(ms, TimeUnit.MILLISECONDS);
            client.settle();
        }
    }

    long bufferBytes() {
        return buffers.metric().usedDirectMemory() + buffers.metric().usedHeapMemory();
    }

    /** Closes all connections, and checks that they have given back everything. */
    public void disconnectAll() {
        for (var client : clients) {
            client.disconnect();
            client.channel.finishAndReleaseAll();
        }
        clients.clear();
        if (limits.connectionCount() != 0 || bufferBytes() != 0) {
            throw new AssertionError(
                    limits.connectionCount() + " connections and " + bufferBytes() + " bytes are left");
        }
    }

    @Override
    public void close() {
        disconnectAll();
        logins.close();
    }

    /** A request with its size in front. */
    public static byte[] framed(ApiMessage request, int version) {
        return framed(RawClient.frame(request, version, 1));
    }

    public static byte[] framed(byte[] bytes) {
        return ByteBuffer.allocate(Integer.BYTES + bytes.length)
                .putInt(bytes.length)
                .put(bytes)
                .array();
    }

    public static byte[] joined(byte[]... parts) {
        var all = new ByteArrayOutputStream();
        List.of(parts).forEach(all::writeBytes);
        return all.toByteArray();
    }

    public static SaslHandshakeRequest handshake(String mechanism) {
        return new SaslHandshakeRequest().mechanism(mechanism);
    }

    public static SaslAuthenticateRequest plain(String user, String password) {
        return new SaslAuthenticateRequest().authBytes(("\0" + user + "\0" + password).getBytes(UTF_8));
    }

    /** The client's end of a connection. */
    public final class Client {
        final EmbeddedChannel channel = new EmbeddedChannel();
        private final ByteArrayOutputStream received = new ByteArrayOutputStream();
        private int readBytes;

        private Client(String listenerName, InetAddress from) {
            channel.config().setAllocator(buffers);
            channel.freezeTime();
            pipeline.addTo(
                    channel,
                    new Connection(
                            1,
                            listenerName,
                            from,
                            Runnable::run,
                            pipeline.registry().authorizer()));
            channel.pipeline().fireChannelActive();
        }

        /** Sends bytes in one piece, and lets the broker do all that it can do now. */
        public Client send(byte[]... parts) {
            deliver(parts);
            settle();
            return this;
        }

        /** Lets the broker do one step of a login, which may be that of another client. */
        Client oneStep() {
            requestThreads.remove().run();
            channel.runPendingTasks();
            return this;
        }

        /** Sends bytes, but does not let the request threads run. */
        void deliver(byte[]... parts) {
            var bytes = joined(parts);
            if (channel.isOpen()) {
                channel.writeInbound(buffers.heapBuffer(bytes.length).writeBytes(bytes));
            }
        }

        private void settle() {
            channel.runPendingTasks();
            while (!requestThreads.isEmpty()) {
                requestThreads.remove().run();
                channel.runPendingTasks();
            }
        }

        /** The response to a request; null if none has come. */
        ApiMessage call(ApiMessage request, int version) {
            return send(framed(request, version))
                    .response(ApiKey.of(request.apiKey()).orElseThrow(), version);
        }

        /** The next response; null if none has come. */
        ApiMessage response(ApiKey api, int version) {
            var frame = frame();
            if (frame == null) {
                return null;
            }
            var reader = new WireReader(frame);
            ResponseHeader.read(reader, api.responseHeaderVersion((short) version));
            return api.readResponse(reader, (short) version);
        }

        /** The next frame; null if none has come. */
        ByteBuffer frame() {
            for (ByteBuf bytes = channel.readOutbound(); bytes != null; bytes = channel.readOutbound()) {
                received.writeBytes(ByteBufUtil.getBytes(bytes));
                bytes.release();
            }
            var rest = ByteBuffer.wrap(received.toByteArray()).position(readBytes);
            if (!rest.hasRemaining()) {
                return null;
            }
            int size = rest.getInt();
            readBytes = rest.position() + size;
            return rest.slice(rest.position(), size);
        }

        /** Sends a handshake and a password, and returns the response to the password. */
        ApiMessage logIn(String user) {
            call(handshake("PLAIN"), 1);
            return call(plain(user, PASSWORD), 2);
        }

        boolean isOpen() {
            return channel.isOpen();
        }

        @SuppressWarnings("FutureReturnValueIgnored") // An embedded channel closes at once.
        void disconnect() {
            channel.unsafe().close(channel.newPromise());
            settle();
        }
    }

    private static final class OnlyTheNode implements Authorizer {
        @Override
        public boolean allows(
                RequestContext context, AclOperation operation, ResourceType type, String name, boolean audited) {
            return allowsAny(context, operation, type);
        }

        @Override
        public boolean allowsAny(RequestContext context, AclOperation operation, ResourceType type) {
            return context.principal().name().equals("node");
        }
    }

    private final class Heartbeats implements Handler<ApiMessage> {
        @Override
        public ApiKey api() {
            return ApiKey.HEARTBEAT;
        }

        @Override
        public Declaration declaration() {
            return new Declaration(Access.FOR_ALL, Cost.PER_BYTE, Ordering.OVERLAPPING);
        }

        @Override
        public CompletionStage<HeartbeatResponse> handle(RequestContext context, ApiMessage request) {
            handled.add(context);
            return heartbeat;
        }

        @Override
        public HeartbeatResponse failure(RequestContext context, ApiMessage request, ErrorCode error) {
            return new HeartbeatResponse().errorCode(error.code());
        }
    }
}
