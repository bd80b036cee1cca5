package io.barnabas.broker.planner;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Takes the replicas off leaving brokers. A replica in a crowded rack is better than none, so racks only advise. */
final class BrokerEvacuation {
    private BrokerEvacuation() {}

    /** Places the largest partitions first, while the disks have the most room. */
    static void run(PlannedCluster cluster) {
        if (cluster.brokers.stream().noneMatch(broker -> broker.state.leaving())) {
            return;
        }
        cluster.partitions.stream()
                .filter(partition -> partition.replicas().stream()
                        .anyMatch(replica -> replica.broker().state.leaving()))
                .sorted(Comparator.comparingLong(partition -> -partition.size))
                .forEach(partition -> evacuate(cluster, partition));
    }

    /** The controller refuses a reassignment that names an unregistered broker, so all of these must go at once. */
    static void replaceUnregistered(PlannedCluster cluster, PlannedPartition partition) {
        replace(cluster, partition, broker -> !broker.registered);
    }

    private static void evacuate(PlannedCluster cluster, PlannedPartition partition) {
        if (partition.isOffline()) {
            cluster.cannot(partition, TargetBrokers.OFFLINE);
            return;
        }
        Optional<String> lack = TargetBrokers.lack(cluster, partition, partition.unregistered());
        if (lack.isPresent()) {
            cluster.cannot(partition, lack.get());
            return;
        }
        replaceUnregistered(cluster, partition);
        replace(cluster, partition, broker -> broker.state.leaving());
    }

    private static void replace(PlannedCluster cluster, PlannedPartition partition, Predicate<PlannedBroker> mustGo) {
        List<PlannedReplica> lostFirst = partition.replicas().stream()
                .filter(replica -> mustGo.test(replica.broker()))
                .sorted(Comparator.comparing(replica -> partition.isSource(replica.broker())))
                .toList();
        for (PlannedReplica replica : lostFirst) {
            Optional<PlannedBroker> target = TargetBrokers.forMove(cluster, replica, broker -> true);
            if (target.isEmpty()) {
                cluster.cannot(
                        partition, TargetBrokers.lack(cluster, partition, 1).orElseThrow());
                return;
            }
            BrokerState state = replica.broker().state;
            partition.because("Broker " + state.id() + (state.up() ? " is leaving." : " is gone."));
            cluster.replicas.move(replica, target.get());
        }
    }
}
