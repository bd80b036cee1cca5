package io.barnabas.protocol.record;

import java.util.ArrayDeque;

/**
 * An array that a decompressor borrows from its thread until {@link #close}. The broker decompresses every batch of a
 * producer, and clearing a new array would take longer than decompressing a small batch. A thread keeps at most 128 KiB.
 */
final class ScratchArray implements AutoCloseable {
    /** Holds a block of each codec as Kafka's Java producer writes it. */
    static final int KEPT_BYTES = 64 * 1024;

    private static final int KEPT_ARRAYS = 2;
    private static final byte[] NONE = new byte[0];
    private static final ThreadLocal<ArrayDeque<byte[]>> UNUSED = ThreadLocal.withInitial(ArrayDeque::new);

    private byte[] bytes = NONE;

    /** An array of at least this size, with any content. Valid until the next call. */
    byte[] atLeast(int sizeBytes) {
        if (bytes.length < sizeBytes) {
            close();
            var unused = sizeBytes <= KEPT_BYTES ? UNUSED.get().poll() : null;
            bytes = unused != null ? unused : new byte[Math.max(sizeBytes, KEPT_BYTES)];
        }
        return bytes;
    }

    @Override
    public void close() {
        if (bytes.length == KEPT_BYTES) {
            var unused = UNUSED.get();
            if (unused.size() < KEPT_ARRAYS) {
                unused.push(bytes);
            }
        }
        bytes = NONE;
    }
}
