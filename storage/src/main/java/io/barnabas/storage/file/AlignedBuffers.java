package io.barnabas.storage.file;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** A limited number of buffers for direct reads. They are allocated when they are first needed, and kept. Thread-safe. */
public final class AlignedBuffers {
    static final int BLOCK_BYTES = 4 << 10;
    static final int BUFFER_BYTES = 64 << 10;

    private final ArrayDeque<ByteBuffer> free = new ArrayDeque<>();
    private long unallocated;

    public AlignedBuffers(long maxBytes) {
        unallocated = maxBytes / BUFFER_BYTES;
    }

    /** Returns empty buffers, or none at all if there are too few. */
    synchronized List<ByteBuffer> take(int count) {
        if (free.size() + unallocated < count) {
            return List.of();
        }
        try {
            for (; free.size() < count; unallocated--) {
                free.push(ByteBuffer.allocateDirect(BUFFER_BYTES + BLOCK_BYTES - 1)
                        .alignedSlice(BLOCK_BYTES));
            }
        } catch (OutOfMemoryError e) {
            // Each further attempt would run the collector and wait, and requests need the memory more.
            unallocated = 0;
            return List.of();
        }
        var taken = new ArrayList<ByteBuffer>(count);
        while (taken.size() < count) {
            taken.add(free.pop().clear());
        }
        return taken;
    }

    synchronized void give(List<ByteBuffer> buffers) {
        buffers.forEach(free::push);
    }
}
