package io.barnabas.compat.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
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

    /** The epochs also show a leader that has moved and come back, or a node that was fenced only for a moment. */
    Set<String> leaders() throws Exception {
        var quorum = nodes.quorum();
        var leaders = new TreeSet<>(List.of("controller " + quorum.leaderId() + " in epoch " + quorum.leaderEpoch()));
        try (var probe = Probe.of(nodes.node(quorum.leaderId()))) {
            for (var partition : probe.partitions()) {
                leaders.add(partition.topicPartition + " on node " + partition.leaderId.orElse(-1) + " in epoch "
                        + partition.leaderEpoch.orElseThrow());
            }
        }
        return leaders;
    }

    /** Throws unless the {@link #leaders} are still these. */
    void requireLeaders(Set<String> before) throws Exception {
        var changed = leaders();
        changed.removeAll(before);
        if (!changed.isEmpty()) {
            throw new IOException("A live node was fenced or replaced. "
                    + History.shortened("New leaders", new ArrayList<>(changed)).get(0));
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
