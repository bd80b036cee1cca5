package io.barnabas.broker.pattern;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The thread {@code patterns}, whose stack is large enough for every {@link BoundedPattern}. It starts when there is
 * work, and ends when it is idle, which frees the pages of the stack that it has used. Any thread.
 */
public final class PatternThread implements Executor, AutoCloseable {
    private static final long IDLE_S = 10;

    private final ThreadPoolExecutor pool = new ThreadPoolExecutor(
            0,
            1,
            IDLE_S,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            task -> {
                var thread = new Thread(null, task, "patterns", BoundedPattern.STACK_BYTES);
                thread.setDaemon(true);
                return thread;
            },
            new ThreadPoolExecutor.DiscardPolicy());

    @Override
    public void execute(Runnable task) {
        pool.execute(task);
    }

    /** Waits for the running task. Later ones are dropped, because nobody waits for their results any more. */
    @Override
    public void close() {
        pool.shutdownNow();
        try {
            pool.awaitTermination(IDLE_S, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
