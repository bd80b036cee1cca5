package io.barnabas.broker.pattern;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Runs the work on clients' patterns, one job at a time, so that all of them together take one core and the memory of
 * one pattern. Clients take turns: the many jobs of one delay another by one job only. Any thread.
 */
public final class PatternQueue {
    /** The time for matching one pattern with all topics, or with all transactional ids. */
    private static final long BUDGET_MS = 3_000;

    private final Executor thread;
    private final LongSupplier nanoTime;

    /** The jobs of each client, in the order of the turns. The first is the one that runs. Guarded by this object. */
    private final Map<String, Queue<Runnable>> jobs = new LinkedHashMap<>();

    /** @param thread should have a stack of {@link BoundedPattern#STACK_BYTES} */
    public PatternQueue(Executor thread, LongSupplier nanoTime) {
        this.thread = thread;
        this.nanoTime = nanoTime;
    }

    /**
     * Runs a job that handles one pattern. The future completes on this queue's thread.
     *
     * @param client the same for all jobs that share their turns
     */
    public <T> CompletableFuture<T> submit(String client, Function<MatchBudget, T> job) {
        return CompletableFuture.supplyAsync(
                () -> job.apply(new MatchBudget(BUDGET_MS, nanoTime)), task -> add(client, task));
    }

    /** How many jobs of this client wait or run. */
    public synchronized int jobsOf(String client) {
        var own = jobs.get(client);
        return own == null ? 0 : own.size();
    }

    private void add(String client, Runnable task) {
        boolean wasIdle;
        synchronized (this) {
            wasIdle = jobs.isEmpty();
            jobs.computeIfAbsent(client, unused -> new ArrayDeque<>()).add(task);
        }
        if (wasIdle) {
            thread.execute(this::runNext);
        }
    }

    private void runNext() {
        String client;
        Runnable task;
        synchronized (this) {
            client = jobs.keySet().iterator().next();
            task = jobs.get(client).element();
        }
        // The task passes every failure to its future.
        task.run();
        if (endTurn(client)) {
            thread.execute(this::runNext);
        }
    }

    /** Returns whether more jobs wait. */
    private synchronized boolean endTurn(String client) {
        var own = jobs.remove(client);
        own.remove();
        if (!own.isEmpty()) {
            jobs.put(client, own);
        }
        return !jobs.isEmpty();
    }
}
