package io.barnabas.broker.network;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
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

    private final ThreadPoolExecutor pool;
    private final ThreadPoolExecutor ofLogins = newPool(1, () -> "login");

    RequestThreads() {
        var number = new AtomicInteger();
        pool = newPool(THREADS, () -> "request-" + number.getAndIncrement() % THREADS);
    }

    private static ThreadPoolExecutor newPool(int size, Supplier<String> names) {
        var created =
                new ThreadPoolExecutor(size, size, IDLE_S, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
                    var thread = new Thread(task, names.get());
                    thread.setDaemon(true);
                    return thread;
                });
        created.allowCoreThreadTimeOut(true);
        return created;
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
