package io.barnabas.broker.client.admin;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.planner.DiskSpace;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.DescribeLogDirsResponse;

/**
 * What one broker says about its log directories. Those that have failed do not count.
 *
 * @param disks all of them together
 * @param openDisks those with a directory that is not cordoned
 * @param cordoned whether no directory takes new replicas
 * @param sizes the bytes of each replica
 */
record LogDirs(DiskSpace disks, List<DiskSpace> openDisks, boolean cordoned, Map<TopicPartition, Long> sizes) {
    /** The reclaimable bytes of each directory count as free. */
    static LogDirs of(DescribeLogDirsResponse response, Map<String, Long> reclaimableBytes) {
        Client.check(response.errorCode(), null);
        Map<TopicPartition, Long> sizes = new HashMap<>();
        // Directories with the same numbers are most likely on one disk.
        Set<DiskSpace> disks = new HashSet<>();
        Set<DiskSpace> open = new HashSet<>();
        boolean cordoned = true;
        for (var dir : response.results()) {
            if (dir.errorCode() != ErrorCode.NONE.code()) {
                continue;
            }
            cordoned &= dir.isCordoned();
            if (dir.totalBytes() > 0) {
                var disk = new DiskSpace(dir.usableBytes(), dir.totalBytes())
                        .afterFreeing(reclaimableBytes.getOrDefault(dir.logDir(), 0L));
                disks.add(disk);
                if (!dir.isCordoned()) {
                    open.add(disk);
                }
            }
            for (var topic : dir.topics()) {
                topic.partitions()
                        .forEach(partition -> sizes.merge(
                                new TopicPartition(topic.name(), partition.partitionIndex()),
                                partition.partitionSize(),
                                Math::max));
            }
        }
        return new LogDirs(DiskSpace.sum(disks), List.copyOf(open), cordoned, sizes);
    }
}
