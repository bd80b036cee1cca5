package io.barnabas.broker.handler.data;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

import io.barnabas.broker.partition.Leadership;
import io.barnabas.broker.partition.Waiters;
import io.barnabas.broker.partition.Waiters.Ticket;
import io.barnabas.broker.partition.Waiters.Waiter;
import io.barnabas.protocol.message.FetchResponse;

/**
 * The partitions of a fetch session that may have something new for its client. Only these are read for a fetch, so
 * it costs the same however many partitions the session has.
 *
 * <p>Each partition has a {@link Watch}, which is called when the partition changes. Any thread may call the methods.
 */
final class ChangedPartitions {
    /** The ends of a ring of the changed partitions, in the order in which they are read. Guarded by this object. */
    private final Watch ring = new Watch(null);

    private int size;
    /** The last of the partitions that have changed since {@link #take}; null if none has. */
    private final AtomicReference<Watch> reported = new AtomicReference<>();
    /** The fetch that waits for changes; null if none does. */
    private volatile Waiter waiting;

    ChangedPartitions() {
        ring.previous = ring;
        ring.next = ring;
    }

    /** The next fetch must read this partition, for example because the client has just named it. */
    synchronized void add(FetchTarget target) {
        if (target.watch() == null) {
            target.watch(new Watch(target));
        }
        link(target.watch(), ring.previous);
    }

    /** The client no longer fetches a partition. */
    synchronized void forget(FetchTarget target) {
        unlink(target.watch());
        target.watch().end();
    }

    /** The partitions to read now. They stay here until {@link #answered} finds that the client has everything. */
    synchronized List<FetchTarget> take() {
        if (hasMore()) {
            takeReported();
        }
        var taken = new ArrayList<FetchTarget>(size);
        for (var watch = ring.next; watch != ring; watch = watch.next) {
            taken.add(watch.target);
        }
        return taken;
    }

    /** The newest report comes first, so each goes before those that were just added. */
    private void takeReported() {
        var last = ring.previous;
        var watch = reported.getAndSet(null);
        while (watch != null) {
            var earlier = watch.reportedBefore;
            watch.reportedBefore = null;
            // From now on, the watch must report changes again, because this fetch may miss them.
            watch.isReported.set(false);
            if (watch.isOpen()) {
                link(watch, last);
            }
            watch = earlier;
        }
    }

    /** A watch that is in the ring keeps its place. */
    private void link(Watch watch, Watch after) {
        if (watch.next == null) {
            watch.previous = after;
            watch.next = after.next;
            after.next.previous = watch;
            after.next = watch;
            size++;
        }
    }

    /** Returns whether the watch was in the ring. */
    private boolean unlink(Watch watch) {
        if (watch.next == null) {
            return false;
        }
        watch.previous.next = watch.next;
        watch.next.previous = watch.previous;
        watch.previous = null;
        watch.next = null;
        size--;
        return true;
    }

    /** Whether a partition has changed since {@link #take}. */
    boolean hasMore() {
        return reported.get() != null;
    }

    /**
     * Called for each partition in the response to the client. A partition of which the client has everything need
     * not be read again. If the response has records of a partition, there may be more, so it goes to the end, and
     * every partition gets its turn. If there was no space for its records, it keeps its place.
     *
     * @return whether the partition is left to its watch from now on
     */
    synchronized boolean answered(FetchedPartition fetched) {
        var watch = fetched.target().watch();
        if (fetched.sizeBytes() > 0 && unlink(watch)) {
            link(watch, ring.previous);
        }
        // A replica without leadership may have been deleted before the watch began, and would never report.
        return fetched.isAtEnd() && fetched.partition().leadership() != Leadership.NONE && unlink(watch);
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
        private Watch reportedBefore;
        // Null unless the partition is in the ring.
        private Watch previous;
        private Watch next;

        /** The place in the order of a consumer's partitions. Guarded by the session. */
        long turn;
        /** Null unless a consumer's partition is idle. Guarded by the session. */
        IdlePartitions.IdleGroup idleIn;
        /** Its index in the last request of an {@link ImplicitSession}, which guards it. */
        int place;
        /** What the responses of an {@link ImplicitSession} say while the partition is idle. */
        FetchResponse.PartitionData idleData;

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
                Watch before;
                do {
                    before = reported.get();
                    reportedBefore = before;
                } while (!reported.compareAndSet(before, this));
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
