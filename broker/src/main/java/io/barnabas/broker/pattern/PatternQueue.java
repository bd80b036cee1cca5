package io.barnabas.broker.pattern;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;

import io.barnabas.broker.pool.FairQueue;
import io.barnabas.broker.request.ClientPrincipal;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;

/**
 * Runs the work on clients' patterns, one job at a time, so that all of them together take one core and the memory of
 * one pattern. Clients take turns: the many jobs of one delay another by one job only. Any thread.
 */
public final class PatternQueue {
    /** The time for matching one pattern with all topics, or with all transactional ids. */
    private static final long BUDGET_MS = 3_000;

    /** A request stays in the heap while its job waits, also if its client has disconnected. */
    private static final int MAX_WAITING_JOBS = 8;

    private static final String ANONYMOUS = ClientPrincipal.ANONYMOUS.text();

    private final Executor thread;
    private final LongSupplier nanoTime;

    /** Includes the job that runs, whose client therefore has its next turn after all others. Guarded by this object. */
    private final FairQueue<Runnable> jobs = new FairQueue<>();

    /** @param thread should have a stack of {@link BoundedPattern#STACK_BYTES} */
    public PatternQueue(Executor thread, LongSupplier nanoTime) {
        this.thread = thread;
        this.nanoTime = nanoTime;
    }

    /** Who shares turns: a principal, or without authentication an address. */
    public static String clientOf(String principal, String address) {
        return principal.equals(ANONYMOUS) ? address : principal;
    }

    /**
     * Runs a job that handles one pattern. The future completes on this queue's thread.
     *
     * @param client see {@link #clientOf}
     */
    public <T> CompletableFuture<T> submit(String client, Function<MatchBudget, T> job) {
        return CompletableFuture.supplyAsync(
                () -> job.apply(new MatchBudget(BUDGET_MS, nanoTime)), task -> add(client, task));
    }

    /**
     * Like {@link #submit}, for a job that a request waits for. If the client has too many jobs, the future fails with
     * COORDINATOR_LOAD_IN_PROGRESS, after which clients repeat their request.
     */
    public <T> CompletableFuture<T> offer(String client, Function<MatchBudget, T> job) {
        return jobsOf(client) < MAX_WAITING_JOBS
                ? submit(client, job)
                : CompletableFuture.failedFuture(new ApiException(
                        ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, "Too many patterns of this client wait."));
    }

    /** How many jobs of this client wait or run. */
    synchronized int jobsOf(String client) {
        return jobs.waitingOf(client);
    }

    private void add(String client, Runnable task) {
        boolean wasIdle;
        synchronized (this) {
            wasIdle = jobs.isEmpty();
            jobs.add(client, task);
        }
        if (wasIdle) {
            thread.execute(this::runNext);
        }
    }

    private void runNext() {
        Runnable task;
        synchronized (this) {
            task = jobs.peek();
        }
        // The task passes every failure to its future.
        task.run();
        if (endTurn()) {
            thread.execute(this::runNext);
        }
    }

    /** Returns whether more jobs wait. */
    private synchronized boolean endTurn() {
        jobs.poll();
        return !jobs.isEmpty();
    }
}
