package io.barnabas.broker.network;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import io.barnabas.broker.request.Cost;

/**
 * The threads {@code request-n}, for requests that may take long. Handlers declare this by their {@link Cost}. All
 * other requests are handled on their connection's thread. A connection has at most one request here, so {@code
 * max.connections} bounds the queue. Idle threads end. Any thread.
 */
final class RequestThreads implements AutoCloseable {
    private static final int THREADS = 2;
    private static final long IDLE_S = 10;
    private static final int LARGE_BYTES = 256 << 10;

    private final ThreadPoolExecutor pool;

    RequestThreads() {
        var number = new AtomicInteger();
        pool = new ThreadPoolExecutor(THREADS, THREADS, IDLE_S, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
            var thread = new Thread(task, "request-" + number.getAndIncrement() % THREADS);
            thread.setDaemon(true);
            return thread;
        });
        pool.allowCoreThreadTimeOut(true);
    }

    /** Whether these threads handle a request. */
    static boolean take(Cost cost, int requestBytes) {
        return cost == Cost.HIGH || cost == Cost.PER_ENTRY && requestBytes > LARGE_BYTES;
    }

    Executor executor() {
        return pool;
    }

    /** Running requests are completed. Waiting requests are dropped, because their connections are closed. */
    @Override
    public void close() {
        pool.setRejectedExecutionHandler((task, executor) -> {});
        pool.getQueue().clear();
        pool.shutdown();
    }
}
