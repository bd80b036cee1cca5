package io.barnabas.broker.coordinator.group.records;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

import io.barnabas.broker.coordinator.CoordinatorRecord;
import io.barnabas.broker.coordinator.group.state.ConsumerGroup;
import io.barnabas.broker.coordinator.group.state.Groups;
import io.barnabas.broker.coordinator.group.state.MemberProfile;
import io.barnabas.broker.coordinator.group.state.MemberProgress;
import io.barnabas.broker.coordinator.group.state.ResolvedRegex;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.coordinator.ConsumerGroupCurrentMemberAssignmentKey;
import io.barnabas.protocol.coordinator.ConsumerGroupCurrentMemberAssignmentValue;
import io.barnabas.protocol.coordinator.ConsumerGroupMemberMetadataKey;
import io.barnabas.protocol.coordinator.ConsumerGroupMemberMetadataValue;
import io.barnabas.protocol.coordinator.ConsumerGroupMetadataKey;
import io.barnabas.protocol.coordinator.ConsumerGroupMetadataValue;
import io.barnabas.protocol.coordinator.ConsumerGroupPartitionMetadataKey;
import io.barnabas.protocol.coordinator.ConsumerGroupRegularExpressionKey;
import io.barnabas.protocol.coordinator.ConsumerGroupRegularExpressionValue;
import io.barnabas.protocol.coordinator.ConsumerGroupTargetAssignmentMemberKey;
import io.barnabas.protocol.coordinator.ConsumerGroupTargetAssignmentMemberValue;
import io.barnabas.protocol.coordinator.ConsumerGroupTargetAssignmentMetadataKey;
import io.barnabas.protocol.coordinator.ConsumerGroupTargetAssignmentMetadataValue;

/**
 * Applies records of consumer groups. The first record that is not a tombstone creates the group. A tombstone for
 * something that does not exist is ignored.
 */
public final class ConsumerReplay {
    private final Groups groups;

    public ConsumerReplay(Groups groups) {
        this.groups = groups;
    }

    /** Returns false if the record is of another kind. */
    public boolean replay(CoordinatorRecord record) {
        String id = groupId(record);
        if (id == null) {
            return false;
        }
        if (!record.isTombstone()) {
            replay(groups.consumerOrNew(id), record);
        } else if (groups.find(id) instanceof ConsumerGroup group) {
            replayTombstone(group, record);
        }
        return true;
    }

    private static String groupId(CoordinatorRecord record) {
        var key = record.key();
        if (key instanceof ConsumerGroupCurrentMemberAssignmentKey progress) {
            return progress.groupId();
        } else if (key instanceof ConsumerGroupMemberMetadataKey profile) {
            return profile.groupId();
        } else if (key instanceof ConsumerGroupTargetAssignmentMemberKey target) {
            return target.groupId();
        } else if (key instanceof ConsumerGroupTargetAssignmentMetadataKey targetEpoch) {
            return targetEpoch.groupId();
        } else if (key instanceof ConsumerGroupMetadataKey epoch) {
            return epoch.groupId();
        } else if (key instanceof ConsumerGroupRegularExpressionKey regex) {
            return regex.groupId();
        } else if (key instanceof ConsumerGroupPartitionMetadataKey partitions) {
            return partitions.groupId();
        }
        return null;
    }

    private static void replay(ConsumerGroup group, CoordinatorRecord record) {
        var value = record.value();
        if (value instanceof ConsumerGroupCurrentMemberAssignmentValue progress) {
            group.replay(
                    ((ConsumerGroupCurrentMemberAssignmentKey) record.key()).memberId(), MemberProgress.of(progress));
        } else if (value instanceof ConsumerGroupMemberMetadataValue profile) {
            group.replay(((ConsumerGroupMemberMetadataKey) record.key()).memberId(), MemberProfile.of(profile));
        } else if (value instanceof ConsumerGroupTargetAssignmentMemberValue target) {
            group.replayTarget(((ConsumerGroupTargetAssignmentMemberKey) record.key()).memberId(), partitions(target));
        } else if (value instanceof ConsumerGroupTargetAssignmentMetadataValue targetEpoch) {
            group.replay(targetEpoch);
        } else if (value instanceof ConsumerGroupMetadataValue epoch) {
            group.replay(epoch);
        } else if (value instanceof ConsumerGroupRegularExpressionValue regex) {
            group.replay(
                    ((ConsumerGroupRegularExpressionKey) record.key()).regularExpression(),
                    new ResolvedRegex(new HashSet<>(regex.topics()), regex.version(), regex.timestamp()));
        } else {
            group.replayPartitionMetadata(true);
        }
    }

    private static Map<Uuid, Set<Integer>> partitions(ConsumerGroupTargetAssignmentMemberValue target) {
        var partitions = new HashMap<Uuid, Set<Integer>>();
        target.topicPartitions().forEach(topic -> partitions.put(topic.topicId(), new HashSet<>(topic.partitions())));
        return partitions;
    }

    private void replayTombstone(ConsumerGroup group, CoordinatorRecord record) {
        var key = record.key();
        if (key instanceof ConsumerGroupCurrentMemberAssignmentKey progress) {
            group.replayProgressGone(progress.memberId());
        } else if (key instanceof ConsumerGroupMemberMetadataKey profile) {
            group.replayMemberGone(profile.memberId());
        } else if (key instanceof ConsumerGroupTargetAssignmentMemberKey target) {
            group.replayTarget(target.memberId(), null);
        } else if (key instanceof ConsumerGroupTargetAssignmentMetadataKey) {
            group.replay((ConsumerGroupTargetAssignmentMetadataValue) null);
        } else if (key instanceof ConsumerGroupRegularExpressionKey regex) {
            group.replay(regex.regularExpression(), (ResolvedRegex) null);
        } else if (key instanceof ConsumerGroupPartitionMetadataKey) {
            group.replayPartitionMetadata(false);
        } else {
            groups.remove(group.id());
        }
    }
}
