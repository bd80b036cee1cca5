package io.barnabas.compat.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** The proxies in front of a live node are down for a moment. From outside, that looks like a killed process. */
final class ProxyRestart implements Fault {
    /** Longer than a fast failover takes, and much shorter than the timeouts of {@link Setup#PROXIES}. */
    private static final Duration OUTAGE = Duration.ofMillis(2_500);

    /** Every node leads partitions of the coordinators, so a follower or a coordinator would show nothing new. */
    @Override
    public boolean suits(Target target) {
        return target != Target.FOLLOWER && target != Target.COORDINATOR;
    }

    @Override
    public Setup setup() {
        return Setup.PROXIES;
    }

    @Override
    public void cause(Scene scene) throws Exception {
        var before = leaders(scene);
        var proxies = scene.victims().stream()
                .flatMap(node -> node.proxies().stream())
                .toList();
        for (var proxy : proxies) {
            proxy.stop();
        }
        TimeUnit.MILLISECONDS.sleep(OUTAGE.toMillis());
        for (var proxy : proxies) {
            proxy.start();
        }
        scene.awaitSteps();

        var changed = leaders(scene);
        changed.removeAll(before);
        if (!changed.isEmpty()) {
            throw new IOException("A live node was fenced or replaced. "
                    + History.shortened("New leaders", new ArrayList<>(changed)).get(0));
        }
    }

    /** The epochs also show a leader that has moved and come back, or a node that was fenced only for a moment. */
    private static Set<String> leaders(Scene scene) throws Exception {
        var quorum = scene.nodes().quorum();
        var leaders = new TreeSet<>(List.of("controller " + quorum.leaderId() + " in epoch " + quorum.leaderEpoch()));
        try (var probe = Probe.of(scene.nodes().node(quorum.leaderId()))) {
            for (var partition : probe.partitions()) {
                leaders.add(partition.topicPartition + " on node " + partition.leaderId.orElse(-1) + " in epoch "
                        + partition.leaderEpoch.orElseThrow());
            }
        }
        return leaders;
    }

    @Override
    public String toString() {
        return "proxy restart";
    }
}
