package io.barnabas.broker.network;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the heap for the parsed messages of requests in progress. Clients choose how long some requests wait, and a
 * message may take several times its size while it waits. Messages of more than 1 MiB get at most half of the memory,
 * so that a few clients with huge requests leave room for all others. Any thread.
 */
final class MessageMemory {
    private static final int LARGE_BYTES = 1 << 20;

    private final long mostBytes;
    private final AtomicLong bytes = new AtomicLong();

    MessageMemory(long mostBytes) {
        this.mostBytes = mostBytes;
    }

    /** Reserves memory. Returns false if there is not enough memory; then nothing is reserved */
    boolean take(long messageBytes) {
        if (bytes.addAndGet(messageBytes) > mostBytes(messageBytes)) {
            bytes.addAndGet(-messageBytes);
            return false;
        }
        return true;
    }

    void give(long messageBytes) {
        bytes.addAndGet(-messageBytes);
    }

    /** The limit for all messages of this size together. */
    long mostBytes(long messageBytes) {
        return messageBytes > LARGE_BYTES ? mostBytes / 2 : mostBytes;
    }
}
