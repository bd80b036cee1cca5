package io.barnabas.broker.network;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes a connection that sent nothing for {@code connections.max.idle.ms}. A read only stores the time; it does not
 * reschedule the check.
 */
public final class IdleCloser extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(IdleCloser.class);

    private final long maxIdleNanos;
    private final LongSupplier nanoTime;
    private long lastReadNanos;
    private Future<?> check;

    /** @param maxIdleMs negative for never, as in Kafka */
    public IdleCloser(long maxIdleMs, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        maxIdleNanos = TimeUnit.MILLISECONDS.toNanos(maxIdleMs);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        lastReadNanos = nanoTime.getAsLong();
        if (maxIdleNanos >= 0) {
            checkIn(context, maxIdleNanos);
        }
        context.fireChannelActive();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        lastReadNanos = nanoTime.getAsLong();
        context.fireChannelReadComplete();
    }

    /** Counts as a read: a request that was read earlier has begun only now. */
    void active() {
        lastReadNanos = nanoTime.getAsLong();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (check != null) {
            check.cancel(false);
        }
        context.fireChannelInactive();
    }

    private void checkIn(ChannelHandlerContext context, long delayNanos) {
        check = context.executor().schedule(() -> check(context), delayNanos, TimeUnit.NANOSECONDS);
    }

    private void check(ChannelHandlerContext context) {
        long leftNanos = maxIdleNanos - (nanoTime.getAsLong() - lastReadNanos);
        if (leftNanos > 0) {
            checkIn(context, leftNanos);
        } else {
            LOG.debug("Closing the idle connection from {}", context.channel().remoteAddress());
            context.close();
        }
    }
}
