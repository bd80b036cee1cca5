package io.barnabas.broker.network;

import io.barnabas.broker.pool.AddressGroups;
import io.barnabas.broker.request.ClientPrincipal;
import io.barnabas.broker.request.Connection;
import io.barnabas.broker.security.principal.ForeignBuilder;
import io.barnabas.protocol.message.ApiKey;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;

/**
 * On a listener with a principal builder and without SASL, holds the first request of a connection until the builder
 * has answered. A health check that only connects does not reach the plugin. Used on the connection's thread.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Nothing waits for a close.
final class PrincipalGate extends ChannelDuplexHandler {
    private final ForeignBuilder builder;
    private final Connection connection;
    private final ClosingLog closings;

    /** Null unless a request waits. */
    private Frame first;

    private boolean hasInputEnded;

    PrincipalGate(ForeignBuilder builder, Connection connection, ClosingLog closings) {
        this.builder = builder;
        this.connection = connection;
        this.closings = closings;
    }

    boolean takesMore() {
        return first == null;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        var channel = context.channel();
        if (first != null || !channel.isActive()) {
            // The decoder passes on all that it has when the client disconnects.
            ((Frame) message).release();
            return;
        }
        first = (Frame) message;
        context.pipeline().addFirst(new HeldFlushes());
        var address = connection.clientAddress();
        var tls = LoginPluginCalls.tlsOf(channel);
        var call = builder.ofConnections().call(AddressGroups.of(address), () -> builder.withoutSasl(address, tls));
        LoginPluginCalls.await(channel, call, principal -> open(context, principal), why -> {
            closings.failedLogin(channel.remoteAddress(), "principal builder: " + why);
            channel.close();
        });
    }

    private void open(ChannelHandlerContext context, ClientPrincipal principal) {
        if (!context.channel().isActive()) {
            return;
        }
        var frames = context.pipeline().get(FrameDecoder.class);
        var frame = first;
        first = null;
        connection.authenticatedAs(principal);
        context.pipeline().remove(this);
        context.fireChannelRead(frame);
        frames.resume();
        allowFlushes(context);
        if (hasInputEnded) {
            context.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        }
    }

    /** TLS closes a connection only when its close_notify is flushed, or after a timeout. */
    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        allowFlushes(context);
        context.close(promise);
    }

    private static void allowFlushes(ChannelHandlerContext context) {
        if (context.pipeline().get(HeldFlushes.class) != null) {
            context.pipeline().remove(HeldFlushes.class);
        }
    }

    private static boolean isProduce(Frame frame) {
        return frame.sizeBytes() >= Short.BYTES
                && frame.bytes().getShort(frame.bytes().readerIndex()) == ApiKey.PRODUCE.id();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent && mayHoldRecords(context)) {
            // A producer with acks=0 may leave at once. A close before the builder has answered would drop its records.
            hasInputEnded = true;
        } else {
            context.fireUserEventTriggered(event);
        }
    }

    private boolean mayHoldRecords(ChannelHandlerContext context) {
        return first != null
                && (isProduce(first)
                        || context.pipeline().get(FrameDecoder.class).hasWaitingBytes());
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        if (first != null) {
            first.release();
        }
    }

    /** TLS answers a client's close_notify. If that client has left, it resets the connection, and Netty closes it. */
    private static final class HeldFlushes extends ChannelOutboundHandlerAdapter {
        @Override
        public void flush(ChannelHandlerContext context) {}

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            context.flush();
        }
    }
}
