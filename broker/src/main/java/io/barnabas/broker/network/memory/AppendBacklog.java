package io.barnabas.broker.network.memory;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The bytes of all unanswered Produce requests of one kind of connections. They wait for disks and followers, which may
 * stall, and must leave memory for other clients then. See decisions/0012. Any thread.
 */
public final class AppendBacklog {
    private final long fullBytes;
    private final AtomicLong bytes = new AtomicLong();

    /** @param frames the memory in which the requests are */
    public AppendBacklog(RequestMemory frames) {
        // The rest also covers the rounding of buffers, and the frame that each producer has begun by then.
        fullBytes = (frames.ordinary().capacityBytes() + frames.large().capacityBytes()) / 3;
    }

    /**
     * Notes that the unanswered bytes of one connection have changed. They count in whole steps, so that small requests
     * do not make all threads write to one counter.
     */
    public void changed(long beforeBytes, long nowBytes) {
        long steps = nowBytes / MemoryPool.UNCOUNTED_BYTES - beforeBytes / MemoryPool.UNCOUNTED_BYTES;
        if (steps != 0) {
            bytes.addAndGet(steps * MemoryPool.UNCOUNTED_BYTES);
        }
    }

    public boolean isFull() {
        return bytes.get() > fullBytes;
    }
}
