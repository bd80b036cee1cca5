package io.barnabas.broker.coordinator.group.streams;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.barnabas.broker.coordinator.CoordinatorRecord;
import io.barnabas.broker.coordinator.group.streams.tasks.StreamsTask;
import io.barnabas.broker.coordinator.group.streams.tasks.TaskRole;
import io.barnabas.broker.coordinator.group.streams.topology.StreamsTopology;
import io.barnabas.protocol.coordinator.StreamsGroupCurrentMemberAssignmentKey;
import io.barnabas.protocol.coordinator.StreamsGroupMemberMetadataKey;
import io.barnabas.protocol.coordinator.StreamsGroupMetadataKey;
import io.barnabas.protocol.coordinator.StreamsGroupMetadataValue;
import io.barnabas.protocol.coordinator.StreamsGroupTargetAssignmentMemberKey;
import io.barnabas.protocol.coordinator.StreamsGroupTargetAssignmentMemberValue;
import io.barnabas.protocol.coordinator.StreamsGroupTargetAssignmentMemberValue.TaskIds;
import io.barnabas.protocol.coordinator.StreamsGroupTargetAssignmentMetadataKey;
import io.barnabas.protocol.coordinator.StreamsGroupTargetAssignmentMetadataValue;
import io.barnabas.protocol.coordinator.StreamsGroupTopologyKey;
import io.barnabas.protocol.wire.ApiMessage;

/** Creates the records of one streams group in Kafka's format. Tombstones come in an order that Kafka can replay. */
record StreamsRecords(String groupId) {
    private static final short VERSION = 0;

    CoordinatorRecord metadata(StreamsGroupMetadataValue value) {
        return CoordinatorRecord.of(new StreamsGroupMetadataKey().groupId(groupId), value, VERSION);
    }

    /** The value for the next group epoch. It keeps what a plugin of Kafka has recorded about the description. */
    static StreamsGroupMetadataValue nextEpoch(StreamsGroupMetadataValue last) {
        return new StreamsGroupMetadataValue()
                .epoch(last.epoch() + 1)
                .metadataHash(last.metadataHash())
                .validatedTopologyEpoch(last.validatedTopologyEpoch())
                .lastAssignmentConfigs(last.lastAssignmentConfigs())
                .storedDescriptionTopologyEpoch(last.storedDescriptionTopologyEpoch())
                .failedDescriptionTopologyEpoch(last.failedDescriptionTopologyEpoch());
    }

    CoordinatorRecord topology(StreamsTopology topology) {
        return CoordinatorRecord.of(new StreamsGroupTopologyKey().groupId(groupId), topology.value(), VERSION);
    }

    CoordinatorRecord profile(String memberId, StreamsMemberProfile profile) {
        return CoordinatorRecord.of(profileKey(memberId), profile.value(), VERSION);
    }

    CoordinatorRecord progress(String memberId, StreamsMemberProgress progress) {
        return CoordinatorRecord.of(progressKey(memberId), progress.value(), VERSION);
    }

    CoordinatorRecord target(String memberId, Map<StreamsTask, TaskRole> tasks) {
        var value = new StreamsGroupTargetAssignmentMemberValue()
                .activeTasks(ids(TaskRole.ACTIVE.in(tasks)))
                .standbyTasks(ids(TaskRole.STANDBY.in(tasks)))
                .warmupTasks(ids(TaskRole.WARMUP.in(tasks)));
        return CoordinatorRecord.of(targetKey(memberId), value, VERSION);
    }

    private static List<TaskIds> ids(List<StreamsTask> tasks) {
        return StreamsTask.bySubtopology(
                tasks, (id, partitions) -> new TaskIds().subtopologyId(id).partitions(partitions));
    }

    CoordinatorRecord targetEpoch(int epoch, long timestampMs) {
        var value = new StreamsGroupTargetAssignmentMetadataValue()
                .assignmentEpoch(epoch)
                .assignmentTimestamp(timestampMs);
        return CoordinatorRecord.of(new StreamsGroupTargetAssignmentMetadataKey().groupId(groupId), value, VERSION);
    }

    List<CoordinatorRecord> memberGone(String memberId) {
        return Stream.<ApiMessage>of(progressKey(memberId), targetKey(memberId), profileKey(memberId))
                .map(CoordinatorRecord::tombstone)
                .toList();
    }

    List<CoordinatorRecord> groupGone(Collection<String> memberIds) {
        var records = new ArrayList<CoordinatorRecord>();
        memberIds.forEach(memberId -> records.addAll(memberGone(memberId)));
        records.add(CoordinatorRecord.tombstone(new StreamsGroupTargetAssignmentMetadataKey().groupId(groupId)));
        records.add(CoordinatorRecord.tombstone(new StreamsGroupMetadataKey().groupId(groupId)));
        records.add(CoordinatorRecord.tombstone(new StreamsGroupTopologyKey().groupId(groupId)));
        return records;
    }

    private StreamsGroupMemberMetadataKey profileKey(String memberId) {
        return new StreamsGroupMemberMetadataKey().groupId(groupId).memberId(memberId);
    }

    private StreamsGroupCurrentMemberAssignmentKey progressKey(String memberId) {
        return new StreamsGroupCurrentMemberAssignmentKey().groupId(groupId).memberId(memberId);
    }

    private StreamsGroupTargetAssignmentMemberKey targetKey(String memberId) {
        return new StreamsGroupTargetAssignmentMemberKey().groupId(groupId).memberId(memberId);
    }
}
