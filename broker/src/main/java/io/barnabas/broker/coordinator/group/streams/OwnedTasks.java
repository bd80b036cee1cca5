package io.barnabas.broker.coordinator.group.streams;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;

import io.barnabas.broker.coordinator.group.streams.tasks.StreamsTask;
import io.barnabas.broker.coordinator.group.streams.tasks.TaskRole;
import io.barnabas.protocol.message.StreamsGroupHeartbeatRequest;
import io.barnabas.protocol.message.StreamsGroupHeartbeatRequest.TaskIds;

/** The tasks that a member says it runs. A heartbeat leaves them out if they have not changed. */
final class OwnedTasks {
    private final StreamsGroupHeartbeatRequest request;

    /** Precondition: the request has all three lists of tasks, or none. */
    OwnedTasks(StreamsGroupHeartbeatRequest request) {
        this.request = request;
    }

    private boolean areKnown() {
        return request.activeTasks() != null;
    }

    /** Whether the member may still run a task that it must give up, in another role than the one it may keep. */
    boolean mayInclude(Map<StreamsTask, TaskRole> revoking, Map<StreamsTask, TaskRole> assigned) {
        return !areKnown()
                || find((task, role) -> revoking.containsKey(task) && assigned.get(task) != role)
                        .isPresent();
    }

    /** Whether the member says that it runs anything else than exactly these tasks. */
    boolean differFrom(Map<StreamsTask, TaskRole> tasks) {
        return areKnown()
                && (!areWithin(tasks)
                        || tasks.size()
                                != count(request.activeTasks())
                                        + count(request.standbyTasks())
                                        + count(request.warmupTasks()));
    }

    private static int count(List<TaskIds> owned) {
        return owned.stream().mapToInt(ids -> ids.partitions().size()).sum();
    }

    /** Whether the member certainly runs nothing but these tasks in their roles. */
    boolean areWithin(Map<StreamsTask, TaskRole> tasks) {
        return areKnown() && find((task, role) -> tasks.get(task) != role).isEmpty();
    }

    Optional<StreamsTask> find(BiPredicate<StreamsTask, TaskRole> test) {
        return !areKnown()
                ? Optional.empty()
                : find(request.activeTasks(), TaskRole.ACTIVE, test)
                        .or(() -> find(request.standbyTasks(), TaskRole.STANDBY, test))
                        .or(() -> find(request.warmupTasks(), TaskRole.WARMUP, test));
    }

    private static Optional<StreamsTask> find(
            List<TaskIds> owned, TaskRole role, BiPredicate<StreamsTask, TaskRole> test) {
        for (var ids : owned) {
            for (int partition : ids.partitions()) {
                var task = new StreamsTask(ids.subtopologyId(), partition);
                if (test.test(task, role)) {
                    return Optional.of(task);
                }
            }
        }
        return Optional.empty();
    }
}
