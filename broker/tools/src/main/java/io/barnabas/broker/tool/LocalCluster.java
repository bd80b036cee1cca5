package io.barnabas.broker.tool;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

import io.barnabas.broker.client.Addresses;
import io.barnabas.broker.client.HostPort;
import io.barnabas.broker.format.DirectoryIdentity;
import io.barnabas.protocol.Uuid;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The folder of a cluster on one machine. Each node N has its configuration in {@code node-N.properties} and its data in
 * {@code node-N}. The files name the ports, so a node keeps them when it is started again.
 */
final class LocalCluster {
    private static final int HIGHEST_PORT = 65_535;
    /** One port for clients, one for the controller and one for metrics. */
    private static final int PORTS_OF_A_NODE = 3;

    private final Path home;

    LocalCluster(Path home) {
        this.home = home;
    }

    /**
     * Writes the configuration of new nodes, and formats their directories.
     *
     * @param firstPort the first port to try
     */
    void create(int nodes, int firstPort) throws IOException {
        Files.createDirectories(home);
        var ports = freePorts(nodes * PORTS_OF_A_NODE, firstPort);
        var voters = new ArrayList<String>();
        for (int id = 1; id <= nodes; id++) {
            voters.add(id + "@127.0.0.1:" + ports.get(nodes + id - 1));
        }
        var clusterId = Uuid.random().toString();
        for (int id = 1; id <= nodes; id++) {
            DirectoryIdentity.format(home.resolve("node-" + id), clusterId, id, Uuid.random());
        }
        // Write these files last, because a node with this file counts as complete.
        for (int id = nodes; id > 0; id--) {
            Files.writeString(
                    file(id),
                    configuration(
                            id,
                            nodes,
                            String.join(",", voters),
                            ports.get(id - 1),
                            ports.get(nodes + id - 1),
                            ports.get(2 * nodes + id - 1)));
        }
    }

    private String configuration(int id, int nodes, String voters, int port, int controllerPort, int adminPort) {
        return """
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
                """.formatted(
                        id,
                        Math.min(nodes, 3),
                        voters,
                        port,
                        controllerPort,
                        adminPort,
                        escaped(home.resolve("node-" + id).toString()),
                        nodes > 1 ? 2 : 1);
    }

    /** Escapes text for a properties file. */
    private static String escaped(String text) {
        return text.replace("\\", "\\\\");
    }

    private static List<Integer> freePorts(int count, int first) throws IOException {
        var free = new ArrayList<Integer>();
        for (int port = first; free.size() < count; port++) {
            if (port > HIGHEST_PORT) {
                throw new IOException("There are not " + count + " free ports from " + first
                        + " on. Choose a lower one with --port.");
            }
            try (var socket = new ServerSocket()) {
                socket.bind(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), port));
                free.add(port);
            } catch (IOException inUse) {
                // The port is taken, so try the next one.
            }
        }
        return free;
    }

    private Path file(int id) {
        return home.resolve("node-" + id + ".properties");
    }

    /** The addresses for clients by node id, as the configuration files have them. */
    Map<Integer, HostPort> addresses() throws IOException {
        var addresses = new TreeMap<Integer, HostPort>();
        for (int id = 1; Files.exists(file(id)); id++) {
            var properties = new Properties();
            try (var reader = Files.newBufferedReader(file(id))) {
                properties.load(reader);
            }
            var listeners = properties.getProperty("listeners", "");
            for (var listener : listeners.split(",")) {
                if (listener.startsWith("PLAINTEXT://")) {
                    addresses.put(
                            id,
                            Addresses.parse(listener.substring("PLAINTEXT://".length()), 0)
                                    .get(0));
                }
            }
        }
        return addresses;
    }

    /** How long the process of a node has been running; null if that is unknown. */
    Duration age(int id) {
        var file = file(id).toString();
        return ProcessHandle.allProcesses()
                .filter(process -> process.info().command().orElse("").endsWith("java"))
                .filter(process -> arguments(process).contains(file))
                .flatMap(process -> process.info().startInstant().stream())
                .map(start -> Duration.between(start, Instant.now()))
                .max(Duration::compareTo)
                .orElse(null);
    }

    private static List<String> arguments(ProcessHandle process) {
        try {
            // The JDK reads only the first 4 KiB, and the class path alone may be longer.
            var line = Files.readAllBytes(Path.of("/proc", Long.toString(process.pid()), "cmdline"));
            return List.of(new String(line, UTF_8).split("\0"));
        } catch (IOException endedOrNotLinux) {
            return process.info().arguments().map(List::of).orElse(List.of());
        }
    }
}
