package io.barnabas.broker.tool.cluster;

import java.io.IOException;
import java.nio.file.Files;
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
import io.barnabas.broker.tool.security.ClientFile;
import io.barnabas.broker.tool.security.MissingRight;
import io.barnabas.protocol.ApiException;

/** {@code barnabas cluster}: reads the options, and finds the cluster and the node that they name. */
public final class ClusterTool {
    private static final String COMMAND = "cluster";
    private static final List<String> ACTIONS = List.of("start", "status", "stop", "kill");
    private static final String CONFIG = "--command-config";
    private static final String SECURE = "--secure";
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
                List.of("--nodes", "--port", "--data", "--bootstrap-server", "--server", CONFIG),
                List.of("--wait", SECURE));
        if (options.wantsHelp() || !ACTIONS.contains(action)) {
            call.out().print(Usage.of(COMMAND));
            return 0;
        }
        var node = options.word("node").map(ClusterTool::nodeId);
        if (action.equals("status")) {
            try {
                return status(new ClusterStatus(call.out(), node, options.has("--wait")), options, call);
            } catch (ApiException e) {
                throw new Refusal(e.getMessage()
                        + MissingRight.explain(e.error(), List.of("cluster status"))
                                .map("\n"::concat)
                                .orElse(""));
            }
        }
        var cluster = local(options, call);
        boolean isNew = action.equals("start") && createIfNew(cluster, options, node, call);
        check(cluster, node);
        var nodes = new NodeProcesses(cluster, call);
        switch (action) {
            case "start" -> {
                int code = nodes.start(node);
                if (code == 0 && node.isEmpty() && Files.exists(cluster.adminFile())) {
                    call.out().print(new SecureCluster(cluster).nextSteps(isNew));
                }
                return code;
            }
            case "stop" -> nodes.stop(node);
            default -> nodes.kill(node.orElseThrow(() -> options.wrong("kill needs the number of a node.")));
        }
        return 0;
    }

    private static LocalCluster local(Options options, Invocation call) {
        return new LocalCluster(call.dataDirectory(options.value("--data"), COMMAND));
    }

    private static int status(ClusterStatus status, Options options, Invocation call) throws InterruptedException {
        var servers = options.value("--bootstrap-server").or(() -> options.value("--server"));
        var name = options.value(CONFIG).or(() -> call.variable(ClientFile.VARIABLE));
        if (servers.isEmpty()) {
            var cluster = local(options, call);
            if (name.isEmpty() || options.has("--data") || !cluster.nodes().isEmpty()) {
                var file = options.has(CONFIG) ? clientFile(name, call) : fileFor(cluster, name, call);
                return localStatus(status, cluster, file, call);
            }
        }
        var file = clientFile(name, call);
        var bootstrap = Addresses.parse(
                servers.or(file::servers)
                        .orElseThrow(() -> options.wrong(
                                "There is no cluster here, and the client file has no bootstrap.servers.")),
                DEFAULT_PORT);
        try (var security = file.security(call.err()::println)) {
            return status.show(
                    () -> new ClusterQuestions(Map.of(), security, id -> null, call.err()::println).ask(bootstrap));
        }
    }

    /** The variable may be meant for another cluster. */
    private static ClientFile fileFor(LocalCluster cluster, Optional<String> variable, Invocation call) {
        if (Files.exists(cluster.adminFile())) {
            return clientFile(Optional.of(cluster.adminFile().toString()), call);
        }
        var file = clientFile(variable, call);
        return cluster.speaks(file.protocol()) ? file : ClientFile.NONE;
    }

    private static int localStatus(ClusterStatus status, LocalCluster cluster, ClientFile file, Invocation call)
            throws InterruptedException {
        check(cluster, status.node());
        var nodes = new NodeProcesses(cluster, call);
        nodes.needOneRunning();
        var addresses = cluster.addresses(file.protocol());
        try (var security = file.security(call.err()::println)) {
            return status.show(() -> new ClusterQuestions(addresses, security, nodes::age, call.err()::println)
                    .ask(List.copyOf(addresses.values())));
        }
    }

    private static ClientFile clientFile(Optional<String> name, Invocation call) {
        try {
            return name.isPresent()
                    ? ClientFile.read(call.here().resolve(name.get()).toString())
                    : ClientFile.NONE;
        } catch (IOException e) {
            throw new Refusal(e.getMessage());
        }
    }

    private static int nodeId(String given) {
        if (!given.matches("[0-9]{1,10}") || Long.parseLong(given) > Integer.MAX_VALUE) {
            throw new Refusal("\"" + given + "\" is not the number of a node.");
        }
        return Integer.parseInt(given);
    }

    /** Returns whether it has created the cluster. */
    private static boolean createIfNew(LocalCluster cluster, Options options, Optional<Integer> node, Invocation call)
            throws IOException, InterruptedException {
        var nodes = options.value("--nodes");
        var port = options.port(1);
        boolean isSecure = options.has(SECURE);
        if (!cluster.nodes().isEmpty()) {
            if (nodes.isPresent() || port.isPresent()) {
                throw new Refusal(
                        "The cluster in " + cluster.home()
                                + " already exists, so its nodes and ports cannot be changed. Leave out --nodes and --port, or choose another --data.");
            }
            if (isSecure && !SecureCluster.exists(cluster)) {
                throw new Refusal("The cluster in " + cluster.home() + " was created without " + SECURE
                        + ". Secure it as docs/security.md describes, or choose another --data.");
            }
            return false;
        }
        if (node.isPresent()) {
            return false;
        }
        if (!List.of("1", "3", "5").contains(nodes.orElse("3"))) {
            throw options.wrong("--nodes needs 1, 3 or 5, not " + nodes.orElseThrow()
                    + ": more than half of the nodes must agree on the metadata.");
        }
        var ports = NodePorts.choose(Integer.parseInt(nodes.orElse("3")), isSecure, port, NodePorts::isFree);
        if (!isSecure) {
            cluster.create(ports);
            return true;
        }
        if (call.isWatched()) {
            call.err().println("Creating certificates ...");
        }
        new SecureCluster(cluster).create(ports);
        return true;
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
