package io.barnabas.broker.client;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.DescribeTieringResponse.PartitionTiering;

/**
 * What the brokers say about tiered storage. It lacks partitions whose leader does not answer.
 *
 * @param problems by broker: the first one, and how many follow
 * @param backupAgeMs empty if there is no backup
 */
public record TieringReport(
        SortedMap<TopicPartition, PartitionTiering> partitions,
        SortedMap<Integer, String> problems,
        OptionalLong backupAgeMs) {
    /** The size of the uploads of a topic; empty if it has no partition here. */
    public Optional<Long> remoteBytes(String topic) {
        var own = partitions.subMap(new TopicPartition(topic, 0), new TopicPartition(topic, Integer.MAX_VALUE));
        return own.values().stream().map(PartitionTiering::remoteBytes).reduce(Long::sum);
    }
}
