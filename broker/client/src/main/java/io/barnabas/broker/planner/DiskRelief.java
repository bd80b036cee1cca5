package io.barnabas.broker.planner;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Takes replicas off filling disks: few of them, and not many more bytes than needed. */
final class DiskRelief {
    private DiskRelief() {}

    static void run(PlannedCluster cluster) {
        for (PlannedBroker broker : cluster.brokers) {
            if (broker.excess() > 0 && broker.state.up() && !broker.state.leaving() && !relieve(cluster, broker)) {
                cluster.cannot(broker, "Its disk is filling, and too few of its replicas can go elsewhere.");
            }
        }
    }

    private static boolean relieve(PlannedCluster cluster, PlannedBroker broker) {
        List<PlannedReplica> largestFirst = cluster.replicasOn(broker).stream()
                .filter(replica ->
                        replica.size() > 0 && replica.partition.canChange() && !replica.partition.dependsOn(broker))
                .filter(replica -> target(cluster, replica).isPresent())
                .sorted(Comparator.comparingLong(replica -> -replica.size()))
                .toList();
        long excess = broker.excess();
        long smaller = largestFirst.stream().mapToLong(PlannedReplica::size).sum();
        for (PlannedReplica replica : largestFirst) {
            smaller -= replica.size();
            if (excess > 0 && (replica.size() <= excess || smaller < excess)) {
                Optional<PlannedBroker> target = target(cluster, replica);
                if (target.isPresent()) {
                    replica.partition.because("The disk of broker " + broker.id() + " is filling.");
                    cluster.replicas.move(replica, target.get());
                    excess -= replica.size();
                }
            }
        }
        return excess <= 0;
    }

    private static Optional<PlannedBroker> target(PlannedCluster cluster, PlannedReplica replica) {
        return TargetBrokers.forMove(cluster, replica, replica::keepsRacksApart);
    }
}
