package io.barnabas.compat.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import io.barnabas.harness.TestProcesses;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Unbalances the topic of {@link Residents} before each fault of a soak. Then either the controller or
 * {@code barnabas cluster balance} must even it out again, although the fault comes in between.
 */
final class Balancing {
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final ConfigResource ALL_BROKERS = new ConfigResource(ConfigResource.Type.BROKER, "");
    private static final int SHARE = Residents.PARTITIONS * Residents.REPLICAS / Nodes.COUNT;

    private final Nodes nodes;
    private final Path clientSettings;
    private final Path log;
    private final LoggedErrors crashes;
    /** Null in a round of the automatic balance. */
    private Process command;

    private long moved;

    /** Appends what the command prints to {@code log}. */
    Balancing(Nodes nodes, Path scratch, Path log) throws IOException {
        this.nodes = nodes;
        this.log = Files.createFile(log);
        crashes = new LoggedErrors(log);
        clientSettings = scratch.resolve("operator.properties");
        var settings = new Properties();
        settings.putAll(nodes.entrance().security().ofClient(Security.User.OPERATOR));
        try (var out = Files.newOutputStream(clientSettings)) {
            settings.store(out, null);
        }
    }

    /** Takes all replicas of the topic from one node, and lets the balancing begin. */
    void begin(int emptied, boolean isAutomatic) throws Exception {
        var others = nodes.node(emptied).others().stream().map(Node::id).toList();
        var moves = new HashMap<TopicPartition, Optional<NewPartitionReassignment>>();
        for (int i = 0; i < Residents.PARTITIONS; i++) {
            moves.put(new TopicPartition(Residents.TOPIC, i), Optional.of(new NewPartitionReassignment(others)));
        }
        // A last move of the controller may still arrive, so ask until the node is empty.
        Nodes.await("node " + emptied + " to lose its replicas", PATIENCE, () -> {
            if (isAtRest()) {
                if (!replicas().containsKey(emptied)) {
                    return Optional.empty();
                }
                nodes.admin().alterPartitionReassignments(moves).all().get();
            }
            return Optional.of("the nodes have " + replicas());
        });
        if (isAutomatic) {
            setAutomatic(true);
        } else {
            startCommand();
        }
    }

    /** Waits until the topic is balanced, and no throttle is left. Precondition: the fault is over. */
    void finish() throws Exception {
        // The fault may have stopped the command, or hidden a node from it. An operator would repeat it.
        if (command != null && (awaitCommand() != 0 || !isBalanced())) {
            startCommand();
            int status = awaitCommand();
            if (status != 0) {
                throw new IOException("cluster balance ended with " + status + " on a healthy cluster; see " + log);
            }
        }
        Nodes.await(
                command == null ? "the automatic balance" : "the result of cluster balance",
                PATIENCE,
                () -> isBalanced() ? Optional.empty() : Optional.of("the nodes have " + replicas()));
        if (command == null) {
            setAutomatic(false);
        }
        command = null;
        moved += SHARE;
        Nodes.await("the end of all throttles", Scene.RECOVERY, () -> {
            var left = throttles();
            return left.isEmpty() ? Optional.empty() : Optional.of(left.toString());
        });
    }

    /** The number of replicas that emptied nodes have got back. */
    long moved() {
        return moved;
    }

    private boolean isBalanced() throws Exception {
        return isAtRest() && replicas().values().stream().allMatch(count -> count == SHARE);
    }

    private boolean isAtRest() throws Exception {
        return nodes.admin().listPartitionReassignments().reassignments().get().isEmpty();
    }

    /** The number of the topic's replicas on each node that has some. */
    private Map<Integer, Long> replicas() throws Exception {
        return nodes.describe(List.of(Residents.TOPIC)).get(Residents.TOPIC).partitions().stream()
                .flatMap(partition -> partition.replicas().stream())
                .collect(Collectors.groupingBy(replica -> replica.id(), Collectors.counting()));
    }

    private List<String> throttles() throws Exception {
        var resources = new ArrayList<>(List.of(ALL_BROKERS));
        resources.add(new ConfigResource(ConfigResource.Type.TOPIC, Residents.TOPIC));
        nodes.all().forEach(node -> resources.add(new ConfigResource(ConfigResource.Type.BROKER, "" + node.id())));
        return nodes.admin().describeConfigs(resources).all().get().values().stream()
                .flatMap(config -> config.entries().stream())
                .filter(entry -> entry.name().contains(".throttled.") && entry.value() != null && !entry.isDefault())
                .map(entry -> entry.name() + "=" + entry.value())
                .toList();
    }

    private void setAutomatic(boolean isOn) throws Exception {
        var change = new AlterConfigOp(
                new ConfigEntry("auto.balance.enable", Boolean.toString(isOn)), AlterConfigOp.OpType.SET);
        nodes.admin()
                .incrementalAlterConfigs(Map.of(ALL_BROKERS, List.of(change)))
                .all()
                .get();
    }

    private void startCommand() throws IOException {
        // The command takes no options for its JVM, so it gets the names of the nodes in a mount namespace of its own.
        var builder = new ProcessBuilder(
                "unshare",
                "--mount",
                "sh",
                "-c",
                "mount --bind \"$0\" /etc/hosts && exec \"$@\"",
                HostsFile.ofClients().file().toString(),
                Path.of(System.getProperty("barnabas.home"), "bin", "barnabas").toString(),
                "cluster",
                "balance",
                "--yes",
                "--bootstrap-server",
                nodes.entrance().bootstrapServers(),
                "--command-config",
                clientSettings.toString());
        command = TestProcesses.start(
                builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile())));
    }

    private int awaitCommand() throws IOException, InterruptedException {
        if (!command.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
            command.destroyForcibly();
            throw new IOException("cluster balance does not end on a healthy cluster; see " + log);
        }
        // A fault may make the command give up, but only with a sentence.
        var found = crashes.next(Optional.empty());
        if (!found.isEmpty()) {
            throw new IOException("cluster balance has crashed with " + found.get(0) + "; see " + log);
        }
        return command.exitValue();
    }
}
