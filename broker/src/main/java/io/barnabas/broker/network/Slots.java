package io.barnabas.broker.network;

import java.util.concurrent.atomic.AtomicInteger;

/** A number of file descriptors for connections. It is unlimited until a limit is set. Any thread. */
final class Slots {
    private final AtomicInteger taken = new AtomicInteger();
    private volatile int limit = Integer.MAX_VALUE;

    void limit(int next) {
        limit = next;
    }

    int limit() {
        return limit;
    }

    boolean tryTake() {
        if (taken.incrementAndGet() > limit) {
            give();
            return false;
        }
        return true;
    }

    /** Takes one beyond the limit, in place of one that is about to be given back. */
    void takeInAdvance() {
        taken.incrementAndGet();
    }

    void give() {
        taken.decrementAndGet();
    }
}
