package io.barnabas.broker.simulation;

import java.io.IOException;
import java.util.function.Consumer;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.FindCoordinatorRequest;
import io.barnabas.protocol.message.FindCoordinatorResponse;
import io.barnabas.protocol.wire.ApiMessage;

/** A client that continues until its work is done, whatever happens to its connection and to the broker. */
abstract class SimulatedClient {
    private static final int MAX_BACKOFF_MS = 300;

    final SimulatedCluster cluster;
    final EventQueue events;
    private final String name;
    private ClientConnection connection;
    private EventQueue.Event next;
    /** The broker to which this client should be connected; OUTSIDE for any broker. */
    private int home = SimulatedNetwork.OUTSIDE;

    private int connectedWith = SimulatedNetwork.OUTSIDE;

    SimulatedClient(SimulatedCluster cluster, String name) {
        this.cluster = cluster;
        this.events = cluster.events();
        this.name = name;
    }

    /** Does the next step of the work. Called when the client has a connection. */
    abstract void step(ClientConnection open);

    abstract boolean isDone();

    /** Called when the connection has ended. Requests in flight get no response. */
    void disconnected() {}

    /** Takes the next step after a random pause, unless one is planned already. */
    final void stepWithin(long maxMs) {
        if (next == null && !isDone()) {
            next = events.afterNs(events.between(0, maxMs * 1_000_000), this::run);
        }
    }

    private void run() {
        next = null;
        if (isDone()) {
            return;
        }
        if (connection != null && home != connectedWith && (home != SimulatedNetwork.OUTSIDE || events.chance(0.5))) {
            connection.end();
        }
        if (connection != null && !connection.isOpen()) {
            connection = null;
            disconnected();
            // The broker may be down for a long time, so try any other.
            home = home == connectedWith ? SimulatedNetwork.OUTSIDE : home;
        }
        if (connection == null) {
            connection = cluster.connect(home);
            connectedWith = home;
        }
        if (connection == null) {
            home = SimulatedNetwork.OUTSIDE;
            stepWithin(MAX_BACKOFF_MS);
        } else {
            step(connection);
        }
    }

    /** Connects to this broker from now on. */
    final void settle(int nodeId) {
        home = nodeId;
    }

    /** Whether the client is connected to the right broker. */
    final boolean isAtHome() {
        return home != SimulatedNetwork.OUTSIDE && home == connectedWith;
    }

    /**
     * Whether the broker of this connection still coordinates this id only because it has not heard of its successor.
     * As in Kafka, it cannot commit records then, but it answers from the state that it has.
     */
    final boolean isAtFormerCoordinator(String topic, String id) {
        var partitions = cluster.newestImage().topics().byName(topic);
        int leader = partitions
                .partition(Math.abs(id.hashCode() % partitions.partitionCount()))
                .leader();
        return leader != connection.server().nodeId();
    }

    /** Disconnects from the current broker, and connects to any. */
    final void leave() {
        home = SimulatedNetwork.OUTSIDE;
    }

    /** Sends a request and handles its response. Without a response, the client takes its next step after a pause. */
    final <R extends ApiMessage> void call(ApiMessage request, int version, Consumer<R> handler) {
        connection.<R>send(request, version, (R response, IOException failure) -> {
            if (failure == null) {
                handler.accept(response);
            } else {
                stepWithin(MAX_BACKOFF_MS);
            }
        });
    }

    /**
     * Looks up the coordinator, and connects to it if there is one.
     *
     * @param keyType 0 for a group, 1 for a transactional id
     */
    final void findCoordinator(byte keyType, String key, Consumer<Boolean> whenAnswered) {
        var request = new FindCoordinatorRequest().key(key).keyType(keyType);
        this.<FindCoordinatorResponse>call(request, 3, response -> {
            boolean found = response.errorCode() == ErrorCode.NONE.code();
            if (found) {
                settle(response.nodeId());
            }
            whenAnswered.accept(found);
        });
    }

    final void log(String line) {
        events.log(name + ": " + line);
    }

    @Override
    public String toString() {
        return name;
    }
}
