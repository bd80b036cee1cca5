package io.barnabas.broker.client;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.DescribeLogDirsRequest;
import io.barnabas.protocol.message.DescribeLogDirsResponse;

/** Finds out how much disk space partitions use. */
public final class PartitionSizes {
    private PartitionSizes() {}

    /**
     * The size of each partition's largest replica.
     *
     * @param silent the brokers that need not be asked
     */
    public static Map<TopicPartition, Long> read(Client client, Set<Integer> silent) {
        Map<TopicPartition, Long> sizesBytes = new HashMap<>();
        for (var broker : client.brokers()) {
            if (silent.contains(broker.nodeId())) {
                continue;
            }
            DescribeLogDirsResponse response = client.ask(broker.nodeId(), new DescribeLogDirsRequest().topics(null));
            for (var dir : response.results()) {
                for (var topic : dir.topics()) {
                    topic.partitions()
                            .forEach(partition -> sizesBytes.merge(
                                    new TopicPartition(topic.name(), partition.partitionIndex()),
                                    partition.partitionSize(),
                                    Math::max));
                }
            }
        }
        return sizesBytes;
    }
}
