package io.barnabas.broker.network.admission;

import java.net.InetAddress;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.security.sasl.SecuredListener;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.Future;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a connection within the limits of {@link PreAuthConnections}, and within its time, until it has logged in. On a listener
 * without SASL, the TLS handshake is the login. This handler stands behind those of TLS, and removes itself after the
 * login. Used on the connection's thread.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Nothing waits for a close.
public final class PreAuthHandler extends ChannelInboundHandlerAdapter {
    /** The time for the TLS handshake, and again for SASL. */
    public static final long LOGIN_MS = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(PreAuthHandler.class);

    private final PreAuthConnections strangers;
    private final SecuredListener listener;
    private final InetAddress address;
    private final ConnectionAdmission admission;
    private final ClosingReports closings;
    private ChannelHandlerContext context;
    private Future<?> deadline;
    private long receivedBytes;

    public PreAuthHandler(
            PreAuthConnections strangers,
            SecuredListener listener,
            InetAddress address,
            ConnectionAdmission admission,
            ClosingReports closings) {
        this.strangers = strangers;
        this.listener = listener;
        this.address = address;
        this.admission = admission;
        this.closings = closings;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        this.context = context;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        var oldest = strangers.enter(this, address);
        if (oldest != null) {
            oldest.evict("too many connections have not logged in yet, and it was the oldest of the address with most");
        }
        startClock();
        context.fireChannelActive();
    }

    private void startClock() {
        stopClock();
        deadline = context.executor().schedule(this::timeOut, LOGIN_MS, TimeUnit.MILLISECONDS);
    }

    private void stopClock() {
        if (deadline != null) {
            deadline.cancel(false);
        }
    }

    /** Health checks connect without logging in, so this is no warning. */
    private void timeOut() {
        LOG.debug(
                "Closing the connection from {}: it did not log in in time",
                context.channel().remoteAddress());
        listener.counts().dropped().increment();
        context.channel().close();
    }

    /** Any thread. */
    private void evict(String why) {
        listener.counts().dropped().increment();
        closings.closing(context.channel().remoteAddress(), why);
        try {
            context.channel().close();
        } catch (RejectedExecutionException e) {
            // The node is shutting down, and closes all connections.
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake) {
            if (!handshake.isSuccess()) {
                if (!(handshake.cause() instanceof ClosedChannelException)) {
                    listener.counts().failed().increment();
                }
            } else if (!listener.protocol().usesSasl()) {
                loggedIn();
            } else if (context.channel().isActive()) {
                startClock();
            }
        }
        context.fireUserEventTriggered(event);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!listener.protocol().usesSasl()) {
            // The handshake has not succeeded, or the connection was not admitted.
            ((ByteBuf) message).release();
            context.channel().close();
            return;
        }
        receivedBytes += ((ByteBuf) message).readableBytes();
        if (receivedBytes > PreAuthConnections.FREE_BYTES) {
            strangers
                    .hasSent(this, receivedBytes)
                    .forEach(
                            oldest -> oldest.evict("the connections that have not logged in yet take too much memory"));
        }
        context.fireChannelRead(message);
    }

    /** Ends the limits for strangers. Returns false if the connection is closed instead. */
    public boolean loggedIn() {
        var farewell = context.channel().isActive() ? strangers.loggedIn(this) : PreAuthConnections.Farewell.TOO_LATE;
        if (farewell == PreAuthConnections.Farewell.TOO_LATE) {
            context.channel().close();
            return false;
        }
        stopClock();
        listener.counts().successful().increment();
        if (!admission.count(farewell == PreAuthConnections.Farewell.DESCRIPTOR)) {
            return false;
        }
        context.pipeline().remove(this);
        return true;
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        stopClock();
        strangers.leave(this);
        context.fireChannelInactive();
    }
}
