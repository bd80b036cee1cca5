package io.barnabas.storage.producer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.storage.file.Disk;
import io.barnabas.storage.file.LeasedFile;

/**
 * The {@code .txnindex} file of a segment: the aborted transactions whose markers lie in the segment. Each entry has 34
 * bytes: int16 version 0, then int64 producer id, first offset, last offset and last stable offset. The file is created
 * with the first entry, so most segments have none. Written by the owner, read by any thread.
 */
public final class TransactionIndex {
    public static final int ENTRY_SIZE_BYTES = 34;
    private static final short VERSION = 0;

    private final LeasedFile file;
    private final long startOffset;
    private volatile int entries;
    /** Whether the name of the file is known to survive a power loss. */
    private volatile boolean directoryForced;

    private long lastOffset = -1;

    /**
     * @param startOffset base offset of the segment
     * @param fileSizeBytes 0 if there is no file; an incomplete entry at the end is ignored
     */
    public TransactionIndex(LeasedFile file, long startOffset, long fileSizeBytes) {
        this.file = file;
        this.startOffset = startOffset;
        this.entries = Math.toIntExact(fileSizeBytes / ENTRY_SIZE_BYTES);
    }

    public LeasedFile file() {
        return file;
    }

    public boolean isEmpty() {
        return entries == 0;
    }

    /** Adds an aborted transaction. Throws IllegalArgumentException if its marker is not above the last one. */
    public void append(AbortedTransaction transaction) throws IOException {
        if (lastOffset >= transaction.lastOffset()) {
            throw new IllegalArgumentException("Marker " + transaction.lastOffset()
                    + " does not follow the last one of " + file + ", " + lastOffset);
        }
        var bytes = ByteBuffer.allocate(ENTRY_SIZE_BYTES)
                .putShort(VERSION)
                .putLong(transaction.producerId())
                .putLong(transaction.firstOffset())
                .putLong(transaction.lastOffset())
                .putLong(transaction.lastStableOffset())
                .flip();
        long position = (long) entries * ENTRY_SIZE_BYTES;
        var channel = file.acquireOrCreate();
        try {
            while (bytes.hasRemaining()) {
                position += channel.write(bytes, position);
            }
        } finally {
            file.release();
        }
        lastOffset = transaction.lastOffset();
        entries++;
    }

    /**
     * Adds to {@code found} the aborted transactions with records from one offset up to another, in the order of their
     * markers.
     *
     * @return whether no later segment can have more of them
     */
    public boolean collectAborted(long fetchOffset, long upperBoundOffset, List<AbortedTransaction> found)
            throws IOException {
        var bytes = read();
        while (bytes.hasRemaining()) {
            var transaction = next(bytes);
            if (transaction.lastOffset() >= fetchOffset && transaction.firstOffset() < upperBoundOffset) {
                found.add(transaction);
            }
            if (transaction.lastStableOffset() >= upperBoundOffset) {
                return true;
            }
        }
        return false;
    }

    /** Drops the transactions whose markers are at or above an offset. */
    public void truncateTo(long offset) throws IOException {
        var bytes = read();
        long last = -1;
        for (int kept = 0; bytes.hasRemaining(); kept++) {
            var transaction = next(bytes);
            if (transaction.lastOffset() >= offset) {
                truncateToEntries(kept);
                break;
            }
            last = transaction.lastOffset();
        }
        lastOffset = last;
    }

    private void truncateToEntries(int kept) throws IOException {
        entries = kept;
        var channel = file.acquire();
        try {
            channel.truncate((long) kept * ENTRY_SIZE_BYTES);
            // A later flush skips an index without entries, and an abort that came back would hide committed records.
            Disk.force(channel);
        } finally {
            file.release();
        }
    }

    /** Makes the entries durable. */
    public void force() throws IOException {
        if (entries > 0) {
            var channel = file.acquire();
            try {
                Disk.force(channel);
            } finally {
                file.release();
            }
            if (!directoryForced) {
                // The file is created later than its segment. Without it, the next start would find no aborted
                // transactions and trust this.
                file.forceDirectory();
                directoryForced = true;
            }
        }
    }

    /**
     * Whether the entries are plausible for this segment. If not, the caller must rebuild the index.
     *
     * @param endOffset above all offsets of the segment
     */
    public boolean isSane(long endOffset) throws IOException {
        var bytes = read();
        long previous = startOffset - 1;
        while (bytes.hasRemaining()) {
            if (bytes.getShort(bytes.position()) != VERSION) {
                return false;
            }
            var transaction = next(bytes);
            boolean fits = transaction.lastOffset() > previous
                    && transaction.lastOffset() < endOffset
                    && transaction.firstOffset() >= 0
                    && transaction.firstOffset() < transaction.lastOffset()
                    && transaction.lastStableOffset() >= 0
                    && transaction.lastStableOffset() <= transaction.lastOffset() + 1;
            if (!fits) {
                return false;
            }
            previous = transaction.lastOffset();
        }
        return true;
    }

    private ByteBuffer read() throws IOException {
        int count = entries;
        var bytes = ByteBuffer.allocate(count * ENTRY_SIZE_BYTES);
        if (count == 0) {
            return bytes;
        }
        var channel = file.acquire();
        try {
            while (bytes.hasRemaining()) {
                if (channel.read(bytes, bytes.position()) < 0) {
                    throw new IOException(file + " ends before entry " + count);
                }
            }
        } finally {
            file.release();
        }
        return bytes.flip();
    }

    /**
     * @throws CorruptRecordsException if the entry is damaged; this is no disk failure, and the next start rebuilds the
     *     index
     */
    private AbortedTransaction next(ByteBuffer bytes) {
        short version = bytes.getShort();
        if (version > VERSION) {
            throw new CorruptRecordsException(file + " has an entry of the unknown version " + version);
        }
        return new AbortedTransaction(bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getLong());
    }
}
