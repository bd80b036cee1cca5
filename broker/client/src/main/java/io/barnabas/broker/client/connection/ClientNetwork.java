package io.barnabas.broker.client.connection;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import io.barnabas.broker.client.security.ClientSecurity;

/** Opens all connections of a client, and advances them together, so that a silent node does not hold up the others. */
public final class ClientNetwork implements AutoCloseable {
    /** Time limits are checked at least this often. */
    public static final int TICK_MS = 50;

    private final LinkSelector links;
    private final ClientClock clock;
    private final String clientId;
    private final int setupMs;
    private final ClientSecurity security;
    private final List<Connection> connections = new ArrayList<>();
    /** The addresses whose next connection asks whether it must log in. */
    private final Set<HostPort> mayNeedLogin = new HashSet<>();

    private ClusterCheck cluster = ClusterCheck.ofConnections();
    private boolean reachesControllers;

    /** @param setupMs how long a node may be silent during the handshake */
    public ClientNetwork(LinkSelector links, ClientClock clock, String clientId, int setupMs, ClientSecurity security) {
        this.links = links;
        this.clock = clock;
        this.security = security;
        this.clientId = clientId;
        this.setupMs = setupMs;
    }

    /** Begins to connect. Requests can be added at once. */
    public Connection open(HostPort address) {
        return open(address, security);
    }

    public Connection open(HostPort address, ClientSecurity own) {
        return open(address, own, new ConnectionCheck(this, cluster, address));
    }

    /** See {@link LinkSelector#resolvedWithin}. */
    List<HostPort> resolvedWithin(List<HostPort> addresses, int mostMs) {
        return links.resolvedWithin(addresses, mostMs);
    }

    /** A connection that only makes the handshake, and takes no requests. */
    Connection openUnchecked(HostPort address) {
        return open(address, security, null);
    }

    private Connection open(HostPort address, ClientSecurity own, ConnectionCheck check) {
        forgetClosed();
        var connection = new Connection(links, clock, address, clientId, setupMs, own, check);
        if (mayNeedLogin.remove(address)) {
            connection.askForLogin();
        }
        connections.add(connection);
        connection.advance();
        return connection;
    }

    /** Waits until a connection can advance, but no longer than {@code maxWaitMs} and one tick, and advances all. */
    public void poll(int maxWaitMs) {
        if (Thread.currentThread().isInterrupted()) {
            throw new IllegalStateException("The thread of the client was interrupted");
        }
        links.select(Math.min(maxWaitMs, TICK_MS));
        // The check of a connection may open another.
        List.copyOf(connections).forEach(Connection::advance);
        forgetClosed();
    }

    private void forgetClosed() {
        for (var connection : connections) {
            if (connection.mayNeedLogin()) {
                mayNeedLogin.add(connection.address());
            }
        }
        connections.removeIf(connection -> !connection.isOpen());
    }

    public ClusterCheck clusterCheck() {
        return cluster;
    }

    /** Sets the check for the connections that are opened from now on. */
    public void clusterCheck(ClusterCheck check) {
        cluster = check;
    }

    /** Lets the check also ask controllers for their cluster. They tell it only to those who may alter it. */
    public void useControllers() {
        reachesControllers = true;
    }

    boolean reachesControllers() {
        return reachesControllers;
    }

    public ClientSecurity security() {
        return security;
    }

    public ClientClock clock() {
        return clock;
    }

    @Override
    public void close() {
        connections.forEach(Connection::close);
        links.close();
    }
}
