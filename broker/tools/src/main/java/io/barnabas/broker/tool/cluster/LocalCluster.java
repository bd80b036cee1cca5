package io.barnabas.broker.tool.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.broker.client.Addresses;
import io.barnabas.broker.client.HostPort;
import io.barnabas.broker.format.DirectoryIdentity;
import io.barnabas.broker.tool.launch.Refusal;
import io.barnabas.broker.tool.process.NodeSettings;
import io.barnabas.protocol.Uuid;

/**
 * The folder of a cluster on one machine. Each node N has its configuration in {@code node-N.properties} and its data in
 * {@code node-N}. The files name the ports, so a node keeps them when it is started again.
 */
record LocalCluster(Path home) {
    private static final String PLAINTEXT = "PLAINTEXT://";

    /** Writes the configuration of new nodes, and formats their directories. */
    void create(List<NodePorts> ports) throws IOException {
        var voters = new ArrayList<String>();
        var clusterId = Uuid.random().toString();
        for (int id = 1; id <= ports.size(); id++) {
            voters.add(id + "@127.0.0.1:" + ports.get(id - 1).controller());
            DirectoryIdentity.format(directory(id), clusterId, id, Uuid.random());
        }
        // Write these files last, because a node with this file counts as complete.
        for (int id = ports.size(); id > 0; id--) {
            Files.writeString(file(id), configuration(id, ports.size(), String.join(",", voters), ports.get(id - 1)));
        }
    }

    private String configuration(int id, int nodes, String voters, NodePorts ports) {
        return String.format(
                Locale.ROOT,
                """
                # Node %1$d of a cluster on one machine, made by "barnabas cluster start". You may change it and start the node again.
                process.roles=broker,controller
                node.id=%1$d
                controller.quorum.voters=%3$s
                listeners=PLAINTEXT://127.0.0.1:%4$d,CONTROLLER://127.0.0.1:%5$d
                controller.listener.names=CONTROLLER
                admin.listeners=127.0.0.1:%6$d
                log.dirs=%7$s
                # Each record is on up to three nodes, and acknowledged (acks=all) when it is on two.
                default.replication.factor=%2$d
                min.insync.replicas=%8$d
                offsets.topic.replication.factor=%2$d
                transaction.state.log.replication.factor=%2$d
                transaction.state.log.min.isr=%8$d
                # Fewer partitions than the default of 50 are enough for a cluster on one machine, and quicker to create.
                offsets.topic.num.partitions=3
                transaction.state.log.num.partitions=3
                # The first consumer of a group gets its partitions at once.
                group.initial.rebalance.delay.ms=0
                """,
                id,
                Math.min(nodes, 3),
                voters,
                ports.clients(),
                ports.controller(),
                ports.page(),
                escaped(directory(id).toString()),
                nodes > 1 ? 2 : 1);
    }

    /** Escapes a value for a properties file, which brokers read as ISO 8859-1. */
    private static String escaped(String text) {
        return text.chars()
                .mapToObj(c -> c < ' ' || c > '~'
                        ? String.format(Locale.ROOT, "\\u%04x", c)
                        : c == '\\' ? "\\\\" : Character.toString(c))
                .collect(Collectors.joining());
    }

    /** The ids of the nodes; none if there is no cluster here. */
    List<Integer> nodes() {
        return Stream.iterate(1, id -> Files.exists(file(id)), id -> id + 1).toList();
    }

    Path file(int id) {
        return home.resolve("node-" + id + ".properties");
    }

    Path directory(int id) {
        return home.resolve("node-" + id);
    }

    Path logs(int id) {
        return home.resolve("node-" + id + "-logs");
    }

    /** The file of a node names its directory in full, so a copy of a cluster would change the data of the original. */
    void needOwnData(int id) {
        var own = directory(id);
        for (var named : settings(id).directoriesFrom(home)) {
            boolean isOfOtherPlace = named.endsWith(own.getFileName())
                    && (Files.notExists(named) || Files.exists(named.resolveSibling(file(id).getFileName())));
            if (isOfOtherPlace && Files.isDirectory(own) && !isSame(named, own)) {
                throw new Refusal("The cluster was copied or moved: " + file(id) + " still has log.dirs=" + named
                        + ". Change this to " + own + ", and do the same for the other nodes.");
            }
        }
    }

    private static boolean isSame(Path one, Path other) {
        try {
            return Files.isSameFile(one, other);
        } catch (IOException missing) {
            return false;
        }
    }

    NodeSettings settings(int id) {
        return NodeSettings.read(file(id), Map.of());
    }

    /** The addresses for clients by node id, as the configuration files have them. */
    Map<Integer, HostPort> addresses() {
        var addresses = new TreeMap<Integer, HostPort>();
        for (int id : nodes()) {
            for (var listener : settings(id).list("listeners")) {
                if (listener.startsWith(PLAINTEXT)) {
                    addresses.put(
                            id,
                            Addresses.parse(listener.substring(PLAINTEXT.length()), 0)
                                    .get(0));
                }
            }
        }
        return addresses;
    }
}
