package io.barnabas.broker.network;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.barnabas.broker.request.Cost;

/**
 * The threads {@code request-n}, for requests that may take long. Handlers declare this by their {@link Cost}. All
 * other requests are handled on their connection's thread. A connection has at most one request here, so {@code
 * max.connections} bounds the queue. The steps of logins have the thread {@code login}, so that neither waits for the
 * other. Threads start when there is work, and idle ones end. Any thread.
 */
final class RequestThreads implements AutoCloseable {
    private static final int THREADS = 2;
    private static final long IDLE_S = 10;
    private static final int LARGE_BYTES = 256 << 10;

    /** After this time, clients have given up their requests. */
    private static final long STALL_S = 30;

    private final LongSupplier nanoTime;
    private final WatchedPool pool;
    private final WatchedPool ofLogins = new WatchedPool(1, () -> "login");

    RequestThreads() {
        this(System::nanoTime);
    }

    RequestThreads(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        var number = new AtomicInteger();
        pool = new WatchedPool(THREADS, () -> "request-" + number.getAndIncrement() % THREADS);
    }

    private final class WatchedPool extends ThreadPoolExecutor {
        private final AtomicInteger running = new AtomicInteger();
        private volatile long lastStartNanos;

        WatchedPool(int size, Supplier<String> names) {
            super(size, size, IDLE_S, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
                var thread = new Thread(task, names.get());
                thread.setDaemon(true);
                return thread;
            });
            allowCoreThreadTimeOut(true);
        }

        @Override
        protected void beforeExecute(Thread thread, Runnable task) {
            lastStartNanos = nanoTime.getAsLong();
            running.incrementAndGet();
        }

        @Override
        protected void afterExecute(Runnable task, Throwable failure) {
            running.decrementAndGet();
        }

        boolean isStalled() {
            return running.get() == getMaximumPoolSize()
                    && nanoTime.getAsLong() - lastStartNanos > TimeUnit.SECONDS.toNanos(STALL_S);
        }
    }

    /**
     * Says so if all threads of a kind hang in their tasks; empty otherwise. A long queue does not count while it moves,
     * because a restart would not help a node that is only busy.
     */
    Optional<String> stall() {
        if (pool.isStalled()) {
            return Optional.of("The request threads have finished no request for " + STALL_S + " s.");
        }
        return ofLogins.isStalled()
                ? Optional.of("The login thread has finished no step of a login for " + STALL_S + " s.")
                : Optional.empty();
    }

    /** Whether these threads handle a request. */
    static boolean take(Cost cost, int requestBytes) {
        return cost == Cost.HIGH || cost == Cost.PER_ENTRY && requestBytes > LARGE_BYTES;
    }

    Executor executor() {
        return pool;
    }

    Executor ofLogins() {
        return ofLogins;
    }

    /** Running requests are completed. Waiting requests are dropped, because their connections are closed. */
    @Override
    public void close() {
        for (var threads : List.of(pool, ofLogins)) {
            threads.setRejectedExecutionHandler((task, executor) -> {});
            threads.getQueue().clear();
            threads.shutdown();
        }
    }
}
