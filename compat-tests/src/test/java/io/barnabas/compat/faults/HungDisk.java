package io.barnabas.compat.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** The disks of nodes make calls wait, without an error. */
enum HungDisk implements Fault {
    ONE("hung disk") {
        @Override
        public boolean suits(Target target) {
            return target == Target.LEADER || target == Target.FOLLOWER || target == Target.CONTROLLER;
        }
    },

    ONLY_FSYNC("hung disk's fsync") {
        @Override
        public boolean suits(Target target) {
            return target == Target.LEADER;
        }
    },

    ALL("all disks hung") {
        @Override
        public boolean suits(Target target) {
            return target == Target.TWO;
        }

        @Override
        public void cause(Scene scene) throws Exception {
            var before = scene.leaders();
            for (var node : scene.nodes().all()) {
                node.diskSwitch().hang(true);
            }
            scene.letItLast();
            scene.letItLast();
            for (var node : scene.nodes().all()) {
                node.diskSwitch().free();
            }
            scene.awaitSteps();
            scene.letItLast();
            scene.requireLeaders(before);
        }
    };

    /** Less than {@code replica.lag.time.max.ms}, and than the timeouts of the clients' requests. */
    private static final Duration UNTIL_WRITES = Duration.ofSeconds(25);

    private final String title;

    HungDisk(String title) {
        this.title = title;
    }

    @Override
    public Setup setup() {
        return Setup.HANGING_DISKS;
    }

    @Override
    public void cause(Scene scene) throws Exception {
        var victim = scene.victims().get(0);
        long beganNanos = System.nanoTime();
        victim.diskSwitch().hang(this == ONE);
        try {
            Nodes.await(victim + " to know that it has given way", UNTIL_WRITES, () -> stillInSync(victim));
            scene.awaitSteps();
            var took = Duration.ofNanos(System.nanoTime() - beganNanos);
            if (took.compareTo(UNTIL_WRITES) > 0) {
                throw new IOException("The producers went on only after " + took.toSeconds() + " s");
            }
        } finally {
            victim.diskSwitch().free();
        }
    }

    private static Optional<String> stillInSync(Node node) {
        try (var probe = Probe.of(node)) {
            return probe.partitions().stream()
                    .filter(partition -> partition.inSyncReplicaIds.contains(node.id()))
                    .findFirst()
                    .map(Object::toString);
        } catch (IOException closedByTheNode) {
            return Optional.of(closedByTheNode.toString());
        }
    }

    @Override
    public String toString() {
        return title;
    }
}
