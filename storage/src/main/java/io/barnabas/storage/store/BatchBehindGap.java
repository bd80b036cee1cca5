package io.barnabas.storage.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.storage.log.PartitionLog;

/**
 * The last batch of a log, if offsets are missing just before it. No checksum covers its base offset, and no later batch
 * contradicts that, so only the journal can show that damage has raised it.
 */
record BatchBehindGap(long gapOffset, long crc) {
    static Optional<BatchBehindGap> endOf(PartitionLog log) throws IOException {
        var view = log.view();
        if (view.logEndOffset() <= view.localStartOffset()) {
            return Optional.empty();
        }
        var last = new StoredBatches(log).from(view.logEndOffset() - 1);
        if (last.isEmpty()) {
            return Optional.empty();
        }
        try {
            long baseOffset = last.get().baseOffset();
            long gapOffset = log.startOfGapBefore(baseOffset);
            return log.compactionReach() <= gapOffset && gapOffset < baseOffset
                    ? Optional.of(new BatchBehindGap(gapOffset, last.get().crc()))
                    : Optional.empty();
        } catch (CorruptRecordsException damagedBefore) {
            return Optional.empty();
        }
    }

    /** Whether the journal has this very batch where the gap begins. */
    boolean belongsAt(ByteBuffer journalled) {
        var batch = new RecordBatch().wrap(journalled, 0);
        return batch.baseOffset() == gapOffset && batch.crc() == crc;
    }
}
