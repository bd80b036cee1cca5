package io.barnabas.broker.handler.data;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

import io.barnabas.broker.partition.Leadership;
import io.barnabas.broker.partition.Waiters;
import io.barnabas.broker.partition.Waiters.Ticket;
import io.barnabas.broker.partition.Waiters.Waiter;

/**
 * The partitions of a fetch session that may have something new for its client. Only these are read for a fetch, so
 * it costs the same however many partitions the session has.
 *
 * <p>Each partition has a {@link Watch}, which is called when the partition changes. Any thread may call the methods.
 */
final class ChangedPartitions {
    /** In the order in which they are read. Guarded by this object. */
    private final Set<FetchTarget> changed = new LinkedHashSet<>();
    /** The partitions that have changed since {@link #take}. */
    private final Queue<Watch> reported = new ConcurrentLinkedQueue<>();
    /** The fetch that waits for changes; null if none does. */
    private volatile Waiter waiting;

    /** The next fetch must read this partition, for example because the client has just named it. */
    synchronized void add(FetchTarget target) {
        if (target.watch() == null) {
            target.watch(new Watch(target));
        }
        changed.add(target);
    }

    /** The client no longer fetches a partition. */
    synchronized void forget(FetchTarget target) {
        changed.remove(target);
        target.watch().end();
    }

    /** The partitions to read now. They stay here until {@link #answered} finds that the client has everything. */
    synchronized List<FetchTarget> take() {
        for (var watch = reported.poll(); watch != null; watch = reported.poll()) {
            // From now on, the watch must report changes again, because this fetch may miss them.
            watch.isReported.set(false);
            if (watch.isOpen()) {
                changed.add(watch.target);
            }
        }
        return new ArrayList<>(changed);
    }

    /** Whether a partition has changed since {@link #take}. */
    boolean hasMore() {
        return !reported.isEmpty();
    }

    /**
     * Called for each partition in the response to the client. A partition of which the client has everything need
     * not be read again. If the response has records of a partition, there may be more, so it goes to the end, and
     * every partition gets its turn. If there was no space for its records, it keeps its place.
     *
     * @return whether the partition is left to its watch from now on
     */
    synchronized boolean answered(FetchedPartition fetched) {
        var target = fetched.target();
        if (fetched.sizeBytes() > 0 && changed.remove(target)) {
            changed.add(target);
        }
        // A replica without leadership may have been deleted before the watch began, and would never report.
        return fetched.isAtEnd() && fetched.partition().leadership() != Leadership.NONE && changed.remove(target);
    }

    /** Wakes this fetch when a partition changes, and no longer an earlier one. Call {@link #hasMore} afterwards. */
    synchronized void wake(Waiter fetch) {
        waiting = fetch;
    }

    synchronized void stopWaking(Waiter fetch) {
        if (waiting == fetch) {
            waiting = null;
        }
    }

    /** Reports the changes of one partition until {@link #end}. */
    final class Watch implements Waiter {
        private final FetchTarget target;
        private final AtomicBoolean isReported = new AtomicBoolean();

        /** The place in the order of a consumer's partitions. Guarded by the session. */
        long turn;
        /** Null unless a consumer's partition is idle. Guarded by the session. */
        IdlePartitions.IdleGroup idleIn;

        // Guarded by this object.
        private Waiters followed;
        private Ticket ticket;
        private boolean ended;

        private Watch(FetchTarget target) {
            this.target = target;
        }

        /** Watches this replica from now on. Must be called before its log is read. */
        synchronized void follow(Waiters ofReplica) {
            if (ended) {
                return;
            }
            if (ofReplica == followed) {
                ticket.renew();
            } else {
                cancel();
                followed = ofReplica;
                ticket = ofReplica.add(this);
            }
        }

        private void cancel() {
            if (ticket != null) {
                ticket.cancel();
                ticket = null;
            }
        }

        synchronized void end() {
            ended = true;
            cancel();
        }

        private synchronized boolean isOpen() {
            return !ended;
        }

        @Override
        public void changed() {
            if (isReported.compareAndSet(false, true)) {
                reported.add(this);
            }
        }

        /** The next fetch reads the partition anyway. So a session whose client has gone costs appends nothing. */
        @Override
        public boolean knowsEnough() {
            return isReported.get() && waiting == null;
        }

        /** See {@link Waiters#advanced}. The fetch decides whether the change ends its wait. */
        @Override
        public void advanced(int writtenBytes, int committedBytes, int stableBytes) {
            var fetch = waiting;
            if (fetch != null) {
                fetch.advanced(writtenBytes, committedBytes, stableBytes);
            }
        }
    }
}
