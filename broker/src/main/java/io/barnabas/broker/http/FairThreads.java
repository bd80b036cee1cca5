package io.barnabas.broker.http;

import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import io.barnabas.broker.pool.FairQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A limited number of threads, on which principals take turns. Idle threads end. Any thread. */
public final class FairThreads implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FairThreads.class);

    private final int maxThreads;
    private final ExecutorService threads;
    private final FairQueue<QueuedTask> waiting = new FairQueue<>();
    private int busyThreads;
    private long submitted;

    /** The number keeps the queue from merging equal tasks. */
    private record QueuedTask(long number, Runnable code) {}

    public FairThreads(String name, int maxThreads) {
        this.maxThreads = maxThreads;
        threads = Executors.newCachedThreadPool(task -> {
            var thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        });
    }

    /** The queue has no limit, so the caller must limit the requests in progress. */
    public Executor of(String principal) {
        return task -> submit(principal, task);
    }

    private synchronized void submit(String principal, Runnable task) {
        if (threads.isShutdown()) {
            return;
        }
        if (busyThreads < maxThreads) {
            threads.execute(this::work);
            busyThreads++;
        }
        waiting.add(principal, new QueuedTask(submitted++, task));
    }

    private void work() {
        for (var task = next(); task != null; task = next()) {
            try {
                task.code.run();
            } catch (RuntimeException | Error e) {
                LOG.error("A task of an HTTP request failed unexpectedly", e);
            }
        }
    }

    private synchronized QueuedTask next() {
        var task = threads.isShutdown() ? null : waiting.poll();
        if (task == null) {
            busyThreads--;
        }
        return task;
    }

    /** Interrupts the running tasks, and drops all others. */
    @Override
    public synchronized void close() {
        threads.shutdownNow();
    }
}
