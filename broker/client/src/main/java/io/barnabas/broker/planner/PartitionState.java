package io.barnabas.broker.planner;

import java.util.List;

import io.barnabas.protocol.TopicPartition;

/**
 * A partition as the planner sees it. For one that is being reassigned, pass the replicas that it will have.
 *
 * @param replicas broker ids, the preferred leader first
 * @param bytes the size of one replica, or {@link ClusterLayout#UNKNOWN}
 * @param copyBytes what a new replica copies and needs room for. It is less if that replica starts at the tiered end
 */
public record PartitionState(
        String topic, int index, List<Integer> replicas, List<Integer> inSync, long bytes, long copyBytes) {
    public PartitionState {
        replicas = List.copyOf(replicas);
        inSync = List.copyOf(inSync);
        if (replicas.isEmpty() || replicas.stream().distinct().count() < replicas.size()) {
            throw new IllegalArgumentException(
                    topic + "-" + index + " needs replicas on different brokers, but has " + replicas + ".");
        }
    }

    /** A partition whose new replicas copy all of it. */
    public PartitionState(String topic, int index, List<Integer> replicas, List<Integer> inSync, long bytes) {
        this(topic, index, replicas, inSync, bytes, bytes);
    }

    public PartitionState on(List<Integer> otherReplicas) {
        return new PartitionState(topic, index, otherReplicas, inSync, bytes, copyBytes);
    }

    public TopicPartition id() {
        return new TopicPartition(topic, index);
    }
}
