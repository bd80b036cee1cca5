package io.barnabas.broker.simulation.machines;

import java.util.function.IntSupplier;

/** What containers, proxies and leaking clients do to the connections of a cluster. Each fault ends by itself. */
public final class NetworkFaults {
    private static final long MAX_PROXY_MS = 4_000;
    private static final long MAX_STALE_MS = 8_000;
    private static final long MAX_FULL_MS = 8_000;

    private final SimulatedNetwork network;
    private final EventQueue events;
    private final IntSupplier anyNode;

    NetworkFaults(SimulatedNetwork network, IntSupplier anyNode) {
        this.network = network;
        this.events = network.events();
        this.anyNode = anyNode;
    }

    /** A proxy in front of a running node closes all its connections, and refuses new ones for some time. */
    public void restartProxy() {
        int node = anyNode.getAsInt();
        events.log("network: the proxy of node " + node + " restarts");
        misroute(node, SimulatedNetwork.NOWHERE, MAX_PROXY_MS);
    }

    /** A node gets a new address. Until the others learn it, its name leads to one that refuses connections. */
    public void changeAddress() {
        int node = anyNode.getAsInt();
        events.log("network: node " + node + " has a new address");
        misroute(node, SimulatedNetwork.NOWHERE, MAX_STALE_MS);
    }

    /**
     * The names of two nodes lead to each other for some time. The nodes here do not check who answers, like those of
     * earlier releases, so the handlers get requests that are meant for the other node.
     */
    public void swapAddresses() {
        int one = anyNode.getAsInt();
        int other = anyNode.getAsInt();
        if (one != other) {
            events.log("network: nodes " + one + " and " + other + " swap their addresses");
            misroute(one, other, MAX_STALE_MS);
            misroute(other, one, MAX_STALE_MS);
        }
    }

    public void failLookups() {
        network.failLookups(events.between(0, MAX_STALE_MS));
    }

    private void misroute(int node, int reached, long maxMs) {
        network.route(node, reached);
        events.afterMs(events.between(0, maxMs), () -> network.route(node, node));
    }

    /** Idle clients take all of max.connections on a node. Other nodes must still get through. */
    public void fillConnectionLimit() {
        var process = network.process(anyNode.getAsInt());
        events.log("network: node " + process.nodeId() + " is at its connection limit");
        process.fillConnectionLimit(true);
        events.afterMs(events.between(0, MAX_FULL_MS), () -> process.fillConnectionLimit(false));
    }
}
