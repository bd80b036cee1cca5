package io.barnabas.broker.balance;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;

import io.barnabas.broker.client.balance.Layout;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.DiskUsageRequest;
import io.barnabas.protocol.message.DiskUsageRequest.LogDirUsage;

/**
 * What the brokers have last reported about their disks. A broker counts as being as full as its fullest log directory,
 * because the controller does not choose the directory of a new replica.
 */
final class Disks {
    private final Map<Integer, Disk> disks = new HashMap<>();
    /** What has been copied to a broker since its last report. */
    private final Map<Integer, Long> arrivedBytes = new HashMap<>();

    /** The space of a broker's fullest directory, and the sizes of the replicas in it and in the others. */
    private record Disk(
            long freeBytes, long totalBytes, Map<TopicPartition, Long> inside, Map<TopicPartition, Long> outside) {}

    void report(DiskUsageRequest report) {
        LogDirUsage fullest = null;
        for (var directory : report.logDirs()) {
            if (directory.totalBytes() > 0 && (fullest == null || freeShare(directory) < freeShare(fullest))) {
                fullest = directory;
            }
        }
        if (fullest == null) {
            return;
        }
        long freeBytes = Math.max(0, Math.min(fullest.freeBytes(), fullest.totalBytes()));
        var disk = new Disk(freeBytes, fullest.totalBytes(), new HashMap<>(), new HashMap<>());
        for (var directory : report.logDirs()) {
            var sizes = directory.equals(fullest) ? disk.inside() : disk.outside();
            for (var topic : directory.topics()) {
                for (var replica : topic.replicas()) {
                    sizes.put(new TopicPartition(topic.name(), replica.partition()), Math.max(0, replica.sizeBytes()));
                }
            }
        }
        disks.put(report.brokerId(), disk);
        arrivedBytes.remove(report.brokerId());
    }

    private static double freeShare(LogDirUsage directory) {
        return (double) directory.freeBytes() / directory.totalBytes();
    }

    void keepOnly(Set<Integer> brokers) {
        disks.keySet().retainAll(brokers);
        arrivedBytes.keySet().retainAll(brokers);
    }

    void arrived(int broker, long bytes) {
        arrivedBytes.merge(broker, bytes, Long::sum);
    }

    boolean isKnown(int broker) {
        return disks.containsKey(broker);
    }

    long totalBytes(int broker) {
        return isKnown(broker) ? disks.get(broker).totalBytes() : Layout.UNKNOWN;
    }

    /** Returns the space that is left when so many more bytes have come. */
    long freeBytes(int broker, long comingBytes) {
        return isKnown(broker)
                ? Math.max(0, disks.get(broker).freeBytes() - arrivedBytes.getOrDefault(broker, 0L) - comingBytes)
                : Layout.UNKNOWN;
    }

    /** Returns how full the broker has said that its disk is; 0 if it has not. */
    double percent(int broker) {
        var disk = disks.get(broker);
        return disk == null ? 0 : 100.0 * (disk.totalBytes() - disk.freeBytes()) / disk.totalBytes();
    }

    boolean hasRoom(int broker, long comingBytes, int percent) {
        long totalBytes = totalBytes(broker);
        return !isKnown(broker) || 100.0 * (totalBytes - freeBytes(broker, comingBytes)) / totalBytes <= percent;
    }

    /** Tells whether a replica is in another directory than the broker's fullest. */
    boolean isElsewhere(int broker, TopicPartition partition) {
        return isKnown(broker) && disks.get(broker).outside().containsKey(partition);
    }

    /** Returns the size of the largest replica, or {@link Layout#UNKNOWN}. */
    long size(TopicPartition name, PartitionImage partition) {
        long bytes = Layout.UNKNOWN;
        for (int replica : partition.replicas()) {
            bytes = Math.max(bytes, sizeOn(replica, name));
        }
        return bytes;
    }

    long sizeOn(int broker, TopicPartition name) {
        var disk = disks.get(broker);
        return disk == null
                ? Layout.UNKNOWN
                : disk.inside().getOrDefault(name, disk.outside().getOrDefault(name, Layout.UNKNOWN));
    }
}
