package io.barnabas.broker.client;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

import io.barnabas.broker.client.balance.Layout;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.DescribeLogDirsRequest;
import io.barnabas.protocol.message.DescribeLogDirsResponse;

/**
 * What one broker says about its log directories. Those that have failed do not count.
 *
 * @param freeBytes {@link Layout#UNKNOWN} if the broker does not tell it, like {@code totalBytes}
 * @param cordoned whether no directory takes new replicas
 * @param sizes the bytes of each replica
 */
public record LogDirs(long freeBytes, long totalBytes, boolean cordoned, Map<TopicPartition, Long> sizes) {
    /**
     * Asks brokers. One that does not answer is left out.
     *
     * @param partitions null for all
     */
    public static Map<Integer, LogDirs> read(
            Client client, Collection<Integer> brokers, Collection<TopicPartition> partitions) {
        var request = new DescribeLogDirsRequest().topics(partitions == null ? null : new ArrayList<>());
        if (partitions != null) {
            Reassignments.byTopic(partitions).forEach((name, indexes) -> request.topics()
                    .add(new DescribeLogDirsRequest.DescribableLogDirTopic()
                            .topic(name)
                            .partitions(indexes)));
        }
        Map<Integer, DescribeLogDirsRequest> requests = new TreeMap<>();
        brokers.forEach(id -> requests.put(id, request));
        Map<Integer, LogDirs> all = new TreeMap<>();
        client.askAll(requests).forEach((id, response) -> all.put(id, of((DescribeLogDirsResponse) response)));
        return all;
    }

    private static LogDirs of(DescribeLogDirsResponse response) {
        Client.check(response.errorCode(), null);
        Map<TopicPartition, Long> sizes = new HashMap<>();
        // Directories with the same numbers are most likely on one disk.
        Set<List<Long>> disks = new HashSet<>();
        boolean cordoned = true;
        for (var dir : response.results()) {
            if (dir.errorCode() != ErrorCode.NONE.code()) {
                continue;
            }
            cordoned &= dir.isCordoned();
            if (dir.totalBytes() > 0) {
                disks.add(List.of(dir.usableBytes(), dir.totalBytes()));
            }
            for (var topic : dir.topics()) {
                topic.partitions()
                        .forEach(partition -> sizes.merge(
                                new TopicPartition(topic.name(), partition.partitionIndex()),
                                partition.partitionSize(),
                                Math::max));
            }
        }
        return new LogDirs(sum(disks, 0), sum(disks, 1), cordoned, sizes);
    }

    private static long sum(Set<List<Long>> disks, int column) {
        return disks.stream().map(disk -> disk.get(column)).reduce(Long::sum).orElse(Layout.UNKNOWN);
    }
}
