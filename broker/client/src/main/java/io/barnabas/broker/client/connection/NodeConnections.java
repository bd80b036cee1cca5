package io.barnabas.broker.client.connection;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;

/** The addresses of a cluster's nodes, and the connections to them. A connection that has failed is replaced. */
public final class NodeConnections {
    /** After this time without an answer from one address, the next one is tried beside it. */
    private static final int HEAD_START_MS = 1_000;

    /** A broker handles one request of a connection at a time, and a fetch must not delay a heartbeat. */
    public enum Lane {
        RECORDS,
        OTHER
    }

    private final ClientNetwork network;
    private final List<HostPort> bootstrap;
    private final Map<Integer, HostPort> addresses = new HashMap<>();
    private final Map<Integer, HostPort> fixedAddresses = new HashMap<>();
    private final Map<Integer, Connection> forRecords = new HashMap<>();
    private final Map<Integer, Connection> forOther = new HashMap<>();
    private Connection any;
    private int turn;
    /** How long to wait for the other bootstrap addresses; 0 if they are not to be compared, or have been. */
    private int compareMs;

    public NodeConnections(ClientNetwork network, List<HostPort> bootstrap) {
        this.network = network;
        this.bootstrap = bootstrap;
    }

    /**
     * Lets the first contact also check the other bootstrap addresses. Otherwise chance would choose between two
     * clusters in the list.
     *
     * @param mostMs limits the wait for an address that hangs
     */
    public void compareBootstrap(int mostMs) {
        compareMs = bootstrap.size() > 1 ? Math.min(HEAD_START_MS, mostMs) : 0;
    }

    /** Sets an address that is used instead of the advertised one. */
    public void fix(int nodeId, HostPort address) {
        fixedAddresses.put(nodeId, address);
        addresses.put(nodeId, address);
    }

    public void remember(int nodeId, String host, int port) {
        addresses.put(nodeId, fixedAddresses.getOrDefault(nodeId, new HostPort(host, port)));
    }

    public boolean knows(int nodeId) {
        return addresses.containsKey(nodeId);
    }

    /** The connection to a node that this object {@link #knows}. It may not be ready yet. */
    public Connection to(int nodeId, Lane lane) {
        var connections = lane == Lane.RECORDS ? forRecords : forOther;
        var connection = connections.get(nodeId);
        if (connection != null && !connection.address().equals(addresses.get(nodeId))) {
            connection.close();
        }
        if (!isUsable(connection)) {
            connection = network.open(addresses.get(nodeId));
            connections.put(nodeId, connection);
        }
        return connection;
    }

    /** Also notices if the node has closed a connection that was idle. */
    private static boolean isUsable(Connection connection) {
        if (connection != null) {
            connection.advance();
        }
        return connection != null && connection.isOpen();
    }

    /** The bootstrap addresses, then those that the cluster has named. */
    public List<HostPort> candidates() {
        var all = new LinkedHashSet<>(bootstrap);
        all.addAll(addresses.values());
        return List.copyOf(all);
    }

    /** A connection to some node, which may not be ready yet. After each failure it is the next node. */
    public Connection anyAtOnce() {
        if (!isUsable(any)) {
            var candidates = candidates();
            if (candidates.isEmpty()) {
                throw noneAnswers(List.of());
            }
            any = network.open(candidates.get(Math.floorMod(turn++, candidates.size())));
        }
        if (compareMs > 0) {
            checkOtherBootstrap();
        }
        return any;
    }

    /**
     * A ready connection to the first node that answers. Each address is tried once.
     *
     * @param waiting waits a moment for a connection, and returns false if the time is over
     */
    public Connection any(Predicate<Connection> waiting) {
        var untried = new ArrayDeque<>(candidates());
        List<Connection> tried = new ArrayList<>();
        if (isUsable(any)) {
            tried.add(any);
            untried.remove(any.address());
        }
        var headStart = network.clock().deadlineIn(HEAD_START_MS);
        while (tried.stream().noneMatch(Connection::isReady)) {
            network.clusterCheck().throwIfStopped();
            var pending = tried.stream().filter(Connection::isOpen).findFirst();
            if (!untried.isEmpty() && (pending.isEmpty() || headStart.hasPassed())) {
                tried.add(network.open(untried.remove()));
                headStart = network.clock().deadlineIn(HEAD_START_MS);
            } else if (pending.isEmpty() || !waiting.test(pending.get())) {
                tried.forEach(Connection::giveUp);
                tried.forEach(Connection::throwRefusal);
                throw noneAnswers(tried);
            }
        }
        any = tried.stream().filter(Connection::isReady).findFirst().orElseThrow();
        tried.remove(any);
        tried.forEach(Connection::close);
        if (compareMs > 0) {
            awaitOtherBootstrap(waiting);
        }
        return any;
    }

    private void awaitOtherBootstrap(Predicate<Connection> waiting) {
        while (!any.isChecked()) {
            if (!any.isOpen() || !waiting.test(any)) {
                return;
            }
        }
        var end = network.clock().deadlineIn(compareMs);
        var others = checkOtherBootstrap();
        while (others.stream().anyMatch(Connection::isOpen) && !end.hasPassed()) {
            network.poll(ClientNetwork.TICK_MS);
        }
        others.forEach(Connection::close);
        others.forEach(Connection::throwMismatch);
    }

    private List<Connection> checkOtherBootstrap() {
        var others = bootstrap.stream()
                .filter(address -> !address.equals(any.address()))
                .toList();
        int mostMs = compareMs;
        compareMs = 0;
        return network.resolvedWithin(others, mostMs).stream()
                .map(address -> network.open(address).onlyForCheck())
                .toList();
    }

    private static ApiException noneAnswers(List<Connection> tried) {
        var refusals = tried.stream()
                .map(connection -> connection.address() + " (" + connection.failure() + ")")
                .collect(Collectors.joining(", "));
        return new ApiException(
                ErrorCode.BROKER_NOT_AVAILABLE,
                tried.isEmpty() ? "No broker is running." : "No broker answers at " + refusals + ".");
    }
}
