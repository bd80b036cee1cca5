package io.barnabas.broker.network.peer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;

import io.barnabas.broker.client.connection.ConnectionHandshake;
import io.barnabas.broker.client.connection.ConnectionHandshake.Step;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.client.security.ClientTlsFailures;
import io.barnabas.broker.network.FrameEncoder;
import io.barnabas.broker.network.socket.PeerSockets;
import io.barnabas.broker.peer.Peers;
import io.barnabas.broker.text.TerminalEscapes;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ApiVersionsRequest;
import io.barnabas.protocol.message.ApiVersionsResponse;
import io.barnabas.protocol.message.DescribeClusterRequest;
import io.barnabas.protocol.message.DescribeClusterResponse;
import io.barnabas.protocol.message.MetadataRequest;
import io.barnabas.protocol.message.MetadataResponse;
import io.barnabas.protocol.mirror.SourceVersions;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.MalformedMessageException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/**
 * Carries the {@link ConnectionHandshake} of a connection to another node, or a later login. ApiVersions names the cluster and
 * the node that should answer (KIP-1242). Any other node refuses it, for example one that has taken over the address,
 * and gets no password. This is the first handler behind TLS, and it removes itself when the connection is ready. Used on
 * the connection's thread.
 *
 * <p>The source of a mirror may be too old for KIP-1242, so it is also asked for its cluster id, after the login.
 */
final class PeerHandshake extends ChannelInboundHandlerAdapter {
    private static final String WRONG_NODE = "another node answers at this address";
    /** A Barnabas source must take this broker for a client, and not for one of its nodes. */
    private static final String CLIENT_SOFTWARE_NAME = "barnabas-mirror";

    private static final int CORRELATION_ID = 0;
    private static final short DESCRIBE_CLUSTER_VERSION = 1;
    private static final byte BROKERS = 1;
    private static final byte CONTROLLERS = 2;

    /** Fails with an IOException whose message is a sentence in which "it" is the other side. */
    final CompletableFuture<ConnectionHandshake> ready = new CompletableFuture<>();

    private final HostPort address;
    private final PeerSettings settings;
    private final ConnectionHandshake handshake;
    private final ByteBuf received = Unpooled.buffer();
    private ChannelHandlerContext context;
    private Step step;
    private long sentNanos;
    private boolean awaitsResponse;
    private byte endpointType = CONTROLLERS;
    private boolean checksSource;

    private PeerHandshake(HostPort address, PeerSettings settings, ConnectionHandshake handshake, Step first) {
        this.address = address;
        this.settings = settings;
        this.handshake = handshake;
        step = first;
    }

    /**
     * For a new connection.
     *
     * @param nodeId the node that should answer; negative for a bootstrap server, which may be any node
     * @param asksForLogin see {@link ConnectionHandshake#askForLogin}
     */
    static PeerHandshake of(int nodeId, HostPort address, PeerSettings settings, boolean asksForLogin) {
        boolean isClient = settings.security().isClient();
        var request = new ApiVersionsRequest()
                .clientSoftwareName(isClient ? CLIENT_SOFTWARE_NAME : Peers.SOFTWARE_NAME)
                .clientSoftwareVersion(settings.softwareVersion());
        if (nodeId >= 0 && settings.clusterId() != null) {
            request.clusterId(settings.clusterId()).nodeId(nodeId);
        }
        var mechanism = settings.security().login().map(PeerLogin::mechanism).orElse(null);
        var handshake =
                new ConnectionHandshake(request, ApiKey.API_VERSIONS.highestVersion(), address.host(), mechanism);
        if (asksForLogin) {
            handshake.askForLogin();
        }
        var greeting = new PeerHandshake(address, settings, handshake, handshake.first());
        greeting.checksSource = isClient;
        return greeting;
    }

    /** For an open connection whose session will end. It must have no request under way. */
    static PeerHandshake again(ConnectionHandshake handshake, HostPort address, PeerSettings settings) {
        return new PeerHandshake(address, settings, handshake, handshake.login());
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        this.context = context;
        if (context.channel().isActive()) {
            ask(step);
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        PeerSockets.detectSilence(context.channel());
        ask(step);
        context.fireChannelActive();
    }

    private void ask(Step next) {
        step = next;
        sentNanos = context.executor().ticker().nanoTime();
        awaitsResponse = true;
        FrameEncoder.write(
                context,
                FrameEncoder.request(
                        step.api(), step.version(), CORRELATION_ID, settings.clientId(), step.request(), 0));
        context.flush();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        var bytes = (ByteBuf) message;
        if (!ready.isDone()) {
            received.writeBytes(bytes);
        }
        bytes.release();
        if (ready.isDone() || (awaitsResponse && received.readableBytes() < Integer.BYTES)) {
            return;
        }
        int sizeBytes = awaitsResponse ? received.getInt(0) : -1;
        if (sizeBytes < 0
                || sizeBytes > ConnectionHandshake.MAX_RESPONSE_BYTES
                || received.readableBytes() > Integer.BYTES + sizeBytes) {
            fail("it does not answer like a node with " + settings.security().protocol());
        } else if (received.readableBytes() == Integer.BYTES + sizeBytes) {
            var response = new byte[sizeBytes];
            received.getBytes(Integer.BYTES, response).clear();
            awaitsResponse = false;
            answered(ByteBuffer.wrap(response));
        }
    }

    private void answered(ByteBuffer bytes) {
        ApiMessage response;
        try {
            response = step.read(bytes, CORRELATION_ID);
        } catch (MalformedMessageException e) {
            fail(PeerCall.whyMalformed(step.api(), step.version(), e));
            return;
        }
        if (response instanceof DescribeClusterResponse cluster) {
            explainWrongNode(cluster);
        } else if (response instanceof MetadataResponse source) {
            checkSource(source.clusterId());
        } else if (response instanceof ApiVersionsResponse versions
                && versions.errorCode() == ErrorCode.REBOOTSTRAP_REQUIRED.code()) {
            askCluster();
        } else if (handshake.mayBlock(response)) {
            onLoginThread(response);
        } else {
            after(response).run();
        }
    }

    private void onLoginThread(ApiMessage response) {
        try {
            settings.security().login().orElseThrow().thread().execute(() -> {
                if (!ready.isDone()) {
                    onOwnThread(after(response));
                }
            });
        } catch (RejectedExecutionException e) {
            fail("this node is shutting down");
        }
    }

    private void onOwnThread(Runnable task) {
        try {
            context.executor().execute(task);
        } catch (RejectedExecutionException e) {
            ready.completeExceptionally(new IOException("this node is shutting down", e));
        }
    }

    /** Any thread. Passes a response to the handshake, and returns what the connection's thread must do then. */
    private Runnable after(ApiMessage response) {
        try {
            var next = handshake.after(response, sentNanos);
            return () -> proceed(next);
        } catch (IOException e) {
            return () -> fail(e);
        } catch (RuntimeException e) {
            return () ->
                    fail(new IOException("the login failed with " + e.getClass().getName(), e));
        }
    }

    private void proceed(Step next) {
        if (ready.isDone()) {
            return;
        }
        if (next != null) {
            ask(next);
        } else if (checksSource) {
            askSource();
        } else {
            context.pipeline().remove(this);
            ready.complete(handshake);
        }
    }

    private void askSource() {
        checksSource = false;
        short version = handshake.versionOf(ApiKey.METADATA);
        if (version == ConnectionHandshake.NO_VERSION) {
            fail("this port is for controllers. Use the port for clients");
        } else if (!SourceVersions.suffice((api, oldest) -> handshake.versionOf(api) >= oldest)) {
            fail("it is too old. A source needs " + SourceVersions.NEEDED);
        } else {
            ask(new Step(new MetadataRequest().topics(List.of()), version));
        }
    }

    private void checkSource(String clusterId) {
        if (settings.clusterId().equals(clusterId)) {
            proceed(null);
        } else {
            fail("the address leads to another cluster, " + TerminalEscapes.name(String.valueOf(clusterId))
                    + ". The source has the id " + settings.clusterId());
        }
    }

    /**
     * A node of another cluster is a mistake of the user, who needs its cluster id to find it. With SASL, only a login
     * would get that answer.
     */
    private void askCluster() {
        if (settings.security().isClient()) {
            fail("the address leads to another cluster, or to another broker");
        } else if (settings.security().protocol().usesSasl()) {
            fail(WRONG_NODE);
        } else {
            ask(new Step(new DescribeClusterRequest().endpointType(endpointType), DESCRIBE_CLUSTER_VERSION));
        }
    }

    private void explainWrongNode(DescribeClusterResponse response) {
        if (response.errorCode() == ErrorCode.MISMATCHED_ENDPOINT_TYPE.code() && endpointType == CONTROLLERS) {
            endpointType = BROKERS;
            askCluster();
        } else if (response.errorCode() != ErrorCode.NONE.code()
                || response.clusterId().equals(settings.clusterId())) {
            fail(WRONG_NODE);
        } else {
            fail("the node at this address belongs to the cluster " + response.clusterId() + ", and this node to "
                    + settings.clusterId() + ". Correct the address, or format the node that is wrong");
        }
    }

    /** Whether the connection is open, and the right node has not answered yet. */
    boolean isUnderWay() {
        return isOpen() && !logsIn();
    }

    /** Whether the connection is open, and not ready yet. */
    boolean isOpen() {
        return context != null && context.channel().isActive() && !ready.isDone();
    }

    private boolean logsIn() {
        return step.api() == ApiKey.SASL_HANDSHAKE || step.api() == ApiKey.SASL_AUTHENTICATE;
    }

    /** What the other side has not done yet. */
    String whatIsMissing() {
        return logsIn()
                ? "the login did not end"
                : "it did not answer " + (step.api() == ApiKey.METADATA ? "Metadata" : "ApiVersions");
    }

    /** Closes the connection, unless it is ready. */
    void fail(String why) {
        fail(new IOException(why));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // Nothing waits for the close.
    private void fail(IOException why) {
        if (ready.completeExceptionally(why) && context != null) {
            context.close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (settings.security().protocol().usesTls()) {
            ClientTlsFailures.refusalIn(cause, address.host()).ifPresent(this::fail);
        }
        if (cause.getMessage() == null) {
            closed();
        } else {
            fail("the connection broke: " + cause.getMessage());
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        closed();
        context.fireChannelInactive();
    }

    private void closed() {
        if (step.api() == ApiKey.METADATA && !settings.security().protocol().usesSasl()) {
            fail("it closed the connection, as it does if it requires a login with SASL");
            return;
        }
        fail(
                step.api() == ApiKey.API_VERSIONS
                        ? "it closed the connection at once (this node uses "
                                + settings.security().protocol() + ")"
                        : "it closed the connection");
    }
}
