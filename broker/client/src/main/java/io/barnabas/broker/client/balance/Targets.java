package io.barnabas.broker.client.balance;

import java.util.Comparator;
import java.util.Optional;
import java.util.function.Predicate;

/** Finds a broker for a replica that must go somewhere. {@link EvenCounts} may find a better one later. */
final class Targets {
    static final String OFFLINE = "No in-sync replica is up, so there is nothing to copy from.";

    private Targets() {}

    static Optional<Broker> forNew(Cluster cluster, Partition partition) {
        return best(cluster, partition, null, broker -> true);
    }

    static Optional<Broker> forMove(Cluster cluster, Replica replica, Predicate<Broker> suits) {
        return best(cluster, replica.partition, replica.broker(), suits);
    }

    /** Says why the partition cannot get that many new replicas, if it cannot. */
    static Optional<String> lack(Cluster cluster, Partition partition, long needed) {
        if (needed <= 0
                || cluster.replicas.open.stream().filter(partition::fitsOn).count() >= needed) {
            return Optional.empty();
        }
        return Optional.of(
                cluster.replicas.open.stream()
                                        .filter(broker -> !partition.isOn(broker))
                                        .count()
                                < needed
                        ? "Too few brokers can take a replica."
                        : "Too few brokers have room for a replica.");
    }

    private static Optional<Broker> best(Cluster cluster, Partition partition, Broker left, Predicate<Broker> suits) {
        return cluster.replicas.open.stream()
                .filter(broker -> partition.fitsOn(broker) && suits.test(broker))
                .min(Comparator.comparingInt((Broker broker) ->
                                partition.replicasInRackOf(broker) - (left != null && left.rack == broker.rack ? 1 : 0))
                        .thenComparingInt(broker -> cluster.replicas.count(partition.topic, broker))
                        .thenComparingInt(cluster.replicas::total)
                        .thenComparingLong(Broker::bytes));
    }
}
