package io.barnabas.broker.network;

import java.util.function.LongSupplier;

import io.netty.util.internal.PlatformDependent;

/**
 * The limits of a broker's connections: their number, the memory for requests, and the memory for responses that were
 * not read. Connections from other brokers have their own memory and file descriptors, and the controller has its own
 * limits ({@link #ofController}). Any thread.
 */
public final class ConnectionLimits {
    private final LongSupplier nanoTime;
    private final ClosingLog closings;
    private final ConnectionCount count;
    private final ConnectionMemory ofClients;
    private final ConnectionMemory ofNodes;
    private final ConnectionLimits controller;
    /** Null if there is none, or if these are the limits of a controller. */
    private volatile String interBrokerListener;

    private volatile ListenerRole interBrokerRole;

    /** Limits for Kafka's default of {@code socket.request.max.bytes}. */
    public ConnectionLimits(int maxConnections, LongSupplier nanoTime) {
        this(maxConnections, NetworkSettings.DEFAULTS.requestMaxBytes(), nanoTime);
    }

    /**
     * @param maxConnections {@code max.connections}
     * @param requestMaxBytes {@code socket.request.max.bytes}
     * @param nanoTime measures durations, in ns
     */
    public ConnectionLimits(int maxConnections, int requestMaxBytes, LongSupplier nanoTime) {
        this(maxConnections, requestMaxBytes, PlatformDependent.estimateMaxDirectMemory(), nanoTime);
    }

    ConnectionLimits(int maxConnections, int requestMaxBytes, long directBytes, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        closings = new ClosingLog(nanoTime);
        count = new ConnectionCount(maxConnections, new Slots());
        var memory = NodeMemory.divide(directBytes, requestMaxBytes, closings, nanoTime);
        ofClients = memory.clients();
        ofNodes = memory.brokers();
        controller = new ConnectionLimits(this, memory.controller());
    }

    private ConnectionLimits(ConnectionLimits broker, ConnectionMemory memory) {
        nanoTime = broker.nanoTime;
        closings = broker.closings;
        count = new ConnectionCount(broker.count.max(), broker.count.descriptors());
        ofClients = memory;
        ofNodes = memory;
        controller = this;
    }

    /** The limits for the controller listeners of this node, and for its connections to other controllers. */
    public ConnectionLimits ofController() {
        return controller;
    }

    /**
     * Names the listener to which other brokers connect.
     *
     * @param isOnlyListener whether the broker has no other listener for clients
     */
    public void interBrokerListener(String name, boolean isOnlyListener) {
        interBrokerRole = isOnlyListener ? ListenerRole.SHARED : ListenerRole.INTER_BROKER;
        interBrokerListener = name;
    }

    /** Changes {@code max.connections}, which broker and controller count separately. Closes no connection. */
    public void maxConnections(int max) {
        count.max(max);
        controller.count.max(max);
    }

    /** Sets the number of connections for which there are file descriptors, besides those reserved for other nodes. */
    public void connectionsByDescriptors(int descriptors) {
        count.descriptors().limit(descriptors);
        count.reserve().limit(Descriptors.forNodes());
        controller.count.reserve().limit(Descriptors.forNodes());
    }

    /** Connections open now, including those to the controller listeners. */
    public int connectionCount() {
        return count.open() + (controller == this ? 0 : controller.count.open());
    }

    /** The size of the largest request for which there is memory. */
    public long maxRequestBytes() {
        return memory().maxFrameBytes();
    }

    public LongSupplier nanoTime() {
        return nanoTime;
    }

    ClosingLog closings() {
        return closings;
    }

    ListenerRole roleOf(String listenerName) {
        if (controller == this) {
            return ListenerRole.SHARED;
        }
        return listenerName.equals(interBrokerListener) ? interBrokerRole : ListenerRole.CLIENTS;
    }

    ConnectionCount count() {
        return count;
    }

    ConnectionMemory ofClients() {
        return ofClients;
    }

    ConnectionMemory ofNodes() {
        return ofNodes;
    }

    /** The memory for requests of clients. */
    public RequestMemory memory() {
        return ofClients.frames();
    }

    /** The memory for responses from other nodes. */
    public RequestMemory peerMemory() {
        return ofNodes.frames();
    }
}
