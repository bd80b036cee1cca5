package io.barnabas.broker.network.memory;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the buffers that connections have read from their sockets and cannot decode yet, because an earlier request
 * is unanswered. A client chooses for how long. Beyond the limit, all connections read into small buffers. Any thread.
 */
public final class UnreadBuffers {
    private final long mostBytes;
    private final AtomicLong bytes = new AtomicLong();
    /** Each read asks for this, so it changes more rarely than the count. */
    private volatile boolean isFull;

    public UnreadBuffers(long mostBytes) {
        this.mostBytes = mostBytes;
    }

    public void add(long moreBytes) {
        bytes.addAndGet(moreBytes);
        // Another thread may have changed the count meanwhile, and the last one must leave the truth.
        while (isFull != (bytes.get() > mostBytes)) {
            isFull = bytes.get() > mostBytes;
        }
    }

    public boolean isFull() {
        return isFull;
    }

    public boolean hasRoomFor(int moreBytes) {
        return moreBytes <= mostBytes - bytes.get();
    }
}
