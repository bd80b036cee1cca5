package io.barnabas.broker.tool;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.client.Addresses;
import io.barnabas.protocol.ApiException;

/**
 * The parts of {@code bin/barnabas cluster} that the script leaves to Java: it creates the nodes of a new cluster on
 * this machine, and shows the state of any cluster.
 */
public final class ClusterTool {
    private static final String DATA = "--data";
    private static final String NODES = "--nodes";
    private static final String PORT = "--port";
    private static final String NODE = "--node";
    private static final String BOOTSTRAP = "--bootstrap-server";
    private static final int DEFAULT_PORT = 9092;
    /** The exit code if the cluster responds but something is wrong. */
    private static final int NOT_WHOLE = 2;

    private ClusterTool() {}

    public static void main(String[] args) {
        System.exit(run(Arrays.asList(args), System.out, System.err));
    }

    /** @return the exit code */
    static int run(List<String> args, PrintStream out, PrintStream err) {
        try {
            var options = Arguments.parse(
                    args.subList(1, args.size()), List.of(DATA, NODES, PORT, BOOTSTRAP, NODE), List.of());
            if (args.get(0).equals("make")) {
                new LocalCluster(Path.of(options.required(DATA)))
                        .create(Integer.parseInt(options.required(NODES)), Integer.parseInt(options.required(PORT)));
                return 0;
            }
            var state = options.has(BOOTSTRAP)
                    ? remote(options.required(BOOTSTRAP), err)
                    : local(options.required(DATA), err);
            if (options.has(NODE)) {
                int node = nodeId(options.required(NODE));
                var obstacle = state.obstacleToRestart(node);
                out.println(obstacle.orElse("Node " + node + " can be restarted now."));
                return obstacle.isEmpty() ? 0 : NOT_WHOLE;
            }
            state.lines().forEach(out::println);
            return state.isWhole() ? 0 : NOT_WHOLE;
        } catch (Arguments.UsageException | IllegalArgumentException | ApiException | IOException e) {
            err.println("barnabas: " + e.getMessage());
            return 1;
        }
    }

    private static int nodeId(String given) {
        try {
            return Integer.parseInt(given);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("\"" + given + "\" is not the number of a node.");
        }
    }

    private static ClusterState remote(String servers, PrintStream err) {
        return new ClusterQuestions(Map.of(), id -> null, err::println).ask(Addresses.parse(servers, DEFAULT_PORT));
    }

    private static ClusterState local(String data, PrintStream err) throws IOException {
        var cluster = new LocalCluster(Path.of(data));
        var addresses = cluster.addresses();
        return new ClusterQuestions(addresses, cluster::age, err::println).ask(List.copyOf(addresses.values()));
    }
}
