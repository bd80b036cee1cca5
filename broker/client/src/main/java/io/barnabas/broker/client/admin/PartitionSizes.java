package io.barnabas.broker.client.admin;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

import io.barnabas.broker.client.Client;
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
        return of(client.brokerIds().stream()
                .filter(id -> !silent.contains(id))
                .<DescribeLogDirsResponse>map(id -> client.ask(id, new DescribeLogDirsRequest().topics(null)))
                .toList());
    }

    /** The size of each partition's largest replica in these directories. */
    public static Map<TopicPartition, Long> of(Collection<DescribeLogDirsResponse> logDirs) {
        Map<TopicPartition, Long> sizesBytes = new HashMap<>();
        logDirs.stream()
                .flatMap(response -> response.results().stream())
                .flatMap(dir -> dir.topics().stream())
                .forEach(topic -> {
                    for (var each : topic.partitions()) {
                        sizesBytes.merge(
                                new TopicPartition(topic.name(), each.partitionIndex()),
                                each.partitionSize(),
                                Math::max);
                    }
                });
        return sizesBytes;
    }
}
