package io.barnabas.broker.coordinator.group.streams;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.barnabas.broker.coordinator.group.streams.tasks.StreamsTask;
import io.barnabas.broker.coordinator.group.streams.tasks.TaskRole;
import io.barnabas.protocol.coordinator.StreamsGroupCurrentMemberAssignmentValue;
import io.barnabas.protocol.coordinator.StreamsGroupCurrentMemberAssignmentValue.TaskIds;

/**
 * How far a member has come on its way to its target assignment. The maps never change.
 *
 * @param assigned the tasks that the member has been told to run
 * @param revoking the tasks that it has been told to give up, and may still run
 * @param since for each active task in either map, the member epoch in which it got the task
 */
record StreamsMemberProgress(
        int epoch,
        int previousEpoch,
        Stage stage,
        Map<StreamsTask, TaskRole> assigned,
        Map<StreamsTask, TaskRole> revoking,
        Map<StreamsTask, Integer> since) {
    /** The epoch of a static member that has left, but will return. */
    static final int AWAY = -2;

    static final StreamsMemberProgress NONE =
            new StreamsMemberProgress(0, 0, Stage.STABLE, Map.of(), Map.of(), Map.of());

    /** What the member waits for. */
    enum Stage {
        STABLE(1),
        /** It must give up tasks first. */
        UNREVOKED(2),
        /** Other members must give up tasks first. */
        UNRELEASED(3),
        /** The record has a state that only a newer release knows. */
        UNKNOWN(127);

        private final byte code;

        Stage(int code) {
            this.code = (byte) code;
        }

        static Stage of(byte code) {
            return Stream.of(values())
                    .filter(stage -> stage.code == code)
                    .findAny()
                    .orElse(UNKNOWN);
        }
    }

    static StreamsMemberProgress of(StreamsGroupCurrentMemberAssignmentValue value) {
        var assigned = new HashMap<StreamsTask, TaskRole>();
        var revoking = new HashMap<StreamsTask, TaskRole>();
        read(value.warmupTasks(), TaskRole.WARMUP, assigned);
        read(value.standbyTasks(), TaskRole.STANDBY, assigned);
        read(value.activeTasks(), TaskRole.ACTIVE, assigned);
        read(value.warmupTasksPendingRevocation(), TaskRole.WARMUP, revoking);
        read(value.standbyTasksPendingRevocation(), TaskRole.STANDBY, revoking);
        read(value.activeTasksPendingRevocation(), TaskRole.ACTIVE, revoking);
        var since = new HashMap<StreamsTask, Integer>();
        readEpochs(value.activeTasks(), value.memberEpoch(), since);
        readEpochs(value.activeTasksPendingRevocation(), value.memberEpoch(), since);
        return new StreamsMemberProgress(
                value.memberEpoch(), value.previousMemberEpoch(), Stage.of(value.state()), assigned, revoking, since);
    }

    private static void read(List<TaskIds> recorded, TaskRole role, Map<StreamsTask, TaskRole> tasks) {
        for (var ids : recorded) {
            ids.partitions().forEach(partition -> tasks.put(new StreamsTask(ids.subtopologyId(), partition), role));
        }
    }

    /** Kafka 4.1 recorded no epochs for tasks. The member's epoch is the safe guess. */
    private static void readEpochs(List<TaskIds> recorded, int memberEpoch, Map<StreamsTask, Integer> since) {
        for (var ids : recorded) {
            var epochs = ids.assignmentEpochs();
            boolean known = epochs != null && epochs.size() == ids.partitions().size();
            for (int i = 0; i < ids.partitions().size(); i++) {
                since.put(
                        new StreamsTask(ids.subtopologyId(), ids.partitions().get(i)),
                        known ? epochs.get(i) : memberEpoch);
            }
        }
    }

    StreamsGroupCurrentMemberAssignmentValue value() {
        return new StreamsGroupCurrentMemberAssignmentValue()
                .memberEpoch(epoch)
                .previousMemberEpoch(previousEpoch)
                .state(stage.code)
                .activeTasks(ids(TaskRole.ACTIVE, assigned))
                .standbyTasks(ids(TaskRole.STANDBY, assigned))
                .warmupTasks(ids(TaskRole.WARMUP, assigned))
                .activeTasksPendingRevocation(ids(TaskRole.ACTIVE, revoking))
                .standbyTasksPendingRevocation(ids(TaskRole.STANDBY, revoking))
                .warmupTasksPendingRevocation(ids(TaskRole.WARMUP, revoking));
    }

    private List<TaskIds> ids(TaskRole role, Map<StreamsTask, TaskRole> tasks) {
        return StreamsTask.bySubtopology(role.in(tasks), (id, partitions) -> new TaskIds()
                .subtopologyId(id)
                .partitions(partitions)
                .assignmentEpochs(
                        role != TaskRole.ACTIVE
                                ? null
                                : partitions.stream()
                                        .map(partition -> since.get(new StreamsTask(id, partition)))
                                        .toList()));
    }

    boolean hasReached(int targetEpoch) {
        return stage == Stage.STABLE && epoch == targetEpoch;
    }

    /** Whether the member may still be processing the task's records. */
    boolean runs(StreamsTask task) {
        return since.containsKey(task);
    }

    /** A static member that has left keeps its tasks. Its successor begins with epoch 0, and may commit for them. */
    StreamsMemberProgress away() {
        var fromStart = new HashMap<StreamsTask, Integer>();
        TaskRole.ACTIVE.in(assigned).forEach(task -> fromStart.put(task, 0));
        return new StreamsMemberProgress(AWAY, previousEpoch, stage, assigned, Map.of(), fromStart);
    }

    StreamsMemberProgress returned() {
        return new StreamsMemberProgress(0, 0, stage, assigned, revoking, since);
    }
}
