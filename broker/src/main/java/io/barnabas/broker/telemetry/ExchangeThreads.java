package io.barnabas.broker.telemetry;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Runs the exchanges of the JDK's HTTP server, which blocks a thread while a client sends its request or reads the
 * response. If all threads are taken, the client that has kept one waiting longest is disconnected. Slow clients
 * therefore cannot keep a health check from its answer.
 */
final class ExchangeThreads implements Executor {
    static final int MAX_THREADS = 32;

    private static final int MAX_QUEUED = 4_096;
    private static final long IDLE_S = 30;
    /** A client that is not slow needs its thread for a moment, too. */
    private static final long GRACE_MS = 250;

    /** The newest exchange runs first, so that a health check does not wait until all slow clients have had their turn. */
    private final BlockingQueue<Runnable> waiting = new LinkedBlockingDeque<>(MAX_QUEUED) {
        @Override
        public boolean offer(Runnable exchange) {
            return offerFirst(exchange);
        }
    };

    private final ThreadPoolExecutor pool =
            new ThreadPoolExecutor(MAX_THREADS, MAX_THREADS, IDLE_S, TimeUnit.SECONDS, waiting, task -> {
                var thread = new Thread(task, "admin-http");
                thread.setDaemon(true);
                return thread;
            });

    // The fields below are guarded by this object.
    /** The threads that read from their client or write to it, and since when; the longest waiting first. */
    private final Map<Thread, Long> withClient = new LinkedHashMap<>();
    /** The threads that were interrupted, and will soon take another exchange. */
    private final Set<Thread> leaving = new LinkedHashSet<>();
    /** The exchanges that run or wait for a thread. */
    private int exchanges;

    private boolean looksAgain;

    ExchangeThreads() {
        pool.allowCoreThreadTimeOut(true);
    }

    /** @throws java.util.concurrent.RejectedExecutionException if too many wait; the server then closes the connection */
    @Override
    public synchronized void execute(Runnable exchange) {
        pool.execute(() -> run(exchange));
        exchanges++;
        makeRoom();
    }

    private void run(Runnable exchange) {
        waitForClient();
        try {
            exchange.run();
        } finally {
            ended();
        }
    }

    /**
     * Runs the part of an exchange that computes the response. It is never interrupted, because an interrupt would close
     * any file that it reads. Called on a thread of this object.
     */
    <T> T compute(Supplier<T> work) {
        leaveClient();
        try {
            return work.get();
        } finally {
            waitForClient();
        }
    }

    private synchronized void waitForClient() {
        withClient.put(Thread.currentThread(), System.nanoTime());
    }

    private synchronized void leaveClient() {
        withClient.remove(Thread.currentThread());
        leaving.remove(Thread.currentThread());
        Thread.interrupted();
    }

    private synchronized void ended() {
        leaveClient();
        exchanges--;
    }

    /** An interrupt closes the connection that a thread waits for. */
    private void makeRoom() {
        var oldest = withClient.entrySet().iterator();
        while (isCrowded() && oldest.hasNext()) {
            var client = oldest.next();
            if (System.nanoTime() - client.getValue() < TimeUnit.MILLISECONDS.toNanos(GRACE_MS)) {
                break;
            }
            leaving.add(client.getKey());
            client.getKey().interrupt();
            oldest.remove();
        }
        if (exchanges > MAX_THREADS && !looksAgain && !pool.isShutdown()) {
            looksAgain = true;
            CompletableFuture.delayedExecutor(GRACE_MS / 5, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(this::lookAgain);
        }
    }

    private boolean isCrowded() {
        return exchanges - leaving.size() > MAX_THREADS;
    }

    private synchronized void lookAgain() {
        looksAgain = false;
        makeRoom();
    }

    void close() {
        pool.shutdownNow();
    }
}
