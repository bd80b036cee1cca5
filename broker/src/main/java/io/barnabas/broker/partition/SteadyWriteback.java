package io.barnabas.broker.partition;

import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

import io.barnabas.broker.time.Timer;

/**
 * Writes back the logs of one directory, with a pause after each. Otherwise the kernel writes all at once, and appends
 * wait for it (decision 18 of storage). Any thread.
 */
final class SteadyWriteback {
    private static final long PAUSE_MS = 10;

    private final Queue<Runnable> due;
    private final Executor thread;
    private final Timer timer;
    private final AtomicBoolean isRunning = new AtomicBoolean();

    SteadyWriteback(Queue<Runnable> due, Executor thread, Timer timer) {
        this.due = due;
        this.thread = thread;
        this.timer = timer;
    }

    /** Starts the writeback if a log is due. It stops when none is, so an idle broker needs no timer. */
    void ensureRunning() {
        if (!due.isEmpty() && isRunning.compareAndSet(false, true)) {
            postStep();
        }
    }

    private void postStep() {
        try {
            thread.execute(this::step);
        } catch (RuntimeException | Error noThread) {
            isRunning.set(false);
            throw noThread;
        }
    }

    private void step() {
        var next = due.poll();
        if (next == null) {
            isRunning.set(false);
            return;
        }
        try {
            next.run();
        } finally {
            timer.schedule(PAUSE_MS, this::postStep);
        }
    }
}
