package io.barnabas.broker.network.memory;

import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

import io.barnabas.broker.pool.PoolShares;

/** The memory for one frame. It may have to wait until one of several pools has room. Any thread. */
public final class FrameReservation implements MemoryPool.Waiter {
    /** For a frame that is not counted. */
    public static final FrameReservation NONE = new FrameReservation(0, new MemoryPool(0));

    private static final MemoryPool RELEASED = new MemoryPool(0);

    /** Stands for the reserve of {@link RequestMemory}. */
    private static final MemoryPool RESERVE = new MemoryPool(0);

    private final long bytes;
    private final String principal;
    private final List<MemoryPool> awaited;
    private final Runnable whenGranted;
    /** Where the bytes come from; null while they are awaited. */
    private final AtomicReference<MemoryPool> pool;
    /** Null unless the bytes come from there. */
    private PoolShares reserve;

    /** @param from the pool in which the bytes were reserved */
    FrameReservation(long bytes, MemoryPool from) {
        this(bytes, "", from, List.of(), null);
    }

    private FrameReservation(
            long bytes, String principal, MemoryPool from, List<MemoryPool> awaited, Runnable whenGranted) {
        this.bytes = bytes;
        this.principal = principal;
        this.pool = new AtomicReference<>(from);
        this.awaited = awaited;
        this.whenGranted = whenGranted;
    }

    /** For bytes that the principal has taken from the reserve. */
    static FrameReservation ofReserve(long bytes, String principal, PoolShares reserve) {
        var reservation = new FrameReservation(bytes, principal, RESERVE, List.of(), null);
        reservation.reserve = reserve;
        return reservation;
    }

    /** @param whenGranted runs on any thread, perhaps before this method returns */
    static FrameReservation await(long bytes, String principal, List<MemoryPool> pools, Runnable whenGranted) {
        var reservation = new FrameReservation(bytes, principal, null, pools, whenGranted);
        pools.forEach(each -> each.await(reservation));
        if (reservation.isGranted()) {
            reservation.leaveLines();
        }
        return reservation;
    }

    public boolean isGranted() {
        return pool.get() != null;
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public String principal() {
        return principal;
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
    public void release() {
        if (bytes == 0) {
            return;
        }
        var from = pool.getAndSet(RELEASED);
        if (from == null) {
            leaveLines();
        } else if (from == RESERVE) {
            reserve.add(principal, -bytes);
        } else if (from != RELEASED) {
            from.give(bytes);
        }
    }

    private void leaveLines() {
        awaited.forEach(each -> each.forget(this));
    }
}
