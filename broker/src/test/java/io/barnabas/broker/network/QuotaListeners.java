package io.barnabas.broker.network;

import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

import io.barnabas.broker.network.admission.LoginQueue;
import io.barnabas.broker.network.tls.NodeTls;
import io.barnabas.broker.quota.HandRunQuotas;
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
import io.barnabas.broker.security.sasl.SaslListeners;
import io.barnabas.broker.testing.RawClient;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ResponseHeader;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.WireReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;

/** The real pipelines of a node with quotas, without sockets and with a time that the test runs. */
final class QuotaListeners implements AutoCloseable {
    /** The only address whose clients have CLUSTER_ACTION. */
    static final String OF_NODES = "127.0.0.101";

    final HandRunQuotas node;
    final ConnectionLimits limits;
    /** Runs the ListGroups requests of later connections, which count as costly. */
    Executor requestThreads = Runnable::run;

    private final List<Handler<?>> handlers = new ArrayList<>();
    private final List<EmbeddedChannel> channels = new ArrayList<>();

    QuotaListeners(Map<String, String> settings) {
        this(new HandRunQuotas(settings));
    }

    QuotaListeners(HandRunQuotas node) {
        this.node = node;
        limits = new ConnectionLimits(Integer.MAX_VALUE, node::nanoTime);
        limits.interBrokerListener("INTERNAL", false);
    }

    /** Answers the requests of an API at once; null stands for no response. */
    void answer(ApiKey api, Function<ApiMessage, ApiMessage> response) {
        answerLater(api, request -> CompletableFuture.completedFuture(response.apply(request)));
    }

    void answerLater(ApiKey api, Function<ApiMessage, CompletionStage<ApiMessage>> response) {
        handlers.add(new Answering(api, response));
    }

    /** Moves the time on, and runs what is due. */
    void pass(long ms) {
        node.pass(ms);
        for (var channel : channels) {
            channel.advanceTimeBy(ms, TimeUnit.MILLISECONDS);
            channel.runPendingTasks();
            channel.runPendingTasks();
        }
    }

    Client connect(String listener, String address, String clientId) {
        var channel = new EmbeddedChannel();
        channel.freezeTime();
        channels.add(channel);
        var registry = new HandlerRegistry(handlers, new NodesByAddress());
        new ConnectionPipeline(
                        NetworkSettings.DEFAULTS,
                        listener.equals("CONTROLLER") ? limits.ofController() : limits,
                        new ListenerGuards(NodeTls.NONE, SaslListeners.NONE, node.quotas),
                        new RequestQueue(requestThreads),
                        registry,
                        new FailureLog(),
                        new RequestCounts(node.telemetry),
                        new LoginQueue(Runnable::run))
                .addTo(channel, new Connection(1, listener, parse(address), Runnable::run, registry.authorizer()));
        channel.pipeline().fireChannelActive();
        channel.runPendingTasks();
        return new Client(channel, clientId);
    }

    private static InetAddress parse(String address) {
        try {
            return InetAddress.getByName(address);
        } catch (UnknownHostException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        channels.forEach(EmbeddedChannel::finishAndReleaseAll);
    }

    /** The client's end of a connection. */
    static final class Client {
        private final EmbeddedChannel channel;
        private final String clientId;
        private final ArrayDeque<ApiKey> asked = new ArrayDeque<>();
        private int version;

        private Client(EmbeddedChannel channel, String clientId) {
            this.channel = channel;
            this.clientId = clientId;
        }

        /** Sends requests of one version, which arrive in one read. */
        Client send(int inVersion, ApiMessage... requests) {
            version = inVersion;
            var bytes = Unpooled.buffer();
            for (var request : requests) {
                var frame = RawClient.frame(request, version, 1, clientId);
                bytes.writeInt(frame.length).writeBytes(frame);
                asked.add(ApiKey.of(request.apiKey()).orElseThrow());
            }
            if (channel.isOpen()) {
                channel.writeInbound(bytes);
            }
            return this;
        }

        /** The throttle times of the responses that have arrived since the last call. */
        List<Integer> throttleTimes() {
            channel.runPendingTasks();
            channel.runPendingTasks();
            var bytes = ByteBuffer.allocate(4_096);
            for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
                bytes.put(part.nioBuffer());
                part.release();
            }
            var reader = new WireReader(bytes.flip());
            var times = new ArrayList<Integer>();
            while (reader.remaining() > 0) {
                reader.int32();
                var api = asked.remove();
                ResponseHeader.read(reader, api.responseHeaderVersion((short) version));
                times.add(api.readResponse(reader, (short) version).throttleTimeMs());
            }
            return times;
        }

        boolean isOpen() {
            return channel.isOpen();
        }

        /** Closes the transport, as a client does. The pipeline's own close would drop the bytes that wait. */
        void close() {
            channel.unsafe().close(channel.newPromise());
            channel.runPendingTasks();
        }

        /** On a socket, that is all that the broker sees of a client that closes. */
        void closeOutput() {
            channel.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
            channel.runPendingTasks();
        }
    }

    private record Answering(ApiKey api, Function<ApiMessage, CompletionStage<ApiMessage>> response)
            implements Handler<ApiMessage> {
        @Override
        public Declaration declaration() {
            return new Declaration(
                    Access.FOR_ALL,
                    api == ApiKey.LIST_GROUPS ? Cost.HIGH : Cost.PER_BYTE,
                    api == ApiKey.PRODUCE ? Ordering.OVERLAPPING : Ordering.ONE_AT_A_TIME);
        }

        @Override
        public CompletionStage<ApiMessage> handle(RequestContext context, ApiMessage request) {
            return response.apply(request);
        }
    }

    private static final class NodesByAddress implements Authorizer {
        @Override
        public boolean allows(
                RequestContext context, AclOperation operation, ResourceType type, String name, boolean audited) {
            return allowsAny(context, operation, type);
        }

        @Override
        public boolean allowsAny(RequestContext context, AclOperation operation, ResourceType type) {
            return operation != AclOperation.CLUSTER_ACTION
                    || context.clientAddress().getHostAddress().equals(OF_NODES);
        }
    }
}
