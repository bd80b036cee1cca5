package io.barnabas.broker.network;

import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/** The memory for one frame. It may have to wait until one of several pools has room. Any thread. */
public final class Reservation implements MemoryPool.Waiter {
    /** For a frame that is not counted. */
    static final Reservation NONE = new Reservation(0, new MemoryPool(0));

    private static final MemoryPool RELEASED = new MemoryPool(0);

    private final long bytes;
    private final List<MemoryPool> awaited;
    private final Runnable whenGranted;
    /** Where the bytes come from; null while they are awaited. */
    private final AtomicReference<MemoryPool> pool;

    /** @param from the pool in which the bytes were reserved */
    Reservation(long bytes, MemoryPool from) {
        this(bytes, from, List.of(), null);
    }

    private Reservation(long bytes, MemoryPool from, List<MemoryPool> awaited, Runnable whenGranted) {
        this.bytes = bytes;
        this.pool = new AtomicReference<>(from);
        this.awaited = awaited;
        this.whenGranted = whenGranted;
    }

    /** @param whenGranted runs on any thread, perhaps before this method returns */
    static Reservation await(long bytes, List<MemoryPool> pools, Runnable whenGranted) {
        var reservation = new Reservation(bytes, null, pools, whenGranted);
        pools.forEach(each -> each.await(reservation));
        if (reservation.isGranted()) {
            reservation.leaveLines();
        }
        return reservation;
    }

    boolean isGranted() {
        return pool.get() != null;
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public boolean accepts(MemoryPool from) {
        return pool.compareAndSet(null, from);
    }

    @Override
    public void wake() {
        leaveLines();
        whenGranted.run();
    }

    /** Gives the bytes back, or stops waiting for them. Idempotent. */
    void release() {
        if (bytes == 0) {
            return;
        }
        var from = pool.getAndSet(RELEASED);
        if (from == null) {
            leaveLines();
        } else if (from != RELEASED) {
            from.give(bytes);
        }
    }

    private void leaveLines() {
        awaited.forEach(each -> each.forget(this));
    }
}
