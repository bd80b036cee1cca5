package io.barnabas.broker.planner;

import java.util.List;

import io.barnabas.protocol.TopicPartition;

/**
 * A partition as the planner sees it. For one that is being reassigned, pass the replicas that it will have.
 *
 * @param replicas broker ids, the preferred leader first
 * @param bytes the size of one replica, or {@link ClusterLayout#UNKNOWN}
 */
public record PartitionState(String topic, int index, List<Integer> replicas, List<Integer> inSync, long bytes) {
    public PartitionState {
        replicas = List.copyOf(replicas);
        inSync = List.copyOf(inSync);
        if (replicas.isEmpty() || replicas.stream().distinct().count() < replicas.size()) {
            throw new IllegalArgumentException(
                    topic + "-" + index + " needs replicas on different brokers, but has " + replicas + ".");
        }
    }

    public TopicPartition id() {
        return new TopicPartition(topic, index);
    }
}
