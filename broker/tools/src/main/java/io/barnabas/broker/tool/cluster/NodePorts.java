package io.barnabas.broker.tool.cluster;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

import io.barnabas.broker.tool.launch.CommandRefusedException;

/**
 * The ports of a node of a new cluster on this machine.
 *
 * @param brokers for the other brokers; that of the clients unless the cluster is secured
 */
record NodePorts(int clients, int controller, int brokers, int page) {
    private static final int FIRST = 9092;
    private static final int FIRST_PAGE = 9644;
    private static final int HIGHEST = 65_535;
    /** Programs that often run beside Kafka, and may start later: Prometheus, exporters, Elasticsearch and so on. */
    private static final Set<Integer> WELL_KNOWN =
            Set.of(8080, 8081, 8083, 9000, 9090, 9091, 9100, 9200, 9300, 9308, 9404);

    /**
     * Chooses free ports for each node.
     *
     * @param first where all ports begin. Without it, clients and pages get the ports of a single broker and the next
     */
    static List<NodePorts> choose(int nodes, boolean isSecure, Optional<Integer> first, IntPredicate isFree) {
        var ports = new ArrayList<Integer>();
        int count = (isSecure ? 4 : 3) * nodes;
        int firstPage = count - nodes;
        int from = first.orElse(FIRST);
        for (int port = from; ports.size() < count; port++) {
            if (first.isEmpty() && ports.size() == firstPage) {
                port = Math.max(port, FIRST_PAGE);
            }
            if (port > HIGHEST) {
                throw new CommandRefusedException(
                        "There are not " + count + " free ports from " + from + " on. Choose a lower one with --port.");
            }
            if ((port == from || !WELL_KNOWN.contains(port)) && isFree.test(port)) {
                ports.add(port);
            }
        }
        return IntStream.range(0, nodes)
                .mapToObj(i -> new NodePorts(
                        ports.get(i),
                        ports.get(nodes + i),
                        ports.get(isSecure ? 2 * nodes + i : i),
                        ports.get(firstPage + i)))
                .toList();
    }

    /** The first free port from this one on. */
    static int next(int from, IntPredicate isFree) {
        return IntStream.rangeClosed(from, HIGHEST)
                .filter(port -> !WELL_KNOWN.contains(port) && isFree.test(port))
                .findFirst()
                .orElseThrow(() -> new CommandRefusedException(
                        "There is no free port from " + from + " on. Choose a lower one with --port."));
    }

    @SuppressWarnings("AddressSelection") // The nodes listen on exactly this address.
    static boolean isFree(int port) {
        try (var socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress("127.0.0.1", port));
            return true;
        } catch (IOException inUse) {
            return false;
        }
    }

    /** The ports in the files of a cluster. Those of stopped nodes are free, but not for long. */
    static Set<Integer> takenIn(LocalCluster cluster) {
        var taken = new HashSet<Integer>();
        for (int id : cluster.nodes()) {
            for (var key : List.of("listeners", "admin.listeners", LocalRegistry.KEY)) {
                cluster.settings(id).list(key).forEach(listener -> taken.add(portOf(listener)));
            }
        }
        return taken;
    }

    static int portOf(String listener) {
        var port = listener.substring(listener.lastIndexOf(':') + 1).replaceFirst("/$", "");
        if (!port.matches("[0-9]{1,5}")) {
            throw new CommandRefusedException("The listener " + listener + " does not end with a port.");
        }
        return Integer.parseInt(port);
    }
}
