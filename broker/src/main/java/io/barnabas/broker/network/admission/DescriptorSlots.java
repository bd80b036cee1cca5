package io.barnabas.broker.network.admission;

import java.util.concurrent.atomic.AtomicInteger;

/** A number of file descriptors for connections. It is unlimited until a limit is set. Any thread. */
public final class DescriptorSlots {
    private final AtomicInteger taken = new AtomicInteger();
    private volatile int limit = Integer.MAX_VALUE;

    public void limit(int next) {
        limit = next;
    }

    public int limit() {
        return limit;
    }

    public boolean tryTake() {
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
