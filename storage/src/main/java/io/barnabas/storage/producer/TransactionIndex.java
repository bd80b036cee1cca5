package io.barnabas.storage.producer;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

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
    private volatile Content content;
    /** Of all entries; null while there are none, or they have not been read. */
    private CRC32C checksum;
    /** Whether the name of the file is known to survive a power loss. */
    private volatile boolean directoryForced;

    private long lastOffset = -1;

    /** @param checksum {@link #UNREAD} until {@link #isSane} has read an existing file */
    public record Content(int entries, long checksum) {
        private static final long UNREAD = -1;
        private static final Content NONE = new Content(0, 0);
    }

    /**
     * @param startOffset base offset of the segment
     * @param fileSizeBytes 0 if there is no file; an incomplete entry at the end is ignored
     */
    public TransactionIndex(LeasedFile file, long startOffset, long fileSizeBytes) {
        this.file = file;
        this.startOffset = startOffset;
        int entries = Math.toIntExact(fileSizeBytes / ENTRY_SIZE_BYTES);
        this.content = entries == 0 ? Content.NONE : new Content(entries, Content.UNREAD);
    }

    public LeasedFile file() {
        return file;
    }

    public boolean isEmpty() {
        return content.entries == 0;
    }

    public Content content() {
        return content;
    }

    private void take(ByteBuffer allEntries) {
        checksum = new CRC32C();
        checksum.update(allEntries.duplicate());
        content = new Content(allEntries.remaining() / ENTRY_SIZE_BYTES, checksum.getValue());
    }

    /** Whether all entries have earlier markers. Precondition: the index is new, or {@link #isSane} has read it. */
    public boolean endsBefore(long markerOffset) {
        return lastOffset < markerOffset;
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
        if (checksum == null) {
            take(read());
        }
        long position = (long) content.entries * ENTRY_SIZE_BYTES;
        var channel = file.acquireOrCreate();
        try {
            while (bytes.hasRemaining()) {
                position += channel.write(bytes, position);
            }
        } finally {
            file.release();
        }
        lastOffset = transaction.lastOffset();
        checksum.update(bytes.rewind());
        content = new Content(content.entries + 1, checksum.getValue());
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

    /** All entries, in the order of their markers. */
    public List<AbortedTransaction> all() throws IOException {
        var all = new ArrayList<AbortedTransaction>();
        for (var bytes = read(); bytes.hasRemaining(); ) {
            all.add(next(bytes));
        }
        return all;
    }

    /** Drops the transactions whose markers are at or above an offset. */
    public void truncateTo(long offset) throws IOException {
        var bytes = read();
        long last = -1;
        for (int kept = 0; bytes.hasRemaining(); kept++) {
            var transaction = next(bytes);
            if (transaction.lastOffset() >= offset) {
                take(bytes.slice(0, kept * ENTRY_SIZE_BYTES));
                truncateToEntries(kept);
                break;
            }
            last = transaction.lastOffset();
        }
        lastOffset = last;
    }

    private void truncateToEntries(int kept) throws IOException {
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
        if (!isEmpty()) {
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
        if (bytes.hasRemaining()) {
            take(bytes);
        }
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
            lastOffset = previous;
        }
        return true;
    }

    /** @throws CorruptRecordsException if the file is not what was written to it */
    private ByteBuffer read() throws IOException {
        var expected = content;
        int count = expected.entries;
        var bytes = ByteBuffer.allocate(count * ENTRY_SIZE_BYTES);
        if (count == 0) {
            return bytes;
        }
        var channel = file.acquire();
        try {
            while (bytes.hasRemaining()) {
                if (channel.read(bytes, bytes.position()) < 0) {
                    throw new EOFException(file + " ends before entry " + count);
                }
            }
        } finally {
            file.release();
        }
        var found = new CRC32C();
        found.update(bytes.flip());
        if (expected.checksum != Content.UNREAD && found.getValue() != expected.checksum) {
            throw new CorruptRecordsException(file + " does not match its checksum");
        }
        return bytes.rewind();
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
