package io.barnabas.storage.journal;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

import io.barnabas.protocol.TopicIdPartition;

/** Entries to be written to one journal together. One thread at a time. */
public final class JournalEntries {
    private final List<Journaled> logs = new ArrayList<>();
    private final List<ByteBuffer> heads = new ArrayList<>();
    private final List<Integer> checksums = new ArrayList<>();
    private final List<ByteBuffer> buffers = new ArrayList<>();

    /**
     * Adds batches that were appended to a log and are already in its segment.
     *
     * @param batches with their offsets; the buffers must not change until the entries are committed
     */
    public void add(Journaled log, TopicIdPartition partition, List<ByteBuffer> batches) {
        logs.add(log);
        put(partition, JournalEntry.NO_CUT, batches);
    }

    /** Returns the entry for a truncation: a recovery does not restore earlier batches at and above this offset. */
    static JournalEntries cut(TopicIdPartition partition, long offset) {
        var entries = new JournalEntries();
        entries.put(partition, offset, List.of());
        return entries;
    }

    private void put(TopicIdPartition partition, long cutOffset, List<ByteBuffer> batches) {
        int sizeBytes = 0;
        for (var batch : batches) {
            sizeBytes = Math.addExact(sizeBytes, batch.remaining());
        }
        var head = JournalEntry.head(partition, cutOffset, sizeBytes);
        heads.add(head);
        checksums.add(JournalEntry.crc(head, batches));
        buffers.add(head);
        buffers.addAll(batches);
    }

    List<Journaled> logs() {
        return logs;
    }

    /** All bytes to write, for a journal file with this sequence number. */
    ByteBuffer[] sealed(long sequence) {
        for (int i = 0; i < heads.size(); i++) {
            JournalEntry.seal(heads.get(i), checksums.get(i), sequence);
        }
        return buffers.toArray(ByteBuffer[]::new);
    }
}
