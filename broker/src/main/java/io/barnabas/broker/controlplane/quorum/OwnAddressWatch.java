package io.barnabas.broker.controlplane.quorum;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.peer.Lifelines;
import io.barnabas.broker.time.Timer;
import io.barnabas.storage.runtime.Clock;

/**
 * Watches the address at which other nodes reach this controller. While a proxy at this address restarts, they cannot
 * connect, so their silence says nothing about them. Any thread.
 */
final class OwnAddressWatch implements AutoCloseable {
    /** After this node's last failed attempt, the address may be down for one more interval, and the others need two. */
    private static final long RECONNECT_MS = 3 * ProcessWatch.RETRY_MS;

    private final int nodeId;
    private final HostPort address;
    private final Lifelines lifelines;
    private final Timer timer;
    private final Clock clock;
    private volatile ProcessWatch watch;
    private boolean isClosed;

    OwnAddressWatch(int nodeId, HostPort address, Lifelines lifelines, Timer timer, Clock clock) {
        this.nodeId = nodeId;
        this.address = address;
        this.lifelines = lifelines;
        this.timer = timer;
        this.clock = clock;
    }

    /** Starts to watch, unless it has already started. A node that is alone need not call this. */
    synchronized void start() {
        if (watch == null && !isClosed) {
            watch = new ProcessWatch(nodeId, address, lifelines::connect, () -> true, timer, clock, () -> {});
        }
    }

    /** Whether the address has stopped working, or has returned too recently for all nodes to have connected again. */
    boolean isInterrupted() {
        var started = watch;
        return started != null && started.wasInterruptedWithin(RECONNECT_MS);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        if (watch != null) {
            watch.close();
        }
    }
}
