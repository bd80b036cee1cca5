package io.barnabas.storage.store;

import java.util.ArrayDeque;
import java.util.Queue;

import io.barnabas.storage.runtime.Threads;

/** Runs a store's background work when the test says so, so that a seed decides the order of all disk operations. */
final class HandRunThreads implements Threads {
    private final Queue<Runnable> waiting = new ArrayDeque<>();

    void runWaiting() {
        while (!waiting.isEmpty()) {
            waiting.remove().run();
        }
    }

    @Override
    public int parallelism(int wanted) {
        return 1;
    }

    @Override
    public Pool pool(String name, int count) {
        return new Pool() {
            @Override
            public void execute(Runnable task) {
                waiting.add(task);
            }

            @Override
            public void shutdown() {}

            @Override
            public void close() {
                runWaiting();
            }
        };
    }
}
