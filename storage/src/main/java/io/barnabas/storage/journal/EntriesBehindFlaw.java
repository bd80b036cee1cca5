package io.barnabas.storage.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayDeque;

/**
 * Searches a journal file for entries with intact batches, behind the place at which its replay ends. A producer chooses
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
    private final ArrayDeque<JournalEntry> found = new ArrayDeque<>();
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
        if (found.isEmpty() && !readToIntactEntry()) {
            // Bad entries that no intact one follows are what a torn write leaves.
            found.clear();
        }
        return found.poll();
    }

    private boolean readToIntactEntry() throws IOException {
        for (; position + JournalEntry.TOPIC_AT <= fileBytes && uncheckedBytes > 0; position++) {
            if (position + JournalEntry.TOPIC_AT > windowStart + window.limit()) {
                windowStart = position;
                window = JournalReplay.read(channel, position, (int) Math.min(WINDOW_BYTES, fileBytes - position));
            }
            int at = (int) (position - windowStart);
            if (JournalEntry.mayHaveBatches(window, at) && read(window.slice(at, JournalEntry.TOPIC_AT))) {
                return true;
            }
        }
        return false;
    }

    /** Notes the intact batches of the entry that may begin here. Returns whether the whole entry is intact. */
    private boolean read(ByteBuffer head) throws IOException {
        long wanted = sequence == ANY_SEQUENCE ? JournalEntry.sequence(head) : sequence;
        int sizeBytes = JournalEntry.sizeBytes(head, wanted);
        if (sizeBytes == 0 || position + sizeBytes > fileBytes) {
            return false;
        }
        var bytes = JournalReplay.read(channel, position, sizeBytes);
        var part = JournalEntry.intactPart(bytes.duplicate());
        if (part.batches().hasRemaining()) {
            found.add(part);
        }
        if (JournalEntry.read(bytes, wanted) == null || !part.batches().hasRemaining()) {
            uncheckedBytes -= sizeBytes;
            return false;
        }
        position += sizeBytes;
        return true;
    }
}
