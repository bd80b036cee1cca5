package io.barnabas.broker.tier;

import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

import io.barnabas.broker.job.CompletableFutures;
import io.barnabas.broker.tier.StoreProblems.StoreWork;
import io.barnabas.storage.remote.LogChangedException;

/** Work of which one run at a time is under way. After a failure it pauses, and is a problem. Thread-safe. */
final class RetriedJob {
    private final TierContext context;
    private final StoreWork work;
    private final Object subject;

    private boolean isRunning;
    private boolean isClosed;
    private int failures;
    private long notBeforeMs = Long.MIN_VALUE;

    RetriedJob(TierContext context, StoreWork work, Object subject) {
        this.context = context;
        this.work = work;
        this.subject = subject;
    }

    synchronized boolean mayBegin() {
        return !isRunning && !isClosed && context.clock().steadyMs() >= notBeforeMs;
    }

    /**
     * Begins a run, if it {@link #mayBegin}.
     *
     * @param run must not throw
     * @param then called after a success
     */
    void begin(Supplier<? extends CompletionStage<?>> run, Runnable then) {
        synchronized (this) {
            if (!mayBegin()) {
                return;
            }
            isRunning = true;
        }
        run.get().whenComplete((result, failure) -> {
            if (end(CompletableFutures.unwrap(failure))) {
                then.run();
            }
        });
    }

    private synchronized boolean end(Throwable failure) {
        isRunning = false;
        if (isClosed) {
            return false;
        }
        context.problems().note(work, subject, failure);
        if (failure == null) {
            failures = 0;
        } else if (!(failure instanceof LogChangedException)) {
            notBeforeMs = context.clock().steadyMs()
                    + context.config().get().backoff().pauseMs(failures++);
        }
        return failure == null;
    }

    synchronized boolean hasFailed() {
        return failures > 0;
    }

    /** Ends the pause after a failure whose cause is gone. */
    synchronized void hurry() {
        notBeforeMs = Long.MIN_VALUE;
    }

    /** The work that has failed is no longer needed. */
    synchronized void idle() {
        if (!isRunning && failures > 0) {
            failures = 0;
            context.problems().forget(work, subject);
        }
    }

    synchronized void close() {
        isClosed = true;
        if (failures > 0) {
            context.problems().forget(work, subject);
        }
    }
}
