package io.barnabas.broker.tool.cluster;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

import io.barnabas.broker.client.Addresses;
import io.barnabas.broker.text.Spelling;
import io.barnabas.broker.tool.launch.Invocation;
import io.barnabas.broker.tool.launch.Options;
import io.barnabas.broker.tool.launch.Refusal;
import io.barnabas.broker.tool.launch.Usage;

/** {@code barnabas cluster}: reads the options, and finds the cluster and the node that they name. */
public final class ClusterTool {
    private static final String COMMAND = "cluster";
    private static final List<String> ACTIONS = List.of("start", "status", "stop", "kill");
    private static final int DEFAULT_PORT = 9092;

    private ClusterTool() {}

    /** Returns the exit code. */
    public static int run(List<String> words, Invocation call) throws IOException, InterruptedException {
        if (words.isEmpty()) {
            call.err().print(Usage.of(COMMAND));
            return 1;
        }
        var action = words.get(0);
        if (!ACTIONS.contains(action) && !action.equals("--help") && !action.equals("-h")) {
            throw Usage.wrongCall(
                    COMMAND, "There is no command cluster " + action + "." + Spelling.suggestion(action, ACTIONS));
        }
        // The commands for topics and groups take either name for the server, so this one does too.
        var options = new Options(
                COMMAND,
                words.subList(1, words.size()),
                List.of("--nodes", "--port", "--data", "--bootstrap-server", "--server"),
                List.of("--wait"));
        if (options.wantsHelp() || !ACTIONS.contains(action)) {
            call.out().print(Usage.of(COMMAND));
            return 0;
        }
        var node = options.word("node").map(ClusterTool::nodeId);
        var status = new ClusterStatus(call.out(), node, options.has("--wait"));
        var servers = options.value("--bootstrap-server").or(() -> options.value("--server"));
        if (action.equals("status") && servers.isPresent()) {
            var bootstrap = Addresses.parse(servers.get(), DEFAULT_PORT);
            return status.show(() -> new ClusterQuestions(Map.of(), id -> null, call.err()::println).ask(bootstrap));
        }
        var cluster = new LocalCluster(call.dataDirectory(options.value("--data"), COMMAND));
        if (action.equals("start")) {
            createIfNew(cluster, options, node);
        }
        check(cluster, node);
        var nodes = new NodeProcesses(cluster, call);
        switch (action) {
            case "start" -> {
                return nodes.start(node);
            }
            case "status" -> {
                nodes.needOneRunning();
                var addresses = cluster.addresses();
                return status.show(() -> new ClusterQuestions(addresses, nodes::age, call.err()::println)
                        .ask(List.copyOf(addresses.values())));
            }
            case "stop" -> nodes.stop(node);
            default -> nodes.kill(node.orElseThrow(() -> options.wrong("kill needs the number of a node.")));
        }
        return 0;
    }

    private static int nodeId(String given) {
        if (!given.matches("[0-9]{1,10}") || Long.parseLong(given) > Integer.MAX_VALUE) {
            throw new Refusal("\"" + given + "\" is not the number of a node.");
        }
        return Integer.parseInt(given);
    }

    private static void createIfNew(LocalCluster cluster, Options options, Optional<Integer> node) throws IOException {
        var nodes = options.value("--nodes");
        var port = options.port(1);
        if (!cluster.nodes().isEmpty()) {
            if (nodes.isPresent() || port.isPresent()) {
                throw new Refusal(
                        "The cluster in " + cluster.home()
                                + " already exists, so its nodes and ports cannot be changed. Leave out --nodes and --port, or choose another --data.");
            }
        } else if (node.isEmpty()) {
            if (!List.of("1", "3", "5").contains(nodes.orElse("3"))) {
                throw options.wrong("--nodes needs 1, 3 or 5, not " + nodes.orElseThrow()
                        + ": more than half of the nodes must agree on the metadata.");
            }
            cluster.create(NodePorts.choose(Integer.parseInt(nodes.orElse("3")), port, NodePorts::isFree));
        }
    }

    private static void check(LocalCluster cluster, Optional<Integer> node) {
        var ids = cluster.nodes();
        if (ids.isEmpty()) {
            throw new Refusal("There is no cluster in " + cluster.home() + ". \"barnabas cluster start\" creates one.");
        }
        if (node.isPresent() && !ids.contains(node.get())) {
            throw new Refusal("There is no node " + node.get() + " in " + cluster.home() + ". The nodes are "
                    + ids.stream().map(String::valueOf).collect(Collectors.joining(" ")) + ".");
        }
    }
}
