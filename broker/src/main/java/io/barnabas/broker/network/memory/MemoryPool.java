package io.barnabas.broker.network.memory;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.barnabas.broker.pool.FairQueue;

/** A number of bytes that connections reserve. Of those that must wait, the principals take turns. Any thread. */
public final class MemoryPool {
    /** A frame up to this size never waits for memory. */
    public static final int UNCOUNTED_BYTES = 4 << 10;

    private final long capacityBytes;
    private final FairQueue<Waiter> waiters = new FairQueue<>();
    private final List<Runnable> borrowers = new CopyOnWriteArrayList<>();
    private volatile long usedBytes;
    private volatile boolean scarce;

    /** Waits for bytes, perhaps in several pools. */
    interface Waiter {
        long bytes();

        String principal();

        /** Offers the bytes, under the pool's lock. Returns false if they are not needed any more. */
        boolean accepts(MemoryPool pool);

        /** Called without the lock, after {@link #accepts} has returned true. */
        void wake();
    }

    public MemoryPool(long capacityBytes) {
        this.capacityBytes = capacityBytes;
    }

    public long capacityBytes() {
        return capacityBytes;
    }

    public long freeBytes() {
        return Math.max(0, capacityBytes - usedBytes);
    }

    /** Whether anybody waits. */
    boolean isScarce() {
        return scarce;
    }

    /**
     * Lets others use the free bytes.
     *
     * @param giveBack called when there are fewer free bytes, by the thread that reserved them
     */
    public void lendFreeBytes(Runnable giveBack) {
        borrowers.add(giveBack);
    }

    /**
     * Reserves bytes, unless somebody waits or too few are free.
     *
     * @param keepFreeBytes how many must remain free
     */
    public boolean tryTake(long bytes, long keepFreeBytes) {
        synchronized (this) {
            if (scarce || usedBytes + bytes + keepFreeBytes > capacityBytes) {
                return false;
            }
            usedBytes += bytes;
        }
        borrowers.forEach(Runnable::run);
        return true;
    }

    void await(Waiter waiter) {
        change(() -> waiters.add(waiter.principal(), waiter));
    }

    void forget(Waiter waiter) {
        change(() -> waiters.remove(waiter.principal(), waiter));
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Changes run under the lock.
    void give(long bytes) {
        change(() -> usedBytes -= bytes);
    }

    private void change(Runnable change) {
        var served = new ArrayList<Waiter>(0);
        synchronized (this) {
            change.run();
            if (!scarce && waiters.isEmpty()) {
                return;
            }
            for (; !waiters.isEmpty(); waiters.poll()) {
                var next = waiters.peek();
                if (usedBytes + next.bytes() > capacityBytes) {
                    break;
                }
                if (next.accepts(this)) {
                    usedBytes += next.bytes();
                    served.add(next);
                }
            }
            scarce = !waiters.isEmpty();
        }
        borrowers.forEach(Runnable::run);
        served.forEach(Waiter::wake);
    }
}
