package io.barnabas.broker.client.admin;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

import io.barnabas.broker.client.Topics;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;

/** Computes new offsets for a group, but does not commit them. */
public final class OffsetReset {
    private final Topics topics;
    private final Collection<TopicPartition> partitions;
    private final Consumer<String> warnings;

    /**
     * @param warnings gets a sentence if offsets are beyond the end
     * @throws ApiException if a partition does not exist or has no leader
     */
    public OffsetReset(Topics topics, Collection<TopicPartition> partitions, Consumer<String> warnings) {
        this.topics = topics;
        this.partitions = partitions;
        this.warnings = warnings;
        var leaders = PartitionLeaders.of(topics);
        refuse(partition -> !leaders.exists(partition), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "do not exist");
        refuse(partition -> !leaders.isLed(partition), ErrorCode.LEADER_NOT_AVAILABLE, "have no leader");
    }

    private void refuse(Predicate<TopicPartition> isBad, ErrorCode error, String problem) {
        String bad =
                partitions.stream().filter(isBad).sorted().map(String::valueOf).collect(Collectors.joining(","));
        if (!bad.isEmpty()) {
            throw new ApiException(error, "The partitions \"" + bad + "\" " + problem);
        }
    }

    /** Returns a warning if wanted offsets are beyond the ends of their partitions. */
    public static Optional<String> beyondTheEnd(ToLongFunction<TopicPartition> wanted, Map<TopicPartition, Long> ends) {
        var beyond = ends.keySet().stream()
                .filter(partition -> wanted.applyAsLong(partition) > ends.get(partition))
                .sorted()
                .toList();
        return beyond.stream()
                .findFirst()
                .map(first -> "Warning: Offset " + wanted.applyAsLong(first) + " is beyond the end of " + first
                        + ", which is " + ends.get(first) + "."
                        + (beyond.size() == 1
                                ? ""
                                : " The offset is beyond the end in " + beyond.size() + " partitions."));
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
        beyondTheEnd(wanted::get, end).ifPresent(warnings);
        Map<TopicPartition, Long> offsets = new TreeMap<>();
        wanted.forEach((partition, offset) ->
                offsets.put(partition, Math.max(first.get(partition), Math.min(end.get(partition), offset))));
        return offsets;
    }
}
