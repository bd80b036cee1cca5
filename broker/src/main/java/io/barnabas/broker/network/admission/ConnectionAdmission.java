package io.barnabas.broker.network.admission;

import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

import io.barnabas.broker.pool.PoolSizes;
import io.barnabas.broker.request.ApiVersionsResponder;
import io.barnabas.broker.request.ClientPrincipal;
import io.barnabas.broker.request.Connection;
import io.barnabas.broker.request.RequestContext;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/**
 * Decides whether a new connection may stay. One above {@code max.connections} or without a file descriptor is closed at
 * once, unless other nodes use its listener. Then its first request decides: a node stays, so that clients never keep
 * the cluster from electing and replicating. On a listener with TLS or SASL, a connection counts
 * only from its login on; until then it is a {@link PreAuthHandler}. At a limit, a user that has logged in takes the place of
 * the oldest connection of the user that has most, if that has more than it would. Used on the connection's thread.
 */
public final class ConnectionAdmission extends ChannelInboundHandlerAdapter {
    /** The client ids with which nodes connect. They tell nodes from careless clients, and are no proof. */
    private static final Pattern NODE = Pattern.compile("(broker|controller|controller-client)-\\d+");

    private static final long FIRST_REQUEST_MS = 5_000;

    private final ConnectionCount count;
    private final Connection connection;
    private final ListenerRole role;
    private final boolean awaitsLogin;
    private final ClosingReports closings;
    private final Runnable whenNode;
    private ChannelHandlerContext context;
    private boolean counted;
    /** Where this connection's descriptor comes from; null if it has none. */
    private DescriptorSlots descriptor;
    /** Why a client may not stay; null if it may. */
    private String excess;

    private Future<?> deadline;

    private boolean admitted;

    /**
     * Creates the handler of one connection.
     *
     * @param awaitsLogin whether somebody else calls {@link #count} when the client has logged in
     * @param whenNode runs if the connection turns out to come from another node
     */
    public ConnectionAdmission(
            ConnectionCount count,
            Connection connection,
            ListenerRole role,
            boolean awaitsLogin,
            ClosingReports closings,
            Runnable whenNode) {
        this.count = count;
        this.connection = connection;
        this.role = role;
        this.awaitsLogin = awaitsLogin;
        this.closings = closings;
        this.whenNode = whenNode;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        this.context = context;
        // A login is of no use if the connection will be refused after it.
        boolean waits = awaitsLogin && (role != ListenerRole.CLIENTS || count.mayHaveRoom());
        if (waits) {
            context.fireChannelActive();
        } else if (awaitsLogin) {
            excess = tooMany();
            refuse();
        } else if (count(false)) {
            context.fireChannelActive();
        }
    }

    /**
     * Counts the connection against the limits. Returns false if it was closed.
     *
     * @param hasDescriptor whether the connection brings one of {@link ConnectionCount#descriptors} along
     */
    boolean count(boolean hasDescriptor) {
        counted = true;
        descriptor = hasDescriptor ? count.descriptors() : null;
        if (count.opened() > count.max() && role != ListenerRole.INTER_BROKER) {
            excess = tooMany();
        } else if (!take(count.descriptors())) {
            excess = withoutDescriptor();
        }
        if (connection.principal().proof() != ClientPrincipal.Proof.NONE) {
            countForUser(connection.principal().text());
        }
        if (excess != null) {
            if (role == ListenerRole.CLIENTS) {
                refuse();
                return false;
            }
            awaitFirstRequest();
        }
        return true;
    }

    private void countForUser(String principal) {
        var other = excess == null ? null : count.ofUsers().evictFor(principal, 1);
        if (other != null) {
            other.makeRoom(excess);
            excess = null;
            if (descriptor == null) {
                descriptor = count.descriptors();
                descriptor.takeInAdvance();
            }
        }
        if (excess == null) {
            count.ofUsers().take(principal, this, 1);
        }
    }

    /** Any thread. */
    @SuppressWarnings("FutureReturnValueIgnored") // Nothing waits for the close.
    private void makeRoom(String limit) {
        closings.closing(
                context.channel().remoteAddress(),
                "its user has most connections, another user needs one, and " + limit);
        if (!context.channel().eventLoop().isShuttingDown()) {
            context.channel().close();
        }
    }

    private String tooMany() {
        return "max.connections=" + count.max() + " is reached";
    }

    private String withoutDescriptor() {
        if (count.descriptors().limit() == PoolSizes.connections()) {
            return PoolSizes.connections()
                    + " are open, and the heap has no room for more. Raise -Xmx in KAFKA_HEAP_OPTS";
        }
        return count.descriptors().limit()
                + " are open, and the remaining file descriptors are reserved for files and for other nodes. Raise the"
                + " limit of open files: `ulimit -n`, or LimitNOFILE of a systemd unit";
    }

    private boolean take(DescriptorSlots slots) {
        if (descriptor == null && slots.tryTake()) {
            descriptor = slots;
        }
        return descriptor != null;
    }

    private void awaitFirstRequest() {
        deadline = context.executor().schedule(this::refuse, FIRST_REQUEST_MS, TimeUnit.MILLISECONDS);
        var oldest = count.undecided(this);
        if (oldest == null) {
            return;
        }
        var thread = oldest.context.executor();
        if (thread.inEventLoop()) {
            oldest.refuse();
            return;
        }
        try {
            thread.execute(oldest::refuse);
        } catch (RejectedExecutionException e) {
            // The node is shutting down, and closes all connections.
        }
    }

    /** Returns whether the connection may stay, which its first request decides. If not, closes it. */
    public boolean admits(RequestContext request) {
        admitted = admitted || decide(request);
        return admitted;
    }

    private boolean decide(RequestContext request) {
        boolean isNode = role != ListenerRole.CLIENTS
                && NODE.matcher(request.clientId()).matches()
                && ApiVersionsResponder.mayBeNode(request);
        if (!AddressGate.admits(context.channel(), isNode)) {
            return false;
        }
        if (isNode) {
            count.ofUsers().remove(this);
            if (excess != null) {
                endWait();
                excess = take(count.descriptors()) || take(count.reserve()) ? null : withoutDescriptor();
            }
            whenNode.run();
        }
        refuse();
        return excess == null;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // Nothing waits for the close.
    private void refuse() {
        if (excess != null && context.channel().isOpen()) {
            closings.closing(context.channel().remoteAddress(), excess);
            context.channel().close();
        }
    }

    private void endWait() {
        if (deadline != null) {
            deadline.cancel(false);
            deadline = null;
            count.decided(this);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        // Requests that still wait are passed on first, and may take a descriptor.
        context.fireChannelInactive();
        endWait();
        if (counted) {
            counted = false;
            count.ofUsers().remove(this);
            count.closed();
        }
        if (descriptor != null) {
            descriptor.give();
            descriptor = null;
        }
    }
}
