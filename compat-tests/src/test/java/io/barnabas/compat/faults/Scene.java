package io.barnabas.compat.faults;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A cluster with working clients, and the nodes that get the fault.
 *
 * @param workloads by the kind of client
 */
record Scene(Nodes nodes, Target target, List<Node> victims, Map<String, Workload> workloads) {
    static final Duration RECOVERY = Duration.ofSeconds(60);

    private static final Duration FAULT = Duration.ofSeconds(5);
    private static final int STEPS = 10;

    /** The nodes without the fault. */
    List<Node> bystanders() {
        return nodes.all().stream().filter(node -> !victims.contains(node)).toList();
    }

    /** Waits long enough for the timeouts of the nodes to expire. */
    void letItLast() throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(FAULT.toMillis());
    }

    /** Waits until every producer has written more. */
    void awaitSteps() throws Exception {
        for (var workload : workloads.entrySet()) {
            long before = workload.getValue().history.steps();
            Nodes.await("progress of " + workload.getKey(), RECOVERY, () -> {
                long steps = workload.getValue().history.steps() - before;
                return steps >= STEPS ? Optional.empty() : Optional.of(steps + " steps");
            });
        }
    }

    /** Starts the victims, and waits until they answer on a port. */
    void startVictims(int port) throws Exception {
        for (var victim : victims) {
            victim.start();
        }
        for (var victim : victims) {
            Nodes.await("the start of " + victim, RECOVERY, () -> {
                try (var probe = Probe.connect(victim, port).orElse(null)) {
                    return probe != null
                            ? Optional.empty()
                            : Optional.of(victim.isRunning() ? "it does not answer" : "its process has ended");
                }
            });
        }
    }
}
