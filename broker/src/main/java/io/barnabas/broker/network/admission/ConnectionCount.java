package io.barnabas.broker.network.admission;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

import io.barnabas.broker.pool.EvictingPool;

/**
 * The connections to the listeners of a broker, or to those of a controller, and the limits of their number. {@link
 * ConnectionAdmission} applies them. Any thread.
 */
public final class ConnectionCount {
    private static final int MAX_UNDECIDED = 16;

    private final DescriptorSlots descriptors;
    private final DescriptorSlots reserve = new DescriptorSlots();
    private final AtomicInteger open = new AtomicInteger();
    /** Connections above a limit that have not said yet whether they come from a node; the oldest first. */
    private final Set<ConnectionAdmission> undecided = new LinkedHashSet<>();

    /** The connections of clients that have logged in. Those of other nodes never make room. */
    private final EvictingPool<ConnectionAdmission> ofUsers = new EvictingPool<>(Long.MAX_VALUE);

    private volatile int max;

    /** @param descriptors those that all listeners of the process share */
    public ConnectionCount(int max, DescriptorSlots descriptors) {
        this.max = max;
        this.descriptors = descriptors;
    }

    /** Changes {@code max.connections}. Open connections are not closed. */
    public void max(int next) {
        max = next;
    }

    public int max() {
        return max;
    }

    public DescriptorSlots descriptors() {
        return descriptors;
    }

    /** Descriptors for connections from other nodes, when clients have taken all others. */
    public DescriptorSlots reserve() {
        return reserve;
    }

    EvictingPool<ConnectionAdmission> ofUsers() {
        return ofUsers;
    }

    /** Whether a client that logs in now may be allowed to stay. */
    boolean mayHaveRoom() {
        return open() < max || ofUsers.mostHeld() > 1;
    }

    public int open() {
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
    synchronized ConnectionAdmission undecided(ConnectionAdmission connection) {
        undecided.add(connection);
        if (undecided.size() <= MAX_UNDECIDED) {
            return null;
        }
        var oldest = undecided.iterator().next();
        undecided.remove(oldest);
        return oldest;
    }

    synchronized void decided(ConnectionAdmission connection) {
        undecided.remove(connection);
    }
}
