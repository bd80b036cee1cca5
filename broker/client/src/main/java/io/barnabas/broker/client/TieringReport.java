package io.barnabas.broker.client;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.DescribeTieringResponse.PartitionTiering;
import io.barnabas.protocol.tier.StoreAccess;

/**
 * What the brokers say about tiered storage. It lacks partitions whose leader does not answer.
 *
 * @param problems by broker: the first one, and how many follow
 * @param backupAgeMs empty if there is no backup
 * @param access by broker
 * @param reclaimableBytes by broker and log directory: the uploaded segments on its file system
 */
public record TieringReport(
        SortedMap<TopicPartition, PartitionTiering> partitions,
        SortedMap<Integer, String> problems,
        OptionalLong backupAgeMs,
        Map<Integer, StoreAccess> access,
        Map<Integer, Map<String, Long>> reclaimableBytes) {
    /** Without what only the planner needs. */
    public TieringReport(
            SortedMap<TopicPartition, PartitionTiering> partitions,
            SortedMap<Integer, String> problems,
            OptionalLong backupAgeMs) {
        this(partitions, problems, backupAgeMs, Map.of(), Map.of());
    }

    public boolean allowsTieredReplicas(int broker) {
        return access.getOrDefault(broker, StoreAccess.UNKNOWN).allowsTieredReplicas(access.values());
    }

    /** The size of the uploads of a topic; empty if it has no partition here. */
    public Optional<Long> remoteBytes(String topic) {
        var own = partitions.subMap(new TopicPartition(topic, 0), new TopicPartition(topic, Integer.MAX_VALUE));
        return own.values().stream().map(PartitionTiering::remoteBytes).reduce(Long::sum);
    }
}
