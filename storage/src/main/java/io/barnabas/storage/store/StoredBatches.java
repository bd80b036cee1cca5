package io.barnabas.storage.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.log.ReadIsolation;

/** Reads single batches of a log, to compare them with those of the journal. */
record StoredBatches(PartitionLog log) {
    /** The first batch that ends behind an offset; empty if there is none, or damage hides it. */
    Optional<RecordBatch> from(long offset) throws IOException {
        try {
            var read = log.read(offset, 1, ReadIsolation.LOG_END, true);
            var bytes = ByteBuffer.allocate(read.records().sizeBytes());
            read.copyTo(bytes);
            return bytes.capacity() == 0 ? Optional.empty() : Optional.of(new RecordBatch().wrap(bytes.flip(), 0));
        } catch (CorruptRecordsException hole) {
            return Optional.empty();
        }
    }

    /** Whether the log has the records of a batch at the same offsets. Precondition: its last offset is in the log. */
    boolean has(ByteBuffer journalled) throws IOException {
        var batch = new RecordBatch().wrap(journalled, 0);
        return from(batch.lastOffset())
                .filter(stored -> stored.baseOffset() == batch.baseOffset() && stored.crc() == batch.crc())
                .isPresent();
    }
}
