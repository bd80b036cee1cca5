package io.barnabas.broker.network.tls;

import java.util.Collection;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads {@code tls-n}. They watch the files of stores, and run the expensive steps of handshakes with other
 * nodes, which must not wait behind those of strangers. There are two, so that a hanging disk stops no handshake.
 */
final class TlsThreads implements Executor, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TlsThreads.class);
    private static final long LOOK_MS = 1_000;

    private final ScheduledThreadPoolExecutor pool;

    @SuppressWarnings("FutureReturnValueIgnored") // The task logs its failures, and ends with the pool.
    TlsThreads(Collection<KeyStoreRenewal> renewals) {
        var number = new AtomicInteger();
        pool = new ScheduledThreadPoolExecutor(
                2,
                task -> {
                    var thread = new Thread(task, "tls-" + number.getAndIncrement());
                    thread.setDaemon(true);
                    return thread;
                },
                new ThreadPoolExecutor.DiscardPolicy());
        pool.scheduleWithFixedDelay(() -> renewals.forEach(TlsThreads::look), LOOK_MS, LOOK_MS, TimeUnit.MILLISECONDS);
    }

    private static void look(KeyStoreRenewal renewal) {
        try {
            renewal.look();
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.error("Looking for renewed certificates failed", e);
        }
    }

    @Override
    public void execute(Runnable task) {
        pool.execute(task);
    }

    @Override
    public void close() {
        pool.shutdown();
    }
}
