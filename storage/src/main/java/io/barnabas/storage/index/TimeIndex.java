package io.barnabas.storage.index;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;

import io.barnabas.storage.file.LeasedFile;

/**
 * A segment's {@code .timeindex} file. Each entry is (timestamp, int64; offset − base offset, int32): the largest
 * timestamp of the segment up to some batch, and the last offset of the batch that has this timestamp. Timestamps
 * strictly ascend.
 */
public final class TimeIndex extends SortedEntries {
    public static final int ENTRY_SIZE_BYTES = 12;

    /** A timestamp and the last offset of the batch it came from. */
    public record Entry(long timestampMs, long offset) {}

    private final long baseOffset;
    private long lastTimestampMs = Long.MIN_VALUE;

    public TimeIndex(LeasedFile file, long baseOffset, int entriesOnDisk) {
        super(file, ENTRY_SIZE_BYTES, entriesOnDisk);
        this.baseOffset = baseOffset;
    }

    @Override
    long key(ByteBuffer buffer, int position) {
        return buffer.getLong(position);
    }

    /** Adds an entry if the timestamp is above that of the last entry. Only the log's owner may call this. */
    public void append(long timestampMs, long offset) throws IOException {
        if (lastTimestampMs == Long.MIN_VALUE) {
            lastTimestampMs = readLastTimestampMs();
        }
        if (timestampMs <= lastTimestampMs) {
            return;
        }
        next().putLong(timestampMs).putInt((int) (offset - baseOffset));
        added();
        lastTimestampMs = timestampMs;
    }

    /** A file that was cut or deleted is damage for the scan to mend, and no reason to take the log directory offline. */
    private long readLastTimestampMs() throws IOException {
        try {
            return last().timestampMs();
        } catch (EOFException | NoSuchFileException e) {
            return -1;
        }
    }

    /** The last entry; (−1, base offset) without entries. Thread-safe. */
    public Entry last() throws IOException {
        return entries() == 0 ? new Entry(-1, baseOffset) : entry(entries() - 1, this::read);
    }

    /** The last entry not above a timestamp; (−1, base offset) if there is none. Thread-safe. */
    public Entry floor(long timestampMs) throws IOException {
        Entry entry = floor(timestampMs, this::read);
        return entry == null ? new Entry(-1, baseOffset) : entry;
    }

    private Entry read(ByteBuffer buffer, int position) {
        return new Entry(buffer.getLong(position), baseOffset + buffer.getInt(position + 8));
    }

    /** Removes the entries whose offset is at or above this one. Only the log's owner may call this. */
    public void truncateTo(long offset) throws IOException {
        int keep = entries();
        while (keep > 0 && entry(keep - 1, this::read).offset() >= offset) {
            keep--;
        }
        truncateToEntries(keep);
        lastTimestampMs = Long.MIN_VALUE;
    }
}
