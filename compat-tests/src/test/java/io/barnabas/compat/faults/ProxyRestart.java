package io.barnabas.compat.faults;

import java.time.Duration;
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
        var before = scene.leaders();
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
        scene.requireLeaders(before);
    }

    @Override
    public String toString() {
        return "proxy restart";
    }
}
