package io.barnabas.broker.coordinator.group.streams.tasks;

import java.util.List;
import java.util.Map;

/** What a member does with a task. */
public enum TaskRole {
    /** It processes the task's records. */
    ACTIVE,
    /** It keeps a copy of the task's state. */
    STANDBY,
    /** It builds the state to take the task over. Only an assignor of Apache Kafka may have chosen this role. */
    WARMUP;

    /** The tasks that have this role. */
    public List<StreamsTask> in(Map<StreamsTask, TaskRole> tasks) {
        return tasks.keySet().stream().filter(task -> tasks.get(task) == this).toList();
    }
}
