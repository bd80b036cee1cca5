package io.barnabas.storage.compaction;

import java.io.IOException;

import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.storage.segment.BatchScan;
import io.barnabas.storage.segment.Segment;

/** Reads the batches of a segment for a compaction: throttled, and each with its checksum verified. */
final class CheckedBatches {
    private CheckedBatches() {}

    interface Reader {
        /** Returns whether to go on. The batch is valid only during the call. */
        boolean take(RecordBatch batch) throws IOException, CleaningStoppedException;
    }

    /**
     * @param position where a batch begins
     * @return false if the reader has stopped early
     * @throws CorruptRecordsException at a damaged batch, whose keys must not replace others
     */
    static boolean read(Segment segment, int position, CleaningContext context, Reader reader)
            throws IOException, CleaningStoppedException {
        if (segment.sizeBytes() == 0) {
            return true;
        }
        var channel = segment.log().acquire();
        try {
            var scan = new BatchScan(
                    channel, position, segment.sizeBytes(), context.settings().bufferBytes());
            long nextOffset = segment.baseOffset();
            while (scan.next()) {
                context.goOn();
                var batch = scan.batch();
                context.throttle(batch.sizeBytes());
                if (!batch.crcIsValid()) {
                    throw new DamagedSegmentException(
                            segment,
                            "The batch at offset " + batch.baseOffset() + " (" + segment + ", position "
                                    + scan.position() + ") does not match its checksum");
                }
                if (batch.baseOffset() < nextOffset) {
                    throw new DamagedSegmentException(
                            segment, "The offsets of " + segment + " go back at " + nextOffset);
                }
                nextOffset = batch.nextOffset();
                if (!reader.take(batch)) {
                    return false;
                }
            }
            if (scan.position() != segment.sizeBytes()) {
                throw new DamagedSegmentException(
                        segment, "No complete batch at position " + scan.position() + " of " + segment);
            }
            return true;
        } finally {
            segment.log().release();
        }
    }
}
