package io.barnabas.broker.client;

import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;

/** Computes new offsets for a group, but does not commit them. */
public final class OffsetReset {
    private final Topics topics;
    private final Collection<TopicPartition> partitions;

    /** @throws ApiException if a partition does not exist */
    public OffsetReset(Topics topics, Collection<TopicPartition> partitions) {
        this.topics = topics;
        this.partitions = partitions;
        var all = topics.all();
        var missing = new TreeSet<>(partitions);
        missing.removeIf(partition -> all.containsKey(partition.topic())
                && all.get(partition.topic()).partitions().stream()
                        .anyMatch(existing -> existing.partitionIndex() == partition.partition()));
        if (!missing.isEmpty()) {
            throw new ApiException(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                    "The partitions \"" + missing.stream().map(String::valueOf).collect(Collectors.joining(","))
                            + "\" do not exist");
        }
    }

    /** The offset of the first record that is not older than this time; the end of the partition if there is none. */
    public Map<TopicPartition, Long> toTime(long time) {
        var found = topics.offsets(partitions, time);
        var none = new TreeSet<>(partitions);
        none.removeIf(partition -> found.get(partition) >= 0);
        found.putAll(topics.offsets(none, Topics.LATEST));
        return found;
    }

    /** The given offset for each partition, or the nearest offset that exists in it. */
    public Map<TopicPartition, Long> toOffset(long offset) {
        Map<TopicPartition, Long> wanted = new TreeMap<>();
        partitions.forEach(partition -> wanted.put(partition, offset));
        return within(wanted);
    }

    /**
     * The committed offset plus {@code by}, which may be negative.
     *
     * @throws IllegalArgumentException if a partition has no committed offset
     */
    public Map<TopicPartition, Long> shifted(Map<TopicPartition, Long> committed, long by) {
        Map<TopicPartition, Long> wanted = new TreeMap<>();
        for (var partition : partitions) {
            if (!committed.containsKey(partition)) {
                throw new IllegalArgumentException("Cannot shift offset for partition " + partition
                        + " since there is no current committed offset");
            }
            wanted.put(partition, committed.get(partition) + by);
        }
        return within(wanted);
    }

    /** The committed offset, or the end of a partition without one. */
    public Map<TopicPartition, Long> toCurrent(Map<TopicPartition, Long> committed) {
        var none = new TreeSet<>(partitions);
        none.removeAll(committed.keySet());
        var offsets = topics.offsets(none, Topics.LATEST);
        partitions.stream()
                .filter(committed::containsKey)
                .forEach(partition -> offsets.put(partition, committed.get(partition)));
        return offsets;
    }

    /** Replaces offsets that do not exist by the nearest ones that do. */
    public Map<TopicPartition, Long> within(Map<TopicPartition, Long> wanted) {
        var first = topics.offsets(wanted.keySet(), Topics.EARLIEST);
        var end = topics.offsets(wanted.keySet(), Topics.LATEST);
        Map<TopicPartition, Long> offsets = new TreeMap<>();
        wanted.forEach((partition, offset) ->
                offsets.put(partition, Math.max(first.get(partition), Math.min(end.get(partition), offset))));
        return offsets;
    }
}
