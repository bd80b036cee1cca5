package io.barnabas.broker.share.partition;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The fetches that wait for one share partition, oldest first. New records wake only the oldest. When it leaves and
 * records are left, the next one is woken. Any thread.
 */
public final class WaitingFetches {
    private final Set<Fetch> fetches = new LinkedHashSet<>();
    private volatile boolean isEmpty = true;

    /** A fetch that waits. */
    public interface Fetch {
        /**
         * Makes the fetch look at its partitions again. It only posts a task.
         *
         * @return false if it may leave the records to others, so that the next fetch must be woken too
         */
        boolean wake();
    }

    boolean isEmpty() {
        return isEmpty;
    }

    synchronized void add(Fetch fetch) {
        fetches.add(fetch);
        isEmpty = false;
    }

    synchronized void remove(Fetch fetch) {
        fetches.remove(fetch);
        isEmpty = fetches.isEmpty();
    }

    synchronized void wakeOldest() {
        for (var fetch : fetches) {
            if (fetch.wake()) {
                return;
            }
        }
    }

    synchronized void wakeAll() {
        fetches.forEach(Fetch::wake);
    }
}
