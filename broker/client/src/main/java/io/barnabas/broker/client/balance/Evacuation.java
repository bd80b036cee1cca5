package io.barnabas.broker.client.balance;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Takes the replicas off leaving brokers. A replica in a crowded rack is better than none, so racks only advise. */
final class Evacuation {
    private Evacuation() {}

    /** Places the largest partitions first, while the disks have the most room. */
    static void run(Cluster cluster) {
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
    static void replaceUnregistered(Cluster cluster, Partition partition) {
        replace(cluster, partition, broker -> !broker.registered);
    }

    private static void evacuate(Cluster cluster, Partition partition) {
        if (partition.isOffline()) {
            cluster.cannot(partition, Targets.OFFLINE);
            return;
        }
        Optional<String> lack = Targets.lack(cluster, partition, partition.unregistered());
        if (lack.isPresent()) {
            cluster.cannot(partition, lack.get());
            return;
        }
        replaceUnregistered(cluster, partition);
        replace(cluster, partition, broker -> broker.state.leaving());
    }

    private static void replace(Cluster cluster, Partition partition, Predicate<Broker> mustGo) {
        List<Replica> lostFirst = partition.replicas().stream()
                .filter(replica -> mustGo.test(replica.broker()))
                .sorted(Comparator.comparing(replica -> partition.isSource(replica.broker())))
                .toList();
        for (Replica replica : lostFirst) {
            Optional<Broker> target = Targets.forMove(cluster, replica, broker -> true);
            if (target.isEmpty()) {
                cluster.cannot(partition, Targets.lack(cluster, partition, 1).orElseThrow());
                return;
            }
            BrokerState state = replica.broker().state;
            partition.because("Broker " + state.id() + (state.up() ? " is leaving." : " is gone."));
            cluster.replicas.move(replica, target.get());
        }
    }
}
