package io.barnabas.broker.simulation.machines;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;

/** A simulated thread: runs its tasks in order, each as an event of its own after a random delay. */
final class SerialExecutor implements Executor {
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private final Executor events;

    /** @param events runs a task later */
    SerialExecutor(Executor events) {
        this.events = events;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (tasks.size() == 1) {
            events.execute(this::runNext);
        }
    }

    private void runNext() {
        try {
            tasks.peek().run();
        } finally {
            tasks.poll();
            if (!tasks.isEmpty()) {
                events.execute(this::runNext);
            }
        }
    }

    /** Runs all tasks now. */
    void finish() {
        while (!tasks.isEmpty()) {
            tasks.peek().run();
            tasks.poll();
        }
    }
}
