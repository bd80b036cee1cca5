package io.barnabas.broker.coordinator.group.share;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.barnabas.broker.coordinator.CoordinatorRecord;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.coordinator.ShareGroupCurrentMemberAssignmentKey;
import io.barnabas.protocol.coordinator.ShareGroupCurrentMemberAssignmentValue;
import io.barnabas.protocol.coordinator.ShareGroupMemberMetadataKey;
import io.barnabas.protocol.coordinator.ShareGroupMemberMetadataValue;
import io.barnabas.protocol.coordinator.ShareGroupMetadataKey;
import io.barnabas.protocol.coordinator.ShareGroupMetadataValue;
import io.barnabas.protocol.coordinator.ShareGroupStatePartitionMetadataKey;
import io.barnabas.protocol.coordinator.ShareGroupTargetAssignmentMemberKey;
import io.barnabas.protocol.coordinator.ShareGroupTargetAssignmentMemberValue;
import io.barnabas.protocol.coordinator.ShareGroupTargetAssignmentMetadataKey;
import io.barnabas.protocol.coordinator.ShareGroupTargetAssignmentMetadataValue;
import io.barnabas.protocol.wire.ApiMessage;

/** The records of share groups in {@code __consumer_offsets}, as Kafka writes them. */
final class ShareRecords {
    private static final int VERSION = 0;
    /** Kafka's number for the only state that a member of a share group has. */
    private static final byte STABLE = 0;

    private ShareRecords() {}

    static CoordinatorRecord epoch(String group, int epoch, long metadataHash) {
        var value = new ShareGroupMetadataValue().epoch(epoch).metadataHash(metadataHash);
        return CoordinatorRecord.of(new ShareGroupMetadataKey().groupId(group), value, VERSION);
    }

    static CoordinatorRecord profile(String group, String member, ShareMember.Profile profile) {
        var value = new ShareGroupMemberMetadataValue()
                .rackId(profile.rackId())
                .clientId(profile.clientId())
                .clientHost(profile.clientHost())
                .subscribedTopicNames(new ArrayList<>(profile.topics()));
        return CoordinatorRecord.of(profileKey(group, member), value, VERSION);
    }

    static CoordinatorRecord target(String group, String member, Map<Uuid, Set<Integer>> partitions) {
        var value = new ShareGroupTargetAssignmentMemberValue();
        partitions.forEach((topic, numbers) -> value.topicPartitions()
                .add(new ShareGroupTargetAssignmentMemberValue.TopicPartition()
                        .topicId(topic)
                        .partitions(new ArrayList<>(numbers))));
        return CoordinatorRecord.of(targetKey(group, member), value, VERSION);
    }

    static CoordinatorRecord targetEpoch(String group, int epoch, long timestampMs) {
        var value = new ShareGroupTargetAssignmentMetadataValue()
                .assignmentEpoch(epoch)
                .assignmentTimestamp(timestampMs);
        return CoordinatorRecord.of(new ShareGroupTargetAssignmentMetadataKey().groupId(group), value, VERSION);
    }

    static CoordinatorRecord progress(String group, ShareMember member) {
        var value = new ShareGroupCurrentMemberAssignmentValue()
                .memberEpoch(member.epoch())
                .previousMemberEpoch(member.previousEpoch())
                .state(STABLE);
        member.assigned().forEach((topic, numbers) -> value.assignedPartitions()
                .add(new ShareGroupCurrentMemberAssignmentValue.TopicPartitions()
                        .topicId(topic)
                        .partitions(new ArrayList<>(numbers))));
        return CoordinatorRecord.of(progressKey(group, member.id()), value, VERSION);
    }

    static CoordinatorRecord stored(String group, StoredPartitions stored) {
        return CoordinatorRecord.of(new ShareGroupStatePartitionMetadataKey().groupId(group), stored.value(), VERSION);
    }

    static List<CoordinatorRecord> memberGone(String group, String member) {
        return List.of(
                CoordinatorRecord.tombstone(progressKey(group, member)),
                CoordinatorRecord.tombstone(targetKey(group, member)),
                CoordinatorRecord.tombstone(profileKey(group, member)));
    }

    /** Kafka checks this order when it replays them. */
    static List<CoordinatorRecord> groupGone(String group, Collection<String> members) {
        var keys = new ArrayList<ApiMessage>();
        members.forEach(member -> keys.add(progressKey(group, member)));
        members.forEach(member -> keys.add(targetKey(group, member)));
        keys.add(new ShareGroupTargetAssignmentMetadataKey().groupId(group));
        members.forEach(member -> keys.add(profileKey(group, member)));
        keys.add(new ShareGroupStatePartitionMetadataKey().groupId(group));
        keys.add(new ShareGroupMetadataKey().groupId(group));
        return keys.stream().map(CoordinatorRecord::tombstone).toList();
    }

    private static ApiMessage profileKey(String group, String member) {
        return new ShareGroupMemberMetadataKey().groupId(group).memberId(member);
    }

    private static ApiMessage targetKey(String group, String member) {
        return new ShareGroupTargetAssignmentMemberKey().groupId(group).memberId(member);
    }

    private static ApiMessage progressKey(String group, String member) {
        return new ShareGroupCurrentMemberAssignmentKey().groupId(group).memberId(member);
    }
}
