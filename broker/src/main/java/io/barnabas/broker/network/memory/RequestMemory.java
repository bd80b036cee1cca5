package io.barnabas.broker.network.memory;

import java.util.List;

import io.barnabas.broker.pool.PoolShares;

/**
 * The direct memory for frames that arrive in several parts. A frame counts until it is parsed. If it contains records,
 * it counts until they are stored and answered. Any thread.
 *
 * <p>There is no deadlock, because a frame gets all its memory at once. While it waits for that, it holds at most a
 * {@link #beginning}, and all beginnings together leave enough for any frame.
 *
 * @param ordinary only for frames of ordinary size, so that a few huge ones leave room for them
 * @param large for all frames
 * @param reserve for frames that would have to wait. A principal gets at most half of what is left of it, so one that
 *     fills both pools with frames that it never completes does not stop the others
 * @param unread what connections have read beyond the frames that they may pass on
 */
public record RequestMemory(MemoryPool ordinary, MemoryPool large, PoolShares reserve, UnreadBuffers unread) {
    /** Enough for a full request of a producer with Kafka's defaults. */
    private static final int MAX_ORDINARY_BYTES = 2 << 20;
    /** Up to this size, the allocator rounds a buffer up by at most a quarter. */
    private static final int MAX_POOLED_BYTES = 4 << 20;

    /** For connections between nodes, which are few and have one principal. */
    public RequestMemory(MemoryPool ordinary, MemoryPool large) {
        this(ordinary, large, new PoolShares(0, 0), new UnreadBuffers(Long.MAX_VALUE));
    }

    /** The size of the largest frame that ever gets memory. */
    public long maxFrameBytes() {
        return large.capacityBytes();
    }

    public long freeBytes() {
        return ordinary.freeBytes() + large.freeBytes();
    }

    public long usedBytes() {
        return ordinary.capacityBytes() + large.capacityBytes() - freeBytes();
    }

    /** Whether any connection waits for this memory. */
    public boolean isScarce() {
        return ordinary.isScarce() || large.isScarce();
    }

    /** Reserves memory for the first bytes of a frame; null if there is none to spare. */
    public FrameReservation beginning(int bytes) {
        return ordinary.tryTake(bytes, ordinary.capacityBytes() / 2) ? new FrameReservation(bytes, ordinary) : null;
    }

    /**
     * Reserves memory for a whole frame of at most {@link #maxFrameBytes}.
     *
     * @param whenGranted runs on any thread if the reservation had to wait
     */
    public FrameReservation whole(String principal, int frameBytes, Runnable whenGranted) {
        long bytes = Math.min(maxFrameBytes(), frameBytes + (frameBytes > MAX_POOLED_BYTES ? 0L : frameBytes / 4));
        boolean isOrdinary = bytes <= Math.min(MAX_ORDINARY_BYTES, ordinary.capacityBytes() / 2);
        if (isOrdinary && ordinary.tryTake(bytes, 0)) {
            return new FrameReservation(bytes, ordinary);
        }
        if (large.tryTake(bytes, 0)) {
            return new FrameReservation(bytes, large);
        }
        if (reserve.tryTake(principal, bytes)) {
            return FrameReservation.ofReserve(bytes, principal, reserve);
        }
        return FrameReservation.await(
                bytes, principal, isOrdinary ? List.of(ordinary, large) : List.of(large), whenGranted);
    }
}
