package io.barnabas.compat.faults;

import java.util.Optional;
import java.util.function.Predicate;

import org.apache.kafka.common.requests.MetadataResponse.PartitionMetadata;

/**
 * A node is killed and started again while idle clients fill {@code max.connections} of the others. The workloads may
 * have to wait for a connection. The failover and the return of the node must not.
 */
final class ConnectionLimit implements Fault {
    /** A follower needs no failover, and without a majority there can be none. */
    @Override
    public boolean suits(Target target) {
        return target != Target.FOLLOWER && target != Target.TWO;
    }

    @Override
    public Setup setup() {
        return Setup.FEW_CONNECTIONS;
    }

    @Override
    public void cause(Scene scene) throws Exception {
        var victim = scene.victims().get(0);
        try (var probe = Probe.of(scene.bystanders().get(0));
                var idle = new IdleClients(scene.bystanders())) {
            idle.fill();
            victim.kill();
            await(
                    "the failover",
                    probe,
                    idle,
                    partition -> partition.leaderId.isPresent() && !partition.inSyncReplicaIds.contains(victim.id()));
            victim.start();
            await(
                    "the return of " + victim,
                    probe,
                    idle,
                    partition -> partition.inSyncReplicaIds.size() == Nodes.COUNT);
        }
    }

    private static void await(String what, Probe probe, IdleClients idle, Predicate<PartitionMetadata> isDone)
            throws Exception {
        Nodes.await(what + " at the connection limit", Scene.RECOVERY, () -> {
            idle.fill();
            var partitions = probe.partitions();
            return partitions.isEmpty()
                    ? Optional.of("no partitions")
                    : partitions.stream().filter(isDone.negate()).findFirst().map(PartitionMetadata::toString);
        });
    }

    @Override
    public String toString() {
        return "connection limit";
    }
}
