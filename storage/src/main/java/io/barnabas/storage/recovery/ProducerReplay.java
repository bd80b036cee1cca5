package io.barnabas.storage.recovery;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.storage.damage.FileDamage;
import io.barnabas.storage.damage.LogDamage;
import io.barnabas.storage.producer.CompletedTransaction;
import io.barnabas.storage.producer.ProducerLedger;
import io.barnabas.storage.segment.BatchScan;
import io.barnabas.storage.segment.Segment;

/**
 * Adds the batches of a log to a ledger, segment by segment. It never goes on behind damage, because one missed batch can
 * change the outcome of a transaction.
 *
 * @param segments oldest first
 * @param fromOffset the ledger has the batches before it
 * @param endOffset where the last segment ends
 */
record ProducerReplay(
        ProducerLedger producers, List<Segment> segments, LogDamage damage, long fromOffset, long endOffset) {
    /** Size of a read. It is small because most batches are skipped after their header. */
    private static final int HEADERS_BYTES = 4096;

    /** Whether the ledger lacks offsets of a segment. */
    boolean needs(int index) {
        return startOf(index) < endOf(index);
    }

    long startOf(int index) {
        return Math.max(fromOffset, segments.get(index).baseOffset());
    }

    private long endOf(int index) {
        return index + 1 < segments.size() ? segments.get(index + 1).baseOffset() : endOffset;
    }

    /**
     * Adds the batches of one segment.
     *
     * @param completesIndex whether its transaction index gets the aborts that it lacks at its end
     * @return false if damage hides a batch
     */
    boolean add(int index, boolean completesIndex) throws IOException {
        if (damage.firstBetween(startOf(index), endOf(index)).isPresent()) {
            return false;
        }
        try {
            return !needs(index) || segments.get(index).sizeBytes() == 0 || read(index, completesIndex);
        } catch (IOException e) {
            if (FileDamage.caused(e)) {
                return false;
            }
            throw e;
        }
    }

    private boolean read(int index, boolean completesIndex) throws IOException {
        var segment = segments.get(index);
        var channel = segment.log().acquire();
        try {
            int position = fromOffset <= segment.baseOffset() ? 0 : segment.positionBefore(fromOffset);
            var scan = new BatchScan(channel, position, segment.sizeBytes(), HEADERS_BYTES);
            for (long least = segment.baseOffset(); scan.nextHeader(); least = scan.baseOffset() + 1) {
                if (scan.baseOffset() < least || scan.baseOffset() >= endOf(index)) {
                    return false;
                }
                if (scan.concernsProducers()) {
                    scan.load();
                    if (!scan.batch().crcIsValid()) {
                        return false;
                    }
                    add(scan.batch(), segment, completesIndex);
                }
            }
            return scan.position() == segment.sizeBytes();
        } finally {
            segment.log().release();
        }
    }

    private void add(RecordBatch batch, Segment segment, boolean completesIndex) throws IOException {
        Optional<CompletedTransaction> ended;
        try {
            ended = batch.lastOffset() < fromOffset ? Optional.empty() : producers.update(batch);
        } catch (CorruptRecordsException e) {
            throw new IOException("Segment " + segment + " has a damaged transaction marker: " + e.getMessage(), e);
        }
        var aborts = segment.transactionIndex();
        if (completesIndex && ended.isPresent() && ended.get().aborted() && aborts.endsBefore(batch.baseOffset())) {
            aborts.append(ended.get().toIndexEntry());
        }
    }
}
