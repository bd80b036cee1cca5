package io.barnabas.broker.client.consumer;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.Topics;
import io.barnabas.broker.client.admin.GroupOffsets;
import io.barnabas.protocol.TopicPartition;

/** The partitions of a group's member. They begin at the group's offsets, and their positions are committed. */
final class OwnedPartitions {
    private final Topics topics;
    private final PartitionReader reader;
    private final GroupOffsets offsets;
    private final boolean commits;
    private final Map<TopicPartition, Committed> committed = new HashMap<>();

    /** After a jump or in a new topic of the same name, the same offset is not the same progress. */
    private record Committed(ReadPosition position, long offset) {}

    OwnedPartitions(Client client, Topics topics, PartitionReader reader, GroupMemberSettings settings) {
        this.topics = topics;
        this.reader = reader;
        offsets = new GroupOffsets(client, topics, settings.group());
        commits = settings.commitIntervalMs() != GroupMemberSettings.NO_COMMITS;
    }

    Set<TopicPartition> all() {
        return reader.partitions();
    }

    /**
     * Begins to read those of the partitions that are new.
     *
     * @param memberId null in the classic protocol
     */
    void add(Collection<TopicPartition> partitions, String memberId, int epoch) {
        Set<TopicPartition> added = new HashSet<>(partitions);
        added.removeAll(all());
        if (added.isEmpty()) {
            return;
        }
        var begin = offsets.committed(memberId, epoch, added);
        for (var partition : added) {
            if (begin.containsKey(partition)) {
                reader.seek(partition, begin.get(partition));
                committed.put(partition, new Committed(reader.position(partition), begin.get(partition)));
            } else {
                reader.reset(partition);
            }
        }
    }

    void drop(Collection<TopicPartition> partitions) {
        partitions.forEach(reader::drop);
        partitions.forEach(committed::remove);
    }

    /** The positions that have moved since they were committed, in topics that still exist. */
    private Map<TopicPartition, Committed> uncommitted() {
        Map<TopicPartition, Committed> moved = new TreeMap<>();
        for (var partition : all()) {
            var position = reader.position(partition);
            var now = new Committed(position, position.offset());
            var layout = reader.leaders().layouts().get(partition.topic());
            if (commits
                    && position.hasOffset()
                    && !now.equals(committed.get(partition))
                    && layout != null
                    && layout.exists()) {
                moved.put(partition, now);
            }
        }
        return moved;
    }

    void commit(String memberId, int epoch) {
        var moved = uncommitted();
        // An offset of a deleted topic would make the group skip records of its successor.
        moved.entrySet().removeIf(entry -> !entry.getValue()
                .position()
                .belongsTo(topics.id(entry.getKey().topic())));
        if (moved.isEmpty()) {
            return;
        }
        Map<TopicPartition, Long> positions = new TreeMap<>();
        Map<TopicPartition, Integer> leaderEpochs = new HashMap<>();
        moved.forEach((partition, now) -> {
            positions.put(partition, now.offset());
            leaderEpochs.put(partition, now.position().leaderEpoch());
        });
        offsets.commit(memberId, epoch, positions, leaderEpochs);
        committed.putAll(moved);
    }
}
