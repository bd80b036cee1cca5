package io.barnabas.broker.planner;

/** Moves replicas that share a rack to racks with fewer replicas of their partition. */
final class RackSpread {
    private RackSpread() {}

    static void run(PlannedCluster cluster) {
        for (PlannedPartition partition : cluster.partitions) {
            for (PlannedReplica replica : partition.replicas()) {
                int together = partition.replicasInRackOf(replica.broker());
                if (together > 1 && replica.isLoose()) {
                    TargetBrokers.forMove(cluster, replica, broker -> partition.replicasInRackOf(broker) < together - 1)
                            .ifPresent(target -> {
                                partition.because("Spreads the replicas over more racks.");
                                cluster.replicas.move(replica, target);
                            });
                }
            }
        }
    }
}
