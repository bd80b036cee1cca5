package io.barnabas.broker.tool.cluster;

import java.io.PrintStream;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

import io.barnabas.broker.tool.balance.LeftThrottle;

/**
 * {@code barnabas cluster status}: prints the state of a cluster, or whether one node can be restarted.
 *
 * @param waits whether to ask again as long as the answer may get better
 * @param dataOption see {@link ClusterState#lines}
 */
record ClusterStatus(PrintStream out, Optional<Integer> node, boolean waits, Optional<String> dataOption) {
    /** The exit code if the cluster responds but something is wrong. */
    private static final int NOT_WHOLE = 2;

    private static final Duration PATIENCE = Duration.ofMinutes(10);
    private static final int PAUSE_MS = 500;

    static int run(ClusterCall call) throws InterruptedException {
        var node = call.node();
        call.target().local().ifPresent(cluster -> cluster.need(node));
        var out = call.invocation().out();
        var dataOption = call.target().local().map(cluster -> NodeProcesses.dataOption(cluster, call.invocation()));
        int code = new ClusterStatus(out, node, call.options().has("--wait"), dataOption).show(call::state);
        // While nodes are down, further questions would only delay the report.
        if (code == 0 && node.isEmpty()) {
            LeftThrottle.sentence(call.client()).ifPresent(out::println);
        }
        return code;
    }

    /** Returns the exit code. */
    int show(Supplier<ClusterState> ask) throws InterruptedException {
        long beganNanos = System.nanoTime();
        var state = ask.get();
        if (waits && mayGetBetter(state)) {
            out.println(node.flatMap(state::obstacleToRestart).orElse("Not all nodes are up and in sync.")
                    + " Waiting ...");
            while (mayGetBetter(state) && System.nanoTime() - beganNanos < PATIENCE.toNanos()) {
                Thread.sleep(PAUSE_MS);
                state = ask.get();
            }
        }
        if (node.isEmpty()) {
            state.lines(dataOption).forEach(out::println);
            return state.isWhole() ? 0 : NOT_WHOLE;
        }
        var obstacle = state.obstacleToRestart(node.get());
        out.println(obstacle.orElse("Node " + node.get() + " can be restarted now."));
        return obstacle.isEmpty() ? 0 : NOT_WHOLE;
    }

    private boolean mayGetBetter(ClusterState state) {
        return node.isEmpty() ? !state.isWhole() : state.mustWaitForOthers(node.get());
    }
}
