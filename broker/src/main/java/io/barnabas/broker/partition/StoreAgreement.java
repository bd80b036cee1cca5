package io.barnabas.broker.partition;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.protocol.record.RecordBatches;
import io.barnabas.protocol.tier.TierPointer;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.log.ReadIsolation;
import io.barnabas.storage.log.TieredStart;
import io.barnabas.storage.producer.ActiveProducer;

/** Compares a local log with the uploads that a pointer names, without asking the store. For the log's worker. */
public record StoreAgreement(PartitionLog log, TierPointer pointer) {
    /** @param hasAllMarkers whether the store has been asked about the {@link #lostMarkers} */
    boolean mayLead(WriteMode mode, boolean hasAllMarkers) {
        return !pointer.outdated()
                && !needsRestart()
                && (hasAllMarkers || lostMarkers(mode).isEmpty());
    }

    /** Whether the log does not continue the uploaded records. That follows an unclean election, or a power loss. */
    public boolean needsRestart() {
        if (log.view().logEndOffset() < pointer.endOffset()) {
            return true;
        }
        return pointer.hasRecords() && (lacksUploadedState() || diverges());
    }

    /** Whether the log was emptied at an offset that it has not got from the store, or a restart there was cut short. */
    public boolean lacksUploadedState() {
        var view = log.view();
        if (log.config().compact()
                && view.logEndOffset() <= pointer.endOffset()
                && new TieredStart(log).isDownloading()) {
            // A leader may have removed the tombstones of the values that this log has so far.
            return true;
        }
        return pointer.lastEpoch() >= 0
                && log.latestEpoch().isEmpty()
                && view.localStartOffset() > pointer.startOffset()
                && view.logEndOffset() == view.localStartOffset()
                && view.logEndOffset() <= pointer.endOffset();
    }

    private boolean diverges() {
        long last = pointer.endOffset() - 1;
        int epoch = log.epochAt(last).orElse(-1);
        if (epoch >= pointer.lastEpoch()) {
            return epoch > pointer.lastEpoch();
        }
        // A replica that has copied a compacted log lacks the epochs of which no record was left.
        try {
            var read = log.read(Math.max(last, log.view().localStartOffset()), 1, ReadIsolation.LOG_END, true);
            var bytes = ByteBuffer.allocate(read.records().sizeBytes());
            read.copyTo(bytes);
            var batches = new RecordBatches(bytes.flip()).iterator();
            if (!batches.hasNext()) {
                // Otherwise local retention has deleted records that an unclean election had replaced.
                return !log.config().compact();
            }
            var next = batches.next();
            return next.baseOffset() <= last || next.partitionLeaderEpoch() < pointer.lastEpoch();
        } catch (IOException | CorruptRecordsException e) {
            // A restart could lose the records above the tiered end, so a failed read is no reason for one.
            return false;
        }
    }

    /**
     * The producers whose transactions have uploaded records, and no marker here. Records are uploaded only after their
     * marker is committed, so that is lost. If a transaction began below the log start, only the store can tell
     * whether it has uploaded records. A copy of another cluster gets its markers from there again.
     */
    public List<ActiveProducer> lostMarkers(WriteMode mode) {
        if (mode == WriteMode.MIRRORED || !pointer.hasRecords()) {
            return List.of();
        }
        return log.activeProducers().stream()
                .filter(producer -> producer.currentTransactionStartOffset() >= 0
                        && producer.currentTransactionStartOffset() < pointer.endOffset())
                .toList();
    }
}
