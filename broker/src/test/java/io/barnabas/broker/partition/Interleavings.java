package io.barnabas.broker.partition;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.function.Function;

import org.jetbrains.lincheck.Lincheck;

/** Runs a scenario under Lincheck's model checker, which chooses another order of the threads' steps each time. */
public final class Interleavings implements Executor {
    private static final int RUNS = Integer.getInteger("interleavings", 300);

    private final ArrayDeque<Thread> started = new ArrayDeque<>();

    private Interleavings() {}

    /** Checks a scenario, which starts tasks, each on a new thread, and returns the checks for when all have ended. */
    public static void check(Function<Executor, Runnable> scenario) {
        Lincheck.runConcurrentTest(RUNS, () -> {
            var threads = new Interleavings();
            var checks = scenario.apply(threads);
            threads.joinAll();
            checks.run();
        });
    }

    @Override
    public void execute(Runnable task) {
        var thread = new Thread(task);
        thread.start();
        synchronized (this) {
            started.add(thread);
        }
    }

    private synchronized Thread next() {
        return started.poll();
    }

    private void joinAll() {
        try {
            for (var thread = next(); thread != null; thread = next()) {
                thread.join();
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
