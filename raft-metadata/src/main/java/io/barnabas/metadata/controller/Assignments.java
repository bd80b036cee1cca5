package io.barnabas.metadata.controller;

import java.util.ArrayList;
import java.util.List;

import io.barnabas.metadata.image.ClusterImage;
import io.barnabas.metadata.image.DirectoryIds;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.metadata.PartitionRecord;

/** Creates partitions on the replicas that an administrator or the controller has chosen. */
final class Assignments {
    private Assignments() {}

    /**
     * Returns Kafka's reason why a partition cannot have these replicas; null if it can.
     *
     * @param replicationFactor the required number of replicas, which is that of the topic's other partitions; -1 for
     *     any
     */
    static String refusal(ClusterImage cluster, List<Integer> replicas, int replicationFactor) {
        return refusal(cluster, replicas, replicationFactor, List.of());
    }

    /**
     * The same for an existing partition. Kafka would refuse a cordoned broker even if it only keeps its replica, so
     * that no other replica of the partition could be moved.
     */
    static String refusal(ClusterImage cluster, List<Integer> replicas, int replicationFactor, List<Integer> present) {
        if (replicas.isEmpty()) {
            return "The manual partition assignment includes an empty replica list.";
        }
        var sorted = new ArrayList<>(replicas);
        sorted.sort(null);
        Integer previous = null;
        for (Integer broker : sorted) {
            var registered = cluster.broker(broker);
            if (registered == null) {
                return "The manual partition assignment includes broker " + broker
                        + ", but no such broker is registered.";
            }
            if (!registered.takesReplicas() && !present.contains(broker)) {
                return "The manual partition assignment includes broker " + broker
                        + ", but all its log directories are cordoned.";
            }
            if (broker.equals(previous)) {
                return "The manual partition assignment includes the broker " + broker + " more than once.";
            }
            previous = broker;
        }
        if (replicationFactor >= 0 && replicas.size() != replicationFactor) {
            return "The manual partition assignment includes a partition with " + replicas.size()
                    + " replica(s), but this is not consistent with previous partitions, which have "
                    + replicationFactor + " replica(s).";
        }
        return null;
    }

    /**
     * Creates a partition. The first active replica becomes its leader, and all active replicas are in sync. Returns
     * null if no replica is active.
     */
    static PartitionRecord create(ClusterImage cluster, Uuid topicId, int partition, List<Integer> replicas) {
        var isr = new ArrayList<Integer>(replicas.size());
        var directories = new ArrayList<Uuid>(replicas.size());
        for (int id : replicas) {
            var broker = cluster.broker(id);
            directories.add(broker == null ? DirectoryIds.UNASSIGNED : broker.directoryOfNewReplica());
            if (broker != null && broker.isActive()) {
                isr.add(id);
            }
        }
        if (isr.isEmpty()) {
            return null;
        }
        return new PartitionRecord()
                .topicId(topicId)
                .partitionId(partition)
                .replicas(replicas)
                .isr(isr)
                .leader(isr.get(0))
                .leaderEpoch(0)
                .partitionEpoch(0)
                .directories(directories);
    }
}
