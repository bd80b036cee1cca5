package io.barnabas.broker.network;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

import io.barnabas.broker.pool.EvictingPool;

/**
 * The connections to the listeners of a broker, or to those of a controller, and the limits of their number. {@link
 * Admission} applies them. Any thread.
 */
final class ConnectionCount {
    private static final int MAX_UNDECIDED = 16;

    private final Slots descriptors;
    private final Slots reserve = new Slots();
    private final AtomicInteger open = new AtomicInteger();
    /** Connections above a limit that have not said yet whether they come from a node; the oldest first. */
    private final Set<Admission> undecided = new LinkedHashSet<>();

    /** The connections of clients that have logged in. Those of other nodes never make room. */
    private final EvictingPool<Admission> ofUsers = new EvictingPool<>(Long.MAX_VALUE);

    private volatile int max;

    /** @param descriptors those that all listeners of the process share */
    ConnectionCount(int max, Slots descriptors) {
        this.max = max;
        this.descriptors = descriptors;
    }

    /** Changes {@code max.connections}. Open connections are not closed. */
    void max(int next) {
        max = next;
    }

    int max() {
        return max;
    }

    Slots descriptors() {
        return descriptors;
    }

    /** Descriptors for connections from other nodes, when clients have taken all others. */
    Slots reserve() {
        return reserve;
    }

    EvictingPool<Admission> ofUsers() {
        return ofUsers;
    }

    /** Whether a client that logs in now may be allowed to stay. */
    boolean mayHaveRoom() {
        return open() < max || ofUsers.mostHeld() > 1;
    }

    int open() {
        return open.get();
    }

    /** Counts a connection, and returns how many there are with it. */
    int opened() {
        return open.incrementAndGet();
    }

    void closed() {
        open.decrementAndGet();
    }

    /**
     * Notes a connection that must wait for its first request. A node sends that at once, so the oldest connection makes
     * room if there are too many.
     *
     * @return the connection to close; null if there is none
     */
    synchronized Admission undecided(Admission connection) {
        undecided.add(connection);
        if (undecided.size() <= MAX_UNDECIDED) {
            return null;
        }
        var oldest = undecided.iterator().next();
        undecided.remove(oldest);
        return oldest;
    }

    synchronized void decided(Admission connection) {
        undecided.remove(connection);
    }
}
