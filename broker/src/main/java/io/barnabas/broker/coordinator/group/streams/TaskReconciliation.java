package io.barnabas.broker.coordinator.group.streams;

import java.util.HashMap;
import java.util.Map;

import io.barnabas.broker.coordinator.group.streams.StreamsMemberProgress.Stage;
import io.barnabas.broker.coordinator.group.streams.tasks.StreamsTask;
import io.barnabas.broker.coordinator.group.streams.tasks.TaskRole;

/**
 * Moves a member one step towards its target assignment. It first gives up tasks, and then gets those that no other
 * member stands in the way of. So a task is never active in two members, and never twice in one process.
 */
final class TaskReconciliation {
    private TaskReconciliation() {}

    /** Returns the member's progress after a heartbeat. */
    static StreamsMemberProgress next(StreamsGroup group, StreamsMember member, OwnedTasks owned) {
        var now = member.progress();
        boolean revokes = now.stage() == Stage.UNREVOKED;
        if (now.hasReached(group.targetEpoch()) || (revokes && owned.mayInclude(now.revoking(), now.assigned()))) {
            return now;
        }
        var target = group.target(member.id());
        var assigned = new HashMap<StreamsTask, TaskRole>();
        var revoking = new HashMap<StreamsTask, TaskRole>();
        now.assigned().forEach((task, role) -> {
            var wanted = target.get(task);
            if (wanted == null || (role == TaskRole.ACTIVE && wanted != TaskRole.ACTIVE)) {
                revoking.put(task, role);
            }
            // A change of role keeps the task's state open. A standby task goes on until it may become active.
            if (wanted == TaskRole.ACTIVE) {
                assigned.put(task, role);
            } else if (wanted != null && (wanted == role || group.isFreeFor(member, task, wanted))) {
                assigned.put(task, wanted);
            } else {
                revoking.put(task, role);
            }
        });
        if (!revoking.isEmpty() && owned.mayInclude(revoking, assigned)) {
            return step(now, revokes ? now.epoch() + 1 : now.epoch(), Stage.UNREVOKED, assigned, revoking);
        }
        target.forEach((task, role) -> {
            if (assigned.get(task) != role && group.isFreeFor(member, task, role)) {
                assigned.put(task, role);
            }
        });
        var stage = assigned.equals(target) ? Stage.STABLE : Stage.UNRELEASED;
        return step(now, group.targetEpoch(), stage, assigned, Map.of());
    }

    private static StreamsMemberProgress step(
            StreamsMemberProgress now,
            int epoch,
            Stage stage,
            Map<StreamsTask, TaskRole> assigned,
            Map<StreamsTask, TaskRole> revoking) {
        var since = new HashMap<StreamsTask, Integer>();
        TaskRole.ACTIVE.in(revoking).forEach(task -> since.put(task, now.since().get(task)));
        for (var task : TaskRole.ACTIVE.in(assigned)) {
            since.put(
                    task,
                    now.assigned().get(task) == TaskRole.ACTIVE ? now.since().get(task) : epoch);
        }
        return new StreamsMemberProgress(epoch, now.epoch(), stage, assigned, revoking, since);
    }
}
