package io.barnabas.broker.network.peer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;

import io.barnabas.broker.network.FrameEncoder;
import io.barnabas.broker.network.PeerSockets;
import io.barnabas.broker.peer.Peers;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ApiVersionsRequest;
import io.barnabas.protocol.message.ApiVersionsResponse;
import io.barnabas.protocol.message.DescribeClusterRequest;
import io.barnabas.protocol.message.DescribeClusterResponse;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.MalformedMessageException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/**
 * The first exchange on a connection to another node: ApiVersions, with the ids of the cluster and of the node that
 * should answer (KIP-1242). Any other node refuses it, for example one that has taken over the address. This is the
 * first handler of the connection, and it removes itself when the right node has answered. Used on the connection's
 * thread.
 */
final class Greeting extends ChannelInboundHandlerAdapter {
    private static final int MAX_RESPONSE_BYTES = 1 << 20;
    private static final String WRONG_NODE = "another node answers at this address";
    private static final short DESCRIBE_CLUSTER_VERSION = 1;
    private static final byte BROKERS = 1;
    private static final byte CONTROLLERS = 2;

    /**
     * The newest version that both nodes know, by API key; -1 if there is none. It fails with an IOException whose
     * message is a sentence in which "it" is the other side.
     */
    final CompletableFuture<short[]> versions = new CompletableFuture<>();

    private final int nodeId;
    private final PeerSettings settings;
    private final ByteBuf received = Unpooled.buffer();
    private ChannelHandlerContext context;
    private PeerCall call;
    private byte endpointType = CONTROLLERS;

    /** @param nodeId the node that should answer; negative for a bootstrap server, which may be any node */
    Greeting(int nodeId, PeerSettings settings) {
        this.nodeId = nodeId;
        this.settings = settings;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        this.context = context;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        PeerSockets.detectSilence(context.channel());
        askVersions(ApiKey.API_VERSIONS.highestVersion());
        context.fireChannelActive();
    }

    private void askVersions(short version) {
        var request = new ApiVersionsRequest()
                .clientSoftwareName(Peers.SOFTWARE_NAME)
                .clientSoftwareVersion(settings.softwareVersion());
        if (version >= 5 && nodeId >= 0 && settings.clusterId() != null) {
            request.clusterId(settings.clusterId()).nodeId(nodeId);
        }
        ask(request, version);
    }

    private void ask(ApiMessage request, short version) {
        call = new PeerCall(request, 0, 0, null);
        call.version = version;
        FrameEncoder.write(
                context, FrameEncoder.request(call.api, version, call.correlationId, settings.clientId(), request));
        context.flush();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        var bytes = (ByteBuf) message;
        if (!versions.isDone()) {
            received.writeBytes(bytes);
        }
        bytes.release();
        if (versions.isDone() || received.readableBytes() < Integer.BYTES) {
            return;
        }
        int sizeBytes = received.getInt(0);
        if (sizeBytes < 0 || sizeBytes > MAX_RESPONSE_BYTES || received.readableBytes() > Integer.BYTES + sizeBytes) {
            fail("it does not answer like a node without TLS");
        } else if (received.readableBytes() == Integer.BYTES + sizeBytes) {
            var response = new byte[sizeBytes];
            received.getBytes(Integer.BYTES, response).clear();
            answered(ByteBuffer.wrap(response));
        }
    }

    private void answered(ByteBuffer bytes) {
        ApiMessage response;
        try {
            response = call.decode(bytes);
        } catch (MalformedMessageException e) {
            fail(call.whyMalformed(e));
            return;
        }
        if (response instanceof ApiVersionsResponse offered) {
            negotiate(offered);
        } else {
            explainWrongNode((DescribeClusterResponse) response);
        }
    }

    /** An older node responds in v0, with the versions of ApiVersions that it supports (KIP-511). */
    private void negotiate(ApiVersionsResponse response) {
        var error = ErrorCode.of(response.errorCode());
        if (error == ErrorCode.UNSUPPORTED_VERSION && call.version > 0) {
            short known = response.apiKeys().stream()
                    .filter(api -> api.apiKey() == ApiKey.API_VERSIONS.id())
                    .map(api -> api.maxVersion())
                    .findFirst()
                    .orElse((short) 0);
            askVersions((short) Math.max(0, Math.min(known, call.version - 1)));
        } else if (error == ErrorCode.REBOOTSTRAP_REQUIRED) {
            askCluster();
        } else if (error != ErrorCode.NONE) {
            fail("it answered ApiVersions with " + error);
        } else {
            context.pipeline().remove(this);
            versions.complete(common(response));
        }
    }

    /** A node of another cluster is a mistake of the user, who needs its cluster id to find it. */
    private void askCluster() {
        ask(new DescribeClusterRequest().endpointType(endpointType), DESCRIBE_CLUSTER_VERSION);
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

    private static short[] common(ApiVersionsResponse response) {
        var apis = ApiKey.values();
        var common = new short[apis[apis.length - 1].id() + 1];
        Arrays.fill(common, (short) -1);
        for (var offered : response.apiKeys()) {
            ApiKey.of(offered.apiKey()).ifPresent(api -> {
                int newest = Math.min(api.highestVersion(), offered.maxVersion());
                if (newest >= Math.max(api.lowestVersion(), offered.minVersion())) {
                    common[api.id()] = (short) newest;
                }
            });
        }
        return common;
    }

    /** Whether the connection is open, and the node has not answered yet. */
    boolean isUnderWay() {
        return call != null && !versions.isDone();
    }

    /** Closes the connection, unless the right node has answered. */
    @SuppressWarnings("FutureReturnValueIgnored") // Nothing waits for the close.
    void fail(String why) {
        if (versions.completeExceptionally(new IOException(why)) && context != null) {
            context.close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        fail("the connection broke: " + cause.getMessage());
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        fail("it closed the connection");
        context.fireChannelInactive();
    }
}
