package io.barnabas.broker.planner;

import java.util.Collections;
import java.util.Comparator;
import java.util.Optional;

/** Changes the number of replicas of a partition: all the way, or not at all. */
final class ReplicationFactorChange {
    private ReplicationFactorChange() {}

    static void run(PlannedCluster cluster, PlannedPartition partition, int wanted) {
        int present = partition.replicas().size();
        if (wanted == present) {
            return;
        }
        if (partition.isOffline()) {
            cluster.cannot(
                    partition,
                    wanted > present ? TargetBrokers.OFFLINE : "No in-sync replica is up, so none is dropped.");
            return;
        }
        Optional<String> lack = TargetBrokers.lack(cluster, partition, wanted - (present - partition.unregistered()));
        if (lack.isPresent()) {
            cluster.cannot(partition, lack.get());
            return;
        }
        partition.because((wanted > present ? "Raises" : "Lowers") + " the replication factor to " + wanted + ".");
        for (int count = present; count > wanted; count--) {
            PlannedReplica replica = Collections.min(partition.replicas(), leastUsefulFirst(cluster, partition));
            cluster.replicas.remove(replica);
            partition.remove(replica);
        }
        BrokerEvacuation.replaceUnregistered(cluster, partition);
        for (int count = present; count < wanted; count++) {
            cluster.replicas.add(
                    partition.add(TargetBrokers.forNew(cluster, partition).orElseThrow()));
        }
    }

    /** Replicas that are up and in sync go last, so that one of them is always left. */
    private static Comparator<PlannedReplica> leastUsefulFirst(PlannedCluster cluster, PlannedPartition partition) {
        return Comparator.comparing(
                PlannedReplica::broker,
                Comparator.comparing(partition::isSource)
                        .thenComparing(broker -> broker.registered)
                        .thenComparing(broker -> broker.state.up())
                        .thenComparing(broker -> !broker.state.leaving())
                        .thenComparingInt(broker -> -partition.replicasInRackOf(broker))
                        .thenComparing(broker -> broker == partition.leader())
                        .thenComparing(broker -> broker.open)
                        .thenComparingInt(broker -> -cluster.replicas.count(partition.topic, broker))
                        .thenComparingInt(broker -> -cluster.replicas.total(broker)));
    }
}
