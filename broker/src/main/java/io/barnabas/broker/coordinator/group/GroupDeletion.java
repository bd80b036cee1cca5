package io.barnabas.broker.coordinator.group;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;

import io.barnabas.broker.coordinator.CoordinatorRecord;
import io.barnabas.broker.coordinator.DecisionBuilder;
import io.barnabas.broker.coordinator.Pending;
import io.barnabas.broker.coordinator.group.offsets.OffsetStore;
import io.barnabas.broker.coordinator.group.records.GroupRecords;
import io.barnabas.broker.coordinator.group.state.CommittedOffset;
import io.barnabas.broker.coordinator.group.state.Group;
import io.barnabas.broker.coordinator.group.state.GroupConfig;
import io.barnabas.broker.coordinator.group.state.GroupCounts;
import io.barnabas.broker.coordinator.group.state.GroupProtocol;
import io.barnabas.broker.coordinator.group.state.Groups;
import io.barnabas.broker.coordinator.group.state.Notice;
import io.barnabas.broker.coordinator.group.state.RecordWriter;
import io.barnabas.broker.coordinator.group.state.ShardParts;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.DeleteGroupsResponse;
import io.barnabas.protocol.message.DeleteGroupsResponse.DeletableGroupResult;
import io.barnabas.protocol.message.OffsetDeleteRequest;
import io.barnabas.protocol.message.OffsetDeleteResponse;
import io.barnabas.protocol.message.OffsetDeleteResponse.OffsetDeleteResponsePartition;
import io.barnabas.protocol.message.OffsetDeleteResponse.OffsetDeleteResponseTopic;

/**
 * Removes groups and offsets: on request (DeleteGroups, API 42; OffsetDelete, API 47), after their retention, or when
 * their topic is deleted. Except in {@link #deleteGroups}, this class only writes the records; the caller applies
 * them.
 */
final class GroupDeletion {
    /** The tombstones of all offsets of a shard might not fit into the heap at once. */
    private static final int MAX_EXPIRY_RECORDS = 10_000;

    private final GroupConfig config;
    private final Groups groups;
    private final OffsetStore store;
    private final GroupCounts counts;
    private final RecordWriter writer;
    private final List<GroupProtocol> protocols;

    GroupDeletion(ShardParts parts, OffsetStore store, List<GroupProtocol> protocols) {
        this.config = parts.config();
        this.groups = parts.groups();
        this.counts = parts.counts();
        this.writer = parts.writer();
        this.store = store;
        this.protocols = protocols;
    }

    /** Responds when all groups are done. A protocol may take several decisions for one. */
    void deleteGroups(List<String> ids, Pending pending, DecisionBuilder builder) {
        var response = new DeleteGroupsResponse();
        ids.forEach(id -> response.results().add(new DeletableGroupResult().groupId(id)));
        int[] open = {ids.size()};
        builder.allowSplit();
        if (ids.isEmpty()) {
            builder.reply(pending, response);
        }
        for (var result : response.results()) {
            BiConsumer<ErrorCode, DecisionBuilder> done = (error, later) -> {
                result.errorCode(error.code());
                if (--open[0] == 0) {
                    later.reply(pending, response);
                }
            };
            deleteGroup(groups.find(result.groupId()), done, builder);
        }
    }

    private void deleteGroup(Group group, BiConsumer<ErrorCode, DecisionBuilder> done, DecisionBuilder builder) {
        if (group == null || !group.isEmpty()) {
            done.accept(group == null ? ErrorCode.GROUP_ID_NOT_FOUND : ErrorCode.NON_EMPTY_GROUP, builder);
            return;
        }
        for (var protocol : protocols) {
            if (protocol.delete(group, done, builder)) {
                return;
            }
        }
        var records = new ArrayList<CoordinatorRecord>();
        for (var partition : store.partitionsOf(group.id())) {
            records.add(GroupRecords.offsetGone(group.id(), partition.topic(), partition.partition()));
        }
        records.addAll(group.tombstones());
        writer.write(records, builder);
        done.accept(ErrorCode.NONE, builder);
    }

    void deleteOffsets(OffsetDeleteRequest request, Pending pending, DecisionBuilder builder) {
        var group = groups.find(request.groupId());
        var response = new OffsetDeleteResponse();
        builder.reply(pending, response);
        if (group == null || !group.keepsOffsets()) {
            response.errorCode(ErrorCode.GROUP_ID_NOT_FOUND.code());
            return;
        }
        if (!group.allowsOffsetDeletion()) {
            response.errorCode(ErrorCode.NON_EMPTY_GROUP.code());
            return;
        }
        for (var topic : request.topics()) {
            boolean subscribed = group.isSubscribedTo(topic.name());
            var answered = new OffsetDeleteResponseTopic().name(topic.name());
            for (var asked : topic.partitions()) {
                int partition = asked.partitionIndex();
                var error = subscribed ? ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC : ErrorCode.NONE;
                answered.partitions()
                        .add(new OffsetDeleteResponsePartition()
                                .partitionIndex(partition)
                                .errorCode(error.code()));
                if (!subscribed && holds(group.id(), topic.name(), partition)) {
                    builder.record(GroupRecords.offsetGone(group.id(), topic.name(), partition));
                    counts.add(GroupCounts.Count.OFFSET_DELETIONS, 1);
                }
            }
            response.topics().add(answered);
        }
        builder.allowSplit();
    }

    private boolean holds(String group, String topic, int partition) {
        return store.get(group, topic, partition) != null || store.isUnstable(group, topic, partition);
    }

    void clearOffsets(BiPredicate<String, TopicPartition> matches, DecisionBuilder builder) {
        for (String group : store.groups()) {
            for (var partition : store.partitionsOf(group)) {
                if (matches.test(group, partition)) {
                    builder.record(GroupRecords.offsetGone(group, partition.topic(), partition.partition()));
                }
            }
        }
        builder.allowSplit();
    }

    /** Removes the offsets of a deleted topic, so that a new topic of the same name does not inherit them. */
    void topicDeleted(String topic, Uuid id, DecisionBuilder builder) {
        for (String group : store.groups()) {
            for (int partition : store.partitionsOf(group, topic, id)) {
                builder.record(GroupRecords.offsetGone(group, topic, partition));
            }
        }
        builder.allowSplit();
    }

    /**
     * Removes offsets past their retention, and empty groups that have neither offsets nor open transactions left.
     *
     * @return false if it has stopped early, and must be called again
     */
    boolean expire(DecisionBuilder builder) {
        builder.allowSplit();
        for (var group : groups.all()) {
            int before = builder.records().size();
            if (before >= MAX_EXPIRY_RECORDS) {
                return false;
            }
            boolean nothingLeft = expireOffsets(group, builder);
            int expired = builder.records().size() - before;
            if (expired > 0) {
                counts.add(GroupCounts.Count.OFFSET_EXPIRATIONS, expired);
                builder.effect(
                        group.notice(Notice.Kind.OFFSETS_EXPIRED, expired + " offsets are past their retention"));
            }
            if (nothingLeft && group.isEmpty() && group.keepsOffsets()) {
                group.tombstones().forEach(builder::record);
            }
        }
        return true;
    }

    private boolean expireOffsets(Group group, DecisionBuilder builder) {
        if (!store.hasOffsets(group.id())) {
            return !store.hasOpenTransactions(group.id());
        }
        if (!group.allowsOffsetExpiry()) {
            return false;
        }
        boolean nothingLeft = !store.hasOpenTransactions(group.id());
        for (var topic : store.of(group.id()).topics().entrySet()) {
            boolean subscribed = group.isSubscribedTo(topic.getKey());
            for (var partition : topic.getValue().entrySet()) {
                if (!subscribed
                        && isExpired(group, partition.getValue(), builder)
                        && !store.isUnstable(group.id(), topic.getKey(), partition.getKey())) {
                    builder.record(GroupRecords.offsetGone(group.id(), topic.getKey(), partition.getKey()));
                } else {
                    nothingLeft = false;
                }
            }
        }
        return nothingLeft;
    }

    private boolean isExpired(Group group, CommittedOffset offset, DecisionBuilder builder) {
        return offset.isExpired(builder.expiryMs(), group.retentionStartMs(offset), config.offsetsRetentionMs());
    }
}
