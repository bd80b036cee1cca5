package io.barnabas.broker.tier;

import java.util.ArrayDeque;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

import io.barnabas.storage.runtime.Threads;

/** Threads that may wait for the object store. Once they are closed, no task begins and no stage completes. */
public final class StoreThreads implements Executor, AutoCloseable {
    private final Threads.Pool pool;
    private final int count;
    private volatile boolean closed;

    // Guarded by this object.
    private final ArrayDeque<Runnable> waitingJobs = new ArrayDeque<>();
    private int jobs;

    public StoreThreads(Threads threads, String name, int count) {
        this.pool = threads.pool(name, count);
        this.count = count;
    }

    @Override
    public synchronized void execute(Runnable task) {
        if (!closed) {
            pool.execute(() -> {
                if (!closed) {
                    task.run();
                }
            });
        }
    }

    public <T> CompletableFuture<T> call(Callable<T> step) {
        var done = new CompletableFuture<T>();
        execute(() -> {
            try {
                done.complete(step.call());
            } catch (Exception | Error e) {
                done.completeExceptionally(e);
            }
        });
        return done;
    }

    /** Runs a job of several steps. There are no more of them than threads, because each holds memory between its steps. */
    <T> CompletableFuture<T> inTurn(Supplier<CompletableFuture<T>> job) {
        var turn = new CompletableFuture<Void>();
        Runnable begin = () -> turn.complete(null);
        var done = turn.thenCompose(nothing -> job.get()).whenComplete((result, failure) -> endTurn());
        synchronized (this) {
            if (jobs < count) {
                jobs++;
                execute(begin);
            } else {
                waitingJobs.add(begin);
            }
        }
        return done;
    }

    private synchronized void endTurn() {
        var next = waitingJobs.poll();
        if (next == null) {
            jobs--;
        } else {
            execute(next);
        }
    }

    synchronized void stop() {
        closed = true;
    }

    /** Returns when the running tasks have ended. */
    @Override
    public void close() {
        stop();
        try {
            pool.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
