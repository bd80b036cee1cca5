package io.barnabas.storage.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/**
 * Searches a journal file for intact entries with batches, behind the place at which its replay ends. A producer chooses
 * the bytes of a record, so what is found may be a part of one. It may be set aside, but must never enter a log.
 */
final class EntriesBehindFlaw {
    /** Stands for the sequence of a file whose first entry does not confirm its header. */
    static final long ANY_SEQUENCE = 0;

    private static final int WINDOW_BYTES = 128 << 10;
    /** Records that look like entries must not make a start read a file again and again. */
    private static final int MAX_PASSES = 4;

    private final FileChannel channel;
    private final long sequence;
    private final long fileBytes;
    private long position;
    private long uncheckedBytes;
    private ByteBuffer window = ByteBuffer.allocate(0);
    private long windowStart;

    EntriesBehindFlaw(FileChannel channel, long position, long sequence) throws IOException {
        this.channel = channel;
        this.position = position;
        this.sequence = sequence;
        this.fileBytes = channel.size();
        this.uncheckedBytes = MAX_PASSES * fileBytes;
    }

    /** Returns null if there is no further entry. */
    JournalEntry next() throws IOException {
        for (; position + JournalEntry.TOPIC_AT <= fileBytes && uncheckedBytes > 0; position++) {
            if (position + JournalEntry.TOPIC_AT > windowStart + window.limit()) {
                windowStart = position;
                window = JournalReplay.read(channel, position, (int) Math.min(WINDOW_BYTES, fileBytes - position));
            }
            int at = (int) (position - windowStart);
            var entry = JournalEntry.mayHaveBatches(window, at) ? read(window.slice(at, JournalEntry.TOPIC_AT)) : null;
            if (entry != null) {
                return entry;
            }
        }
        return null;
    }

    private JournalEntry read(ByteBuffer head) throws IOException {
        long wanted = sequence == ANY_SEQUENCE ? JournalEntry.sequence(head) : sequence;
        int sizeBytes = JournalEntry.sizeBytes(head, wanted);
        if (sizeBytes == 0 || position + sizeBytes > fileBytes) {
            return null;
        }
        var entry = JournalEntry.read(JournalReplay.read(channel, position, sizeBytes), wanted);
        if (entry == null || !entry.hasWholeBatches()) {
            uncheckedBytes -= sizeBytes;
            return null;
        }
        position += sizeBytes;
        return entry;
    }
}
