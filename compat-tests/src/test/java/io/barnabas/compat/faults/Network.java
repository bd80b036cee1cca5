package io.barnabas.compat.faults;

import java.io.IOException;

/** The bridge between the nodes and this JVM, and its addresses. A host is the last part of an address. */
final class Network {
    private static final int PROXIES = 200;

    static final String CLIENTS = ip(254);
    /** Probes have their own address, so that they reach a node that is cut off from the clients. */
    static final String PROBES = ip(253);

    private Network() {}

    static void make() throws IOException {
        Shell.run("ip link set lo up");
        Shell.run("ip link add hub type bridge");
        // Sockets use the first address, unless they are bound to another one.
        Shell.run("ip addr add " + CLIENTS + "/24 dev hub");
        Shell.run("ip addr add " + PROBES + "/24 dev hub");
        for (int id = 1; id <= Nodes.COUNT; id++) {
            Shell.run("ip addr add " + proxyIp(id) + "/24 dev hub");
        }
        Shell.run("ip link set hub up");
    }

    static String ip(int host) {
        return "10.77.0." + host;
    }

    static String proxyIp(int nodeId) {
        return ip(PROXIES + nodeId);
    }

    /** It follows the IP address, so that the ARP caches stay right when another node takes that address. */
    static String hardwareAddress(int host) {
        return String.format("02:00:00:00:01:%02x", host);
    }
}
