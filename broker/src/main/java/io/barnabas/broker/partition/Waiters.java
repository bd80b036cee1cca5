package io.barnabas.broker.partition;

/**
 * The fetches that wait for new records of one partition. Any thread adds and removes them; the partition's worker
 * wakes them. This is a doubly linked list, so that a fetch leaves in constant time however many others wait.
 */
public final class Waiters {
    /** The number of new bytes is not known. The waiters must read the log to learn it. */
    static final int ANY_NUMBER = Integer.MAX_VALUE;

    /** Also the lock of the list. */
    private final Ticket head = new Ticket(null);

    private volatile int count;

    public Waiters() {
        head.next = head;
        head.previous = head;
    }

    /**
     * Adds {@code waiter} until its ticket is cancelled. Check the log again afterwards: it may have grown just before
     * this call.
     */
    public Ticket add(Waiter waiter) {
        var ticket = new Ticket(waiter);
        ticket.renew();
        return ticket;
    }

    /**
     * Called when records became readable.
     *
     * @param writtenBytes how many bytes, for followers
     * @param committedBytes how many bytes, for consumers with read_uncommitted
     * @param stableBytes how many bytes, for consumers with read_committed
     */
    void advanced(int writtenBytes, int committedBytes, int stableBytes) {
        tell(true, writtenBytes, committedBytes, stableBytes);
    }

    /** Called when a read would find something else than before. It ends no wait. */
    void changed() {
        tell(true, 0, 0, 0);
    }

    /** Like {@link #advanced}, if {@link #changed} was called for these records. Any thread. */
    void wake(int writtenBytes, int committedBytes, int stableBytes) {
        tell(false, writtenBytes, committedBytes, stableBytes);
    }

    /** Called when the log start offset has moved, which followers must learn. */
    void logStartMoved() {
        advanced(ANY_NUMBER, 0, 0);
    }

    /** Called when the leadership changed or the partition was deleted. All waiters must check the partition again. */
    void leadershipChanged() {
        advanced(ANY_NUMBER, ANY_NUMBER, ANY_NUMBER);
    }

    private void tell(boolean isChange, int writtenBytes, int committedBytes, int stableBytes) {
        if (count == 0) {
            return;
        }
        synchronized (head) {
            boolean hasBytes = writtenBytes != 0 || committedBytes != 0 || stableBytes != 0;
            for (Ticket ticket = head.next, next; ticket != head; ticket = next) {
                next = ticket.next;
                if (isChange) {
                    ticket.waiter.changed();
                }
                if (hasBytes) {
                    ticket.waiter.advanced(writtenBytes, committedBytes, stableBytes);
                }
                if (ticket.waiter.knowsEnough()) {
                    ticket.cancel();
                }
            }
        }
    }

    /**
     * A fetch that waits. It is called while the list is locked, so it only counts and posts tasks. It
     * must not cancel tickets.
     */
    public interface Waiter {
        /** See {@link Waiters#advanced}. Follows {@link #changed}, on any thread. */
        default void advanced(int writtenBytes, int committedBytes, int stableBytes) {}

        /** Called on the worker, after each change of the partition's offsets, leadership or log directory. */
        void changed();

        /** Asked after each call. If true, there are no more calls until {@link Ticket#renew}. */
        default boolean knowsEnough() {
            return false;
        }
    }

    /** A place in the list. */
    public final class Ticket {
        private final Waiter waiter;
        private Ticket previous;
        private Ticket next;

        private Ticket(Waiter waiter) {
            this.waiter = waiter;
        }

        /** Adds the waiter to the list, unless it is there. Check the log afterwards. */
        public void renew() {
            synchronized (head) {
                if (next == null) {
                    previous = head.previous;
                    next = head;
                    previous.next = this;
                    head.previous = this;
                    count++;
                }
            }
        }

        /** Removes the waiter from the list, if it is there. */
        public void cancel() {
            synchronized (head) {
                if (next != null) {
                    previous.next = next;
                    next.previous = previous;
                    previous = null;
                    next = null;
                    count--;
                }
            }
        }
    }
}
