package io.barnabas.broker.network;

import java.util.concurrent.Executor;

import io.barnabas.broker.pool.FairQueue;

/**
 * The requests that wait for the {@link RequestThreads}. Principals take turns, so that one with many connections delays
 * only itself. Any thread.
 */
final class RequestQueue {
    /** A client may close its connection without waiting for the response, but must not fill the memory so. */
    static final int MAX_WAITING_WITHOUT_CLIENT = 16;

    private final Executor threads;
    private final FairQueue<Runnable> waiting = new FairQueue<>();

    RequestQueue(Executor threads) {
        this.threads = threads;
    }

    void add(String principal, Runnable request) {
        synchronized (this) {
            waiting.add(principal, request);
        }
        threads.execute(this::runNext);
    }

    /** Drops a request whose client has disconnected, if it waits in a long line. Returns whether it did. */
    synchronized boolean dropIfCrowded(String principal, Runnable request) {
        return waiting.waitingOf(principal) > MAX_WAITING_WITHOUT_CLIENT && waiting.remove(principal, request);
    }

    private void runNext() {
        Runnable next;
        synchronized (this) {
            next = waiting.poll();
        }
        if (next != null) {
            next.run();
        }
    }
}
