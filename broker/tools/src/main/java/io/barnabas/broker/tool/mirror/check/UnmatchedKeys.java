package io.barnabas.broker.tool.mirror.check;

import java.util.HashSet;
import java.util.Set;

import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.record.RecordCursor;

/**
 * The keys of a compacted partition whose latest record so far is on one side only. When the memory is used up, it
 * takes no more keys, and remembers the offset at which another pass must begin.
 */
final class UnmatchedKeys {
    /** The heap that the partitions of one pass share. */
    static final class Memory {
        private final long limitBytes;
        private long usedBytes;

        Memory(long limitBytes) {
            this.limitBytes = limitBytes;
        }
    }

    private final Memory memory;
    private final Set<RecordKey> keys = new HashSet<>();
    private long ownBytes;
    private long resumeAt = Long.MAX_VALUE;

    UnmatchedKeys(Memory memory) {
        this.memory = memory;
    }

    /** Notes a record that only one side has. */
    void raise(RecordCursor record) {
        if (!record.hasKey() || resumeAt != Long.MAX_VALUE) {
            return;
        }
        // Each partition has a share that the others cannot take, or it might need a pass for each key.
        if (memory.usedBytes >= memory.limitBytes && ownBytes > memory.limitBytes / StoredBatchReader.MOST_PARTITIONS) {
            resumeAt = record.offset();
            return;
        }
        var key = new RecordKey(record.key());
        if (keys.add(key)) {
            charge(key.heapBytes());
        }
    }

    /** Notes a record after which the earlier ones of its key do not matter. */
    void settle(RecordCursor record) {
        if (record.hasKey() && !keys.isEmpty()) {
            var key = new RecordKey(record.key());
            if (keys.remove(key)) {
                charge(-key.heapBytes());
            }
        }
    }

    /** Does so for all records of a batch that are in a span. */
    void settle(RecordBatch batch, OffsetSpan span) {
        if (keys.isEmpty()) {
            return;
        }
        try (var record = batch.keys()) {
            while (record.advance()) {
                if (span.contains(record.offset())) {
                    settle(record);
                }
            }
        }
    }

    private void charge(int bytes) {
        ownBytes += bytes;
        memory.usedBytes += bytes;
    }

    /** The keys themselves, not a copy. */
    Set<RecordKey> keys() {
        return keys;
    }

    /** The first offset that was passed over for lack of memory; Long.MAX_VALUE if none was. */
    long resumeAt() {
        return resumeAt;
    }
}
