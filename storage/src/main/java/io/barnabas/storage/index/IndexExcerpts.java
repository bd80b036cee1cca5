package io.barnabas.storage.index;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * The entries of an offset index that follow those that were found last. A consumer reads on from where it was, so
 * most of its searches need no system call. Thread-safe.
 */
final class IndexExcerpts {
    static final int UNKNOWN = -1;

    /** For as many consumers at different places. */
    private static final int EXCERPTS = 8;

    private static final int MAX_ENTRIES = 128;
    private static final int ENTRY_BYTES = Long.BYTES;

    /** Each entry has its key in the upper half and its position in the lower half, as in the file. */
    private final AtomicReferenceArray<long[]> excerpts = new AtomicReferenceArray<>(EXCERPTS);

    private final AtomicInteger added = new AtomicInteger();

    /** The position in the last entry whose key is not above the target, or {@link #UNKNOWN}. */
    int floor(long target) {
        for (int i = 0; i < EXCERPTS; i++) {
            var entries = excerpts.get(i);
            if (entries != null && key(entries[0]) <= target && target < key(entries[entries.length - 1])) {
                int found = Arrays.binarySearch(entries, (target << Integer.SIZE) | 0xFFFF_FFFFL);
                return (int) entries[found >= 0 ? found : -found - 2];
            }
        }
        return UNKNOWN;
    }

    /**
     * Copies entries from a position of a buffer on, as long as they are in order.
     *
     * @param lastKey the entries after this one may be in the making, and are not touched
     */
    void add(ByteBuffer buffer, int from, long lastKey) {
        var entries = new long[Math.min(MAX_ENTRIES, (buffer.limit() - from) / ENTRY_BYTES)];
        int count = 0;
        for (long key = -1; count < entries.length && key < lastKey; count++) {
            entries[count] = buffer.getLong(from + count * ENTRY_BYTES);
            if (key(entries[count]) <= key) {
                break;
            }
            key = key(entries[count]);
        }
        if (count > 1) {
            excerpts.set(
                    Math.floorMod(added.getAndIncrement(), EXCERPTS),
                    count == entries.length ? entries : Arrays.copyOf(entries, count));
        }
    }

    private static long key(long entry) {
        return entry >> Integer.SIZE;
    }
}
