package io.barnabas.broker.coordinator.group.streams;

import java.util.HashMap;
import java.util.Map;

import io.barnabas.broker.coordinator.group.streams.Progress.Stage;
import io.barnabas.broker.coordinator.group.streams.tasks.Role;
import io.barnabas.broker.coordinator.group.streams.tasks.Task;

/**
 * Moves a member one step towards its target assignment. It first gives up tasks, and then gets those that no other
 * member stands in the way of. So a task is never active in two members, and never twice in one process.
 */
final class TaskReconciliation {
    private TaskReconciliation() {}

    /** Returns the member's progress after a heartbeat. */
    static Progress next(StreamsGroup group, StreamsMember member, OwnedTasks owned) {
        var now = member.progress();
        boolean revokes = now.stage() == Stage.UNREVOKED;
        if (now.hasReached(group.targetEpoch()) || (revokes && owned.mayInclude(now.revoking(), now.assigned()))) {
            return now;
        }
        var target = group.target(member.id());
        var assigned = new HashMap<Task, Role>();
        var revoking = new HashMap<Task, Role>();
        now.assigned().forEach((task, role) -> {
            var wanted = target.get(task);
            if (wanted == null || (role == Role.ACTIVE && wanted != Role.ACTIVE)) {
                revoking.put(task, role);
            }
            // A change of role keeps the task's state open. A standby task goes on until it may become active.
            if (wanted == Role.ACTIVE) {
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

    private static Progress step(
            Progress now, int epoch, Stage stage, Map<Task, Role> assigned, Map<Task, Role> revoking) {
        var since = new HashMap<Task, Integer>();
        Role.ACTIVE.in(revoking).forEach(task -> since.put(task, now.since().get(task)));
        for (var task : Role.ACTIVE.in(assigned)) {
            since.put(
                    task, now.assigned().get(task) == Role.ACTIVE ? now.since().get(task) : epoch);
        }
        return new Progress(epoch, now.epoch(), stage, assigned, revoking, since);
    }
}
