package io.barnabas.storage.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.record.RecordBatch;

/**
 * Searches a journal file for intact batches, behind the place at which its replay ends. A producer chooses the bytes of a
 * record, so what is found may be a part of one. It may be set aside, but must never enter a log.
 */
final class EntriesBehindFlaw {
    /** Stands for the sequence of a file whose first entry does not confirm its header. */
    static final long ANY_SEQUENCE = 0;

    private static final int WINDOW_BYTES = 128 << 10;
    private static final int MAGIC_AT = 16;
    /** Records that look like entries must not make a start read a file again and again. */
    private static final int MAX_PASSES = 4;

    private final FileChannel channel;
    private final long sequence;
    private final long fileBytes;
    private long position;
    private long uncheckedBytes;
    private ByteBuffer window = ByteBuffer.allocate(0);
    private long windowStart;

    /** Where the last intact entry ends. Bytes at this place need not look like a head to be one. */
    private long entryEnd;

    /** What the last head names; null unless its entry is damaged. Its size may be wrong, so only the next head ends it. */
    private TopicIdPartition named;

    /** @param isDamaged whether this is one batch of a damaged entry, whose partition may therefore be wrong */
    record Found(TopicIdPartition partition, ByteBuffer batches, boolean isDamaged) {}

    /** @param position where an entry begins, if the file has a further one */
    EntriesBehindFlaw(FileChannel channel, long position, long sequence) throws IOException {
        this.channel = channel;
        this.position = position;
        this.entryEnd = position;
        this.sequence = sequence;
        this.fileBytes = channel.size();
        this.uncheckedBytes = MAX_PASSES * fileBytes;
    }

    /** Returns null if there is no further batch. */
    Found next() throws IOException {
        while (position + RecordBatch.HEADER_SIZE_BYTES <= fileBytes && uncheckedBytes > 0) {
            if (position + RecordBatch.HEADER_SIZE_BYTES > windowStart + window.limit()) {
                windowStart = position;
                window = read(WINDOW_BYTES);
            }
            int at = (int) (position - windowStart);
            var entry = position == entryEnd || JournalEntry.mayHaveBatches(window, at) ? readEntry() : null;
            if (entry != null) {
                if (entry.batches().hasRemaining()) {
                    return new Found(entry.partition(), entry.batches(), false);
                }
            } else if (named != null && isIntactBatch(at)) {
                var batch = read(RecordBatch.statedSizeBytes(window, at));
                position += batch.remaining();
                return new Found(named, batch, true);
            } else {
                position++;
            }
        }
        return null;
    }

    /** Passes the entry that begins here and returns it, if it is intact. Of a damaged one, it notes the head. */
    private JournalEntry readEntry() throws IOException {
        var head = read(JournalEntry.MAX_HEAD_BYTES);
        long wanted = sequence == ANY_SEQUENCE ? JournalEntry.sequence(head) : sequence;
        // Any other number is from the file's earlier use, but a lost sector leaves zeros.
        boolean isOfThisUse = JournalEntry.sequence(head) == wanted || JournalEntry.sequence(head) == 0;
        named = null;
        if (!isOfThisUse && position != entryEnd) {
            return null;
        }
        int sizeBytes = JournalEntry.sizeBytes(head, JournalEntry.sequence(head));
        // The checksum includes the sequence, so it tells a changed one from that of the file's earlier use.
        var bytes = position + sizeBytes <= fileBytes ? read(sizeBytes) : ByteBuffer.allocate(0);
        var entry = JournalEntry.readIgnoringSequenceField(bytes, wanted);
        if (entry != null) {
            position += sizeBytes;
            entryEnd = position;
            return entry;
        }
        uncheckedBytes -= bytes.limit();
        if (isOfThisUse) {
            named = JournalEntry.partitionInDamagedHead(head);
        }
        return null;
    }

    private boolean isIntactBatch(int at) throws IOException {
        long sizeBytes = RecordBatch.statedSizeBytes(window, at);
        if (window.get(at + MAGIC_AT) != RecordBatch.MAGIC
                || window.getLong(at) < 0
                || sizeBytes < RecordBatch.HEADER_SIZE_BYTES
                || sizeBytes > Math.min(fileBytes - position, Integer.MAX_VALUE)) {
            return false;
        }
        boolean isIntact = new RecordBatch().wrap(read(sizeBytes), 0).crcIsValid();
        uncheckedBytes -= isIntact ? 0 : sizeBytes;
        return isIntact;
    }

    /** Reads from the position on, but not past the end of the file. */
    private ByteBuffer read(long maxBytes) throws IOException {
        return JournalReplay.read(channel, position, (int) Math.min(maxBytes, fileBytes - position));
    }
}
