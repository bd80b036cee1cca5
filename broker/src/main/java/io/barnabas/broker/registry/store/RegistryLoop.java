package io.barnabas.broker.registry.store;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;

import io.barnabas.broker.job.CompletableFutures;
import io.barnabas.broker.time.Timer;
import io.barnabas.storage.runtime.Threads;

/** The one thread that owns the mutable state of the store. */
final class RegistryLoop implements Executor {
    private final Threads.Pool thread;
    private final Timer timer;

    /** Guarded by this object. */
    private boolean closed;

    RegistryLoop(Threads threads, Timer timer) {
        this.thread = threads.pool("schema-store", 1);
        this.timer = timer;
    }

    /** Drops the task after {@link #close}. */
    @Override
    public synchronized void execute(Runnable task) {
        if (!closed) {
            thread.execute(task);
        }
    }

    void schedule(long delayMs, Runnable task) {
        timer.schedule(delayMs, () -> execute(task));
    }

    /** Passes the result or the unwrapped failure of a stage to this thread. */
    <T> void after(CompletionStage<T> stage, BiConsumer<T, Throwable> next) {
        stage.whenComplete((result, failure) -> execute(() -> next.accept(result, CompletableFutures.unwrap(failure))));
    }

    synchronized void close() {
        closed = true;
        thread.shutdown();
    }
}
