package io.barnabas.storage.index;

import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;

import io.barnabas.storage.file.LeasedFile;

/**
 * A segment's {@code .index} file. Each entry is (offset − base offset, int32; position in the segment, int32): the
 * last offset of a batch and the position where the batch starts. The index is sparse, with about one entry every
 * {@code index.interval.bytes}.
 */
public final class OffsetIndex extends SortedEntries {
    public static final int ENTRY_SIZE_BYTES = 8;

    private final long baseOffset;
    private volatile long lastOffset;
    /** Weak, so that an index that is no longer read needs no heap. Null after a truncation. */
    private volatile WeakReference<IndexExcerpts> excerpts;

    public OffsetIndex(LeasedFile file, long baseOffset, int entriesOnDisk) {
        super(file, ENTRY_SIZE_BYTES, entriesOnDisk);
        this.baseOffset = baseOffset;
        this.lastOffset = -1;
    }

    @Override
    long key(ByteBuffer buffer, int position) {
        return buffer.getInt(position);
    }

    /**
     * Adds an entry. Does nothing if the offset is not above the last one added. Only the log's owner may call this.
     */
    public void append(long offset, int position) throws IOException {
        if (offset <= lastOffset) {
            return;
        }
        next().putInt((int) (offset - baseOffset)).putInt(position);
        lastOffset = offset;
        added();
    }

    /** Position of a batch at or before this offset, where a scan for the offset can start. Thread-safe. */
    public int positionBefore(long offset) throws IOException {
        if (entries() == 0) {
            return 0;
        }
        long target = Math.min(offset - baseOffset, Integer.MAX_VALUE);
        // Taken before the search, so that what is found during a truncation is forgotten with it.
        var known = excerpts();
        int remembered = known.floor(target);
        if (remembered != IndexExcerpts.UNKNOWN) {
            return remembered;
        }
        Integer position = floor(target, (buffer, at) -> {
            known.add(buffer, at, lastKey());
            return buffer.getInt(at + 4);
        });
        return position == null ? 0 : position;
    }

    /** The key of the last complete entry, for a reader that has found an entry. Without appends, all are complete. */
    private long lastKey() {
        long last = lastOffset;
        return last < 0 ? Integer.MAX_VALUE : last - baseOffset;
    }

    private IndexExcerpts excerpts() {
        var reference = excerpts;
        var known = reference == null ? null : reference.get();
        if (known == null) {
            known = new IndexExcerpts();
            excerpts = new WeakReference<>(known);
        }
        return known;
    }

    /** Last offset of the first indexed batch that starts at or after a position; −1 if there is none. Thread-safe. */
    public long offsetAtOrAfterPosition(int position) throws IOException {
        int found = entryAtOrAfterPosition(position);
        return found == entries() ? -1 : baseOffset + entry(found, (buffer, at) -> buffer.getInt(at));
    }

    /** Start of the first indexed batch that starts at or after a position; −1 if there is none. Thread-safe. */
    public int startAtOrAfterPosition(int position) throws IOException {
        int found = entryAtOrAfterPosition(position);
        return found == entries() ? -1 : entry(found, (buffer, at) -> buffer.getInt(at + 4));
    }

    private int entryAtOrAfterPosition(int position) throws IOException {
        int low = 0;
        int high = entries();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (entry(middle, (buffer, at) -> buffer.getInt(at + 4)) < position) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Whether the second entry, or else the only one, is all zeros. In an intact index, only the first can be. */
    public boolean mayBeZeroed() throws IOException {
        return entries() > 0 && entry(Math.min(1, entries() - 1), (buffer, at) -> buffer.getLong(at)) == 0;
    }

    /** Position in the segment of the last entry; 0 without entries. */
    public int lastPosition() throws IOException {
        return entries() == 0 ? 0 : entry(entries() - 1, (buffer, at) -> buffer.getInt(at + 4));
    }

    /** The offset of the last entry; the base offset without entries. */
    public long lastOffset() throws IOException {
        return entries() == 0 ? baseOffset : baseOffset + entry(entries() - 1, this::key);
    }

    /** Removes the entries at or above an offset. Only the log's owner may call this. */
    public void truncateTo(long offset) throws IOException {
        keep(countUpTo(offset - 1 - baseOffset));
        lastOffset = entries() == 0 ? -1 : lastOffset();
    }

    /** Removes all entries. Only the log's owner may call this. */
    public void clear() throws IOException {
        keep(0);
        lastOffset = -1;
    }

    private void keep(int count) throws IOException {
        try {
            truncateToEntries(count);
        } finally {
            excerpts = null;
        }
    }
}
