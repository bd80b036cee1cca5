package io.barnabas.metadata.controller;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.function.IntPredicate;

import io.barnabas.metadata.image.BrokerImage;
import io.barnabas.metadata.image.ClusterImage;
import io.barnabas.metadata.image.DirectoryIds;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.metadata.PartitionChangeRecord;

/**
 * A reassignment moves the replicas of a partition to other brokers (KIP-455). The new brokers copy the partition
 * first. The old ones are removed when the new ones are in sync.
 *
 * @param replicas the target replicas, followed by those that will be removed
 * @param adding replicas that are new to the partition
 * @param removing replicas that will be removed
 */
record Reassignment(List<Integer> replicas, List<Integer> adding, List<Integer> removing) {
    /** Moves a partition to these brokers. If it is being reassigned already, the new target replaces the old one. */
    static Reassignment to(PartitionImage partition, List<Integer> target) {
        var removing = without(partition.replicas(), target);
        var replicas = new ArrayList<>(target);
        replicas.addAll(removing);
        return new Reassignment(replicas, sorted(without(target, partition.replicas())), sorted(removing));
    }

    /** Returns a partition to the replicas that it had before the reassignment. */
    static Reassignment cancel(PartitionImage partition) {
        return new Reassignment(without(partition.replicas(), partition.addingReplicas()), List.of(), List.of());
    }

    /**
     * Returns the completed reassignment if these in-sync replicas allow it; null if they do not, or if there is no
     * reassignment. All new replicas must be in sync, and at least one of those that stay. If the number of replicas
     * decreases, all target replicas must be in sync. The last in-sync replica stays listed while it is down, but may
     * return without its disk.
     */
    static Reassignment completedBy(PartitionImage partition, List<Integer> isr, IntPredicate isActive) {
        var target = without(partition.replicas(), partition.removingReplicas());
        var before = without(partition.replicas(), partition.addingReplicas());
        var needed = target.size() < before.size() ? target : partition.addingReplicas();
        boolean completed = partition.isReassigning()
                && new HashSet<>(isr).containsAll(needed)
                && isr.stream().filter(target::contains).anyMatch(isActive::test);
        return completed ? new Reassignment(target, List.of(), List.of()) : null;
    }

    /** Number of replicas after the reassignment. */
    static int targetSize(PartitionImage partition) {
        return partition.replicas().size() - partition.removingReplicas().size();
    }

    void writeTo(PartitionChangeRecord change, PartitionImage partition, ClusterImage cluster) {
        var directories = new ArrayList<Uuid>(replicas.size());
        for (int replica : replicas) {
            var broker = cluster.broker(replica);
            directories.add(
                    partition.replicas().contains(replica)
                            ? partition.directoryOf(replica)
                            : directoryOfAddedReplica(broker));
        }
        change.replicas(replicas)
                .directories(directories)
                .addingReplicas(adding)
                .removingReplicas(removing);
    }

    /**
     * A broker that is away may still have a log from an earlier assignment, which lacks tombstones that the others have
     * removed since. The replica counts as lost until the broker has reported the directory of a new log. A broker that is
     * not fenced yet may be away too, so it must report even its only directory.
     */
    private static Uuid directoryOfAddedReplica(BrokerImage broker) {
        if (broker == null || broker.fenced()) {
            return DirectoryIds.LOST;
        }
        return broker.directories().isEmpty() ? DirectoryIds.MIGRATING : DirectoryIds.UNASSIGNED;
    }

    private static List<Integer> without(List<Integer> replicas, List<Integer> others) {
        return replicas.stream().filter(replica -> !others.contains(replica)).toList();
    }

    private static List<Integer> sorted(List<Integer> replicas) {
        return replicas.stream().sorted().toList();
    }
}
