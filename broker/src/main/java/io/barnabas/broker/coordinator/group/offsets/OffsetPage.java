package io.barnabas.broker.coordinator.group.offsets;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;

/**
 * Committed offsets of some of a shard's groups. Immutable.
 *
 * @param members how many members each group on this page has, if it can commit offsets
 * @param lastGroupId the last group on this page, with which to ask for the next page; null if this is the last page
 */
public record OffsetPage(List<Position> positions, Map<String, Integer> members, String lastGroupId) {
    public OffsetPage {
        positions = List.copyOf(positions);
        members = Collections.unmodifiableMap(new TreeMap<>(members));
    }

    /**
     * The committed offset of one group in one partition.
     *
     * @param topicId {@link Uuid#ZERO} if it was not recorded
     * @param offset the offset that the group consumes next
     */
    public record Position(String groupId, TopicPartition partition, Uuid topicId, long offset) {}
}
