package io.barnabas.broker.network;

import java.nio.ByteBuffer;

import io.barnabas.broker.client.WebUiClientIds;
import io.barnabas.broker.network.admission.ConnectionAdmission;
import io.barnabas.broker.network.memory.UnreadBuffers;
import io.barnabas.broker.request.Connection;
import io.barnabas.broker.request.Handler;
import io.barnabas.broker.request.HandlerRegistry;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.heap.HeapShare;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.RequestHeader;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.MalformedMessageException;
import io.barnabas.protocol.wire.WireReader;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/**
 * Turns frames into requests by reading their headers. Like Kafka, it closes the connection if it cannot parse a
 * request: unknown keys, versions out of range, malformed headers and bodies. Only ApiVersions requests of newer
 * versions get a response (KIP-511).
 */
public final class RequestDecoder extends ChannelInboundHandlerAdapter {
    private static final int KEY_AND_VERSION_BYTES = 2 * Short.BYTES;
    /** A client id may have 32 KiB, which an idle connection must not keep. */
    private static final int MAX_KEPT_ID_CHARS = 256;
    /**
     * The most heap that one message may take. Even if every thread handles such a request, whose response may be
     * several times larger, most of the heap remains free.
     */
    public static final long MAX_HEAP_BYTES = HeapShare.REQUEST.bytes();

    private final HandlerRegistry registry;
    private final Connection connection;
    private final ConnectionAdmission admission;
    private final ClosingLog closings;
    private final ResponseSequencer responses;
    private final LeftoverRequests leftovers;
    private ChannelHandlerContext context;
    private String lastClientId = "";
    private boolean isObserved;

    RequestDecoder(
            HandlerRegistry registry,
            Connection connection,
            ConnectionAdmission admission,
            ClosingLog closings,
            ResponseSequencer responses,
            UnreadBuffers unread) {
        this.admission = admission;
        this.registry = registry;
        this.connection = connection;
        this.closings = closings;
        this.responses = responses;
        this.leftovers = new LeftoverRequests(connection, unread, this::pass);
    }

    LeftoverRequests leftovers() {
        return leftovers;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        this.context = context;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (context.channel().isActive()) {
            pass((Frame) message);
        } else {
            leftovers.add((Frame) message);
        }
    }

    /** Returns false if the request was refused. */
    private boolean pass(Frame frame) {
        Request request = null;
        try {
            request = decode(context, frame);
        } catch (MalformedMessageException e) {
            closings.closing(context.channel().remoteAddress(), e.getMessage());
            context.close();
        } finally {
            if (request == null) {
                frame.release();
            }
        }
        if (request == null) {
            return false;
        }
        if (admission.admits(request.context())) {
            if (!isObserved && !connection.isClosed()) {
                isObserved = true;
                connection.observer().connected(connection);
            }
            responses.accept(request);
            return true;
        }
        frame.release();
        return false;
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        connection.closed();
        context.fireChannelInactive();
    }

    /** Returns null if it has closed the connection. */
    private Request decode(ChannelHandlerContext channel, Frame frame) {
        ByteBuffer buffer = frame.bytes().nioBuffer();
        if (buffer.remaining() < KEY_AND_VERSION_BYTES) {
            throw new MalformedMessageException("a request of " + buffer.remaining() + " bytes has no header");
        }
        short key = buffer.getShort(0);
        short version = buffer.getShort(Short.BYTES);
        ApiKey api = ApiKey.of(key)
                .orElseThrow(() -> new MalformedMessageException("it asked for API key " + key + ", which is unknown"));
        Handler<ApiMessage> handler = registry.find(key);
        if (handler == null) {
            refuse(channel, "it asked for " + api + ", which this broker does not offer");
            return null;
        }
        boolean supported = version >= handler.lowestVersion() && version <= handler.highestVersion();
        if (!supported && handler.newerVersionResponse() == null) {
            refuse(
                    channel,
                    "it asked for " + api + " version " + version + "; this broker answers versions "
                            + handler.lowestVersion() + " to " + handler.highestVersion());
            return null;
        }
        var reader = WireReader.consuming(buffer, MAX_HEAP_BYTES);
        reader.expect(lastClientId);
        RequestHeader header;
        try {
            header = RequestHeader.read(reader, api.requestHeaderVersion(version));
        } catch (MalformedMessageException e) {
            throw new MalformedMessageException(
                    "the header of a " + api + " v" + version + " request is malformed: " + e.getMessage());
        }
        var clientId = header.clientId() == null ? "" : header.clientId();
        if (!clientId.equals(connection.sentClientId())) {
            connection.clientId(clientId);
        }
        lastClientId = clientId.length() <= MAX_KEPT_ID_CHARS ? clientId : "";
        var context = new RequestContext(
                connection, api, version, header.correlationId(), WebUiClientIds.withoutBrowser(clientId));
        var declaration = registry.declaration(api);
        if (supported) {
            int bodyAt = buffer.limit() - reader.remaining();
            declaration = declaration.with(handler.ordering(declaration.ordering(), version, buffer, bodyAt));
        }
        return new Request(context, handler, declaration, registry.invoker(), supported ? reader : null, frame);
    }

    private void refuse(ChannelHandlerContext context, String why) {
        closings.closing(context.channel().remoteAddress(), ErrorCode.UNSUPPORTED_VERSION, why);
        context.close();
    }
}
