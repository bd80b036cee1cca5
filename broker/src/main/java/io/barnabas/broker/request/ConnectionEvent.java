package io.barnabas.broker.request;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Something that happens once to a connection, with the tasks that wait for it. Changed on the connection's thread. */
final class ConnectionEvent {
    /** By owner; null until there is a task. */
    private Map<Object, Runnable> tasks;

    private volatile boolean hasHappened;

    /** See {@link Connection#whenClosed}. */
    void await(Object owner, Runnable task) {
        if (task == null) {
            if (tasks != null) {
                tasks.remove(owner);
            }
        } else if (hasHappened) {
            task.run();
        } else {
            if (tasks == null) {
                tasks = new LinkedHashMap<>(4);
            }
            tasks.put(owner, task);
        }
    }

    boolean hasHappened() {
        return hasHappened;
    }

    void happen(Runnable beforeTasks) {
        hasHappened = true;
        beforeTasks.run();
        if (tasks != null) {
            var waiting = List.copyOf(tasks.values());
            tasks = null;
            waiting.forEach(Runnable::run);
        }
    }
}
