package io.barnabas.broker.network.admission;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.quota.ConnectionQuotas;
import io.barnabas.broker.quota.ConnectionQuotas.Verdict;
import io.barnabas.broker.request.Connection;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.AttributeKey;
import io.netty.util.ReferenceCountUtil;

/**
 * Delays or closes a new connection that is over a limit of {@link ConnectionQuotas}; others do not get this handler.
 * On a listener that nodes use, the first request decides: a node is spared, so that clients never keep the cluster
 * from electing and replicating. Used on the connection's thread.
 */
public final class AddressGate extends ChannelDuplexHandler {
    /** Outlives the pipeline, whose last requests are decoded while it is being closed. */
    private static final AttributeKey<AddressGate> GATE = AttributeKey.valueOf(AddressGate.class, "gate");

    /** Enough for a TLS handshake and a login. */
    private static final long FIRST_REQUEST_MS = 20_000;

    private enum State {
        /** The first request will tell whether this is a node. */
        UNDECIDED,
        /** Waits for its turn, and gets no response until then. */
        DELAYED,
        OPEN,
        REFUSED
    }

    private final Channel channel;
    private final Verdict verdict;
    private final ConnectionQuotas quotas;
    private final ClosingReports closings;
    private final Runnable close = this::close;
    private ChannelHandlerContext context;
    private State state;
    private Future<?> timer;

    private AddressGate(
            Channel channel, Verdict verdict, boolean mayBeNode, ConnectionQuotas quotas, ClosingReports closings) {
        this.channel = channel;
        this.verdict = verdict;
        this.quotas = quotas;
        this.closings = closings;
        if (mayBeNode && !verdict.evenForNodes()) {
            state = State.UNDECIDED;
        } else {
            state = verdict.refusal() == null ? State.DELAYED : State.REFUSED;
            channel.config().setAutoRead(false);
        }
    }

    /** Counts the connection. If it is over a limit, appends the handler to its pipeline, in front of all that read. */
    @SuppressWarnings("FutureReturnValueIgnored") // The listener is all that waits.
    public static void addTo(
            Channel channel,
            Connection connection,
            ConnectionQuotas counts,
            ListenerRole role,
            ClosingReports closings) {
        if (counts == null) {
            return;
        }
        var listener = connection.listenerName();
        var verdict = counts.opened(listener, role != ListenerRole.INTER_BROKER, connection.clientAddress());
        if (verdict.refusal() == null) {
            channel.closeFuture().addListener(closed -> counts.closed(listener, connection.clientAddress()));
        }
        if (verdict.refusal() != null || verdict.delayMs() > 0) {
            var gate = new AddressGate(channel, verdict, role != ListenerRole.CLIENTS, counts, closings);
            channel.attr(GATE).set(gate);
            channel.pipeline().addLast(gate);
        }
    }

    /** Returns whether the connection may stay, now that its first request has come. If not, closes it. */
    static boolean admits(Channel channel, boolean isNode) {
        return !channel.hasAttr(GATE) || channel.attr(GATE).get().decide(isNode);
    }

    private boolean decide(boolean isNode) {
        if (state == State.UNDECIDED) {
            endWait();
            if (isNode) {
                state = State.OPEN;
            } else if (verdict.refusal() == null) {
                state = State.DELAYED;
                after(verdict.delayMs(), this::open);
            } else {
                state = State.REFUSED;
                close();
            }
        }
        return state != State.REFUSED;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        this.context = context;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        if (state == State.REFUSED) {
            // The other handlers never see it, so it takes no place under max.connections.
            closeAfter(verdict.delayMs());
            return;
        }
        if (state == State.DELAYED) {
            after(verdict.delayMs(), () -> {
                open();
                channel.config().setAutoRead(true);
            });
        } else if (verdict.refusal() != null) {
            closeAfter(FIRST_REQUEST_MS);
        }
        context.fireChannelActive();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        if (state == State.REFUSED) {
            // Epoll reads what a client has sent when it disconnects, even if reading is turned off.
            ReferenceCountUtil.release(bytes);
        } else {
            context.fireChannelRead(bytes);
        }
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        if (state != State.DELAYED) {
            context.flush();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        endWait();
        context.fireChannelInactive();
    }

    private void open() {
        state = State.OPEN;
        context.flush();
    }

    private void closeAfter(long ms) {
        if (ms == 0) {
            close();
        } else {
            after(ms, close);
            quotas.lingers(close);
        }
    }

    private void after(long ms, Runnable task) {
        if (channel.isOpen()) {
            timer = context.executor().schedule(task, ms, TimeUnit.MILLISECONDS);
        }
    }

    private void endWait() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
            quotas.lingersNoMore(close);
        }
    }

    /** Any thread. */
    @SuppressWarnings("FutureReturnValueIgnored") // Nothing waits for the close.
    private void close() {
        if (channel.isOpen()) {
            closings.closing(channel.remoteAddress(), verdict.refusal());
            channel.close();
        }
    }
}
