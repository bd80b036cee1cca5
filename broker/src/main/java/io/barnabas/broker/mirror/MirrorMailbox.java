package io.barnabas.broker.mirror;

import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import io.barnabas.broker.job.CompletableFutures;
import io.barnabas.broker.time.Timer;
import io.barnabas.storage.runtime.Clock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the tasks of one mirror one after the other, so that they need no locks. It has no thread: whoever posts to an
 * idle mailbox runs the tasks. They must therefore be short, and never wait. Any thread.
 */
final class MirrorMailbox {
    private static final Logger LOG = LoggerFactory.getLogger(MirrorManager.class);

    private final Timer timer;
    private final Clock clock;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger unfinished = new AtomicInteger();
    private volatile boolean closed;

    MirrorMailbox(Timer timer, Clock clock) {
        this.timer = timer;
        this.clock = clock;
    }

    /** Runs a task even after {@link #close}, because it may have to release a response. */
    void post(Runnable task) {
        tasks.add(task);
        if (unfinished.getAndIncrement() > 0) {
            return;
        }
        do {
            try {
                tasks.remove().run();
            } catch (RuntimeException | Error e) {
                LOG.error("A step of the mirror has failed", e);
            }
        } while (unfinished.decrementAndGet() > 0);
    }

    void postAfter(long delayMs, Runnable task) {
        timer.schedule(delayMs, () -> postIfOpen(task));
    }

    /** Posts the result of a stage, or the reason for its failure. */
    <T> void await(CompletionStage<T> stage, Consumer<T> result, Consumer<String> failed) {
        stage.whenComplete((value, failure) -> postIfOpen(() -> {
            if (failure == null) {
                result.accept(value);
            } else {
                failed.accept(reasonOf(failure));
            }
        }));
    }

    private void postIfOpen(Runnable task) {
        post(() -> {
            if (!closed) {
                task.run();
            }
        });
    }

    private static String reasonOf(Throwable failure) {
        var cause = CompletableFutures.unwrap(failure);
        return cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }

    /** A time that never jumps, in ms. Only differences have a meaning. */
    long steadyMs() {
        return clock.steadyMs();
    }

    /** In ms since 1970. */
    long nowMs() {
        return clock.nowMs();
    }

    boolean isClosed() {
        return closed;
    }

    /** Drops all timers and results from now on. */
    void close() {
        closed = true;
    }
}
