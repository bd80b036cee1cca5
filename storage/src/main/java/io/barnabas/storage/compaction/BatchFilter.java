package io.barnabas.storage.compaction;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.record.RecordCursor;
import io.barnabas.protocol.record.RecordSelection;
import io.barnabas.protocol.record.StreamedBatch;
import io.barnabas.storage.log.CompactionLeftovers;
import io.barnabas.storage.log.WaitingBytes;
import io.barnabas.storage.producer.LastRecord;

/**
 * Decides which records of each batch stay, by Kafka's rules. Of each key, only the latest record stays. Tombstones,
 * and transaction markers without remaining records, stay until their batch's delete horizon, which the first
 * compaction sets. Unlike in Kafka, they also wait for the other replicas ({@link RemovalLimit}). Records of aborted transactions are removed. The last batch of each producer and the batch that ends
 * at the high watermark stay at least as empty batches. No record is held in memory, because a batch of
 * some kilobytes may contain gigabytes. Batches must come in the order of the log. Not thread-safe.
 */
final class BatchFilter {
    private final OffsetMap latest;
    private final ReplacedOffsets replaced;
    private final CleanedTransactions transactions;
    private final Map<Long, LastRecord> producers;
    private final RemovalLimit limit;
    private final long highWatermark;
    private final long deleteRetentionMs;
    private final long nowMs;
    private final long expiryMs;
    private final int maxHeldBytes;
    private final WaitingTally waiting = new WaitingTally();
    /** For each producer with an open transaction, whether any of its batches has stayed. */
    private final Map<Long, Boolean> keepsData = new HashMap<>();

    private long recordsRead;
    private long recordsKept;
    private long keyless;
    private long markerOffset = Long.MAX_VALUE;
    private long heldRecords;
    private long firstHeldOffset = Long.MAX_VALUE;

    /**
     * @param producers the last record of each producer that the log remembers, by producer id
     * @param deleteRetentionMs {@code delete.retention.ms}
     * @param maxHeldBytes see {@link RecordSelection#toBatch}
     */
    BatchFilter(
            OffsetMap latest,
            ReplacedOffsets replaced,
            CleanedTransactions transactions,
            Map<Long, LastRecord> producers,
            RemovalLimit limit,
            long highWatermark,
            long deleteRetentionMs,
            long nowMs,
            long expiryMs,
            int maxHeldBytes) {
        this.latest = latest;
        this.replaced = replaced;
        this.transactions = transactions;
        this.producers = producers;
        this.limit = limit;
        this.highWatermark = highWatermark;
        this.deleteRetentionMs = deleteRetentionMs;
        this.nowMs = nowMs;
        this.expiryMs = expiryMs;
        this.maxHeldBytes = maxHeldBytes;
    }

    long recordsRead() {
        return recordsRead;
    }

    long recordsKept() {
        return recordsKept;
    }

    /** Number of records that were removed because they have no key. A compacted topic should have none. */
    long keyless() {
        return keyless;
    }

    /** @param endOffset the offset up to which the log is compacted now */
    CompactionLeftovers remains(long endOffset) {
        return new CompactionLeftovers(Math.min(markerOffset, endOffset), heldRecords, firstHeldOffset, waiting.all());
    }

    /**
     * Returns the bytes to store in place of the batch, which may be the batch's own; null to remove the batch.
     *
     * @throws io.barnabas.protocol.record.CorruptRecordsException if the records are damaged
     */
    StreamedBatch filter(RecordBatch batch) throws IOException {
        var kept = keptBytes(batch);
        if (batch.isControl()) {
            // The next compaction will find this marker needless.
            if (Boolean.FALSE.equals(keepsData.remove(batch.producerId())) && kept != null) {
                waiting.add(new WaitingBytes(false, WaitingBytes.NO_HORIZON, batch.lastOffset(), kept.sizeBytes()));
            }
        } else if (batch.isTransactional()) {
            keepsData.merge(batch.producerId(), kept != null, Boolean::logicalOr);
        }
        return kept;
    }

    private StreamedBatch keptBytes(RecordBatch batch) throws IOException {
        boolean needlessMarker = batch.isControl() && transactions.isNeedless(batch);
        boolean discards = batch.isControl() ? needlessMarker && markerMayGo(batch) : transactions.isAborted(batch);
        boolean mustStay = isLastOfProducer(batch) || batch.nextOffset() == highWatermark;
        if (discards) {
            return mustStay ? emptied(batch) : null;
        }
        var kept = keptOf(batch);
        if (kept.records.count() == 0) {
            return mustStay ? emptied(batch) : null;
        }
        recordsKept += kept.records.count();
        int expiring = needlessMarker ? 1 : kept.tombstones;
        if (expiring > 0) {
            noteExpiring(batch);
            if (!isWithinLimit(batch)) {
                heldRecords += expiring;
                firstHeldOffset = Math.min(firstHeldOffset, batch.baseOffset());
            }
        }
        boolean startsHorizon = horizonMs(batch) == WaitingBytes.NO_HORIZON && expiring > 0 && isWithinLimit(batch);
        var horizon = startsHorizon ? OptionalLong.of(nowMs + deleteRetentionMs) : batch.deleteHorizonMs();
        var bytes = kept.records.count() == batch.count() && !startsHorizon
                ? StreamedBatch.of(batch.bytes())
                : kept.records.toBatch(horizon, maxHeldBytes);
        if (expiring > 0) {
            long horizonMs = startsHorizon ? nowMs + deleteRetentionMs : horizonMs(batch);
            waiting.add(new WaitingBytes(
                    needlessMarker && horizonMs != WaitingBytes.NO_HORIZON, horizonMs, batch.lastOffset(), (long)
                            (bytes.sizeBytes() * (needlessMarker ? 1 : kept.shareOfTombstones()))));
        }
        return bytes;
    }

    private StreamedBatch emptied(RecordBatch batch) {
        noteExpiring(batch);
        return StreamedBatch.of(batch.withoutRecords());
    }

    /** Called for a batch that stays, but may disappear although no later record replaces it. */
    private void noteExpiring(RecordBatch batch) {
        if (batch.isTransactional() && !batch.isControl()) {
            markerOffset = Math.min(markerOffset, batch.baseOffset());
        }
    }

    private boolean isWithinLimit(RecordBatch batch) {
        return batch.lastOffset() < limit.offset();
    }

    private boolean markerMayGo(RecordBatch batch) {
        return batch.lastOffset() < limit.markerOffset()
                && hasHorizonUpTo(batch, Math.min(expiryMs, limit.markerHorizonMs()));
    }

    private static boolean hasHorizonUpTo(RecordBatch batch, long timeMs) {
        long horizonMs = horizonMs(batch);
        return horizonMs != WaitingBytes.NO_HORIZON && horizonMs <= timeMs;
    }

    /** A negative one has overflowed when Kafka set it, so it is set again. */
    private static long horizonMs(RecordBatch batch) {
        long storedMs = batch.deleteHorizonMs().orElse(-1);
        return storedMs < 0 ? WaitingBytes.NO_HORIZON : storedMs;
    }

    private boolean isLastOfProducer(RecordBatch batch) {
        if (!batch.hasProducerId()) {
            return false;
        }
        var last = producers.get(batch.producerId());
        if (last == null) {
            return false;
        }
        return last.lastDataOffset() >= 0
                ? batch.lastOffset() == last.lastDataOffset()
                : batch.isControl() && batch.producerEpoch() == last.epoch();
    }

    private KeptRecords keptOf(RecordBatch batch) {
        var kept = new KeptRecords(batch);
        if (!batch.isControl() && replaced.containsAll(batch)) {
            recordsRead += batch.count();
            return kept;
        }
        boolean isKnown = replaced.knows(batch);
        boolean tombstonesGo = isWithinLimit(batch) && hasHorizonUpTo(batch, expiryMs);
        try (var cursor = DirtyKeys.keysOf(batch)) {
            while (cursor.advance()) {
                recordsRead++;
                if (batch.isControl() || stays(cursor, batch.compactionOffsetOf(cursor), isKnown, tombstonesGo)) {
                    kept.add(cursor);
                }
            }
        }
        return kept;
    }

    private boolean stays(RecordCursor record, long offset, boolean isKnown, boolean tombstonesGo) {
        if (offset > latest.latestOffset()) {
            return true;
        }
        if (!record.hasKey()) {
            keyless++;
            return false;
        }
        boolean isReplaced = isKnown ? replaced.contains(offset) : offset < latest.get(record.key());
        return !isReplaced && (record.hasValue() || !tombstonesGo);
    }

    private static final class KeptRecords {
        final RecordSelection records;
        int tombstones;
        long tombstoneBytes;
        long allBytes;

        KeptRecords(RecordBatch batch) {
            records = new RecordSelection(batch);
        }

        void add(RecordCursor record) {
            records.add(record);
            allBytes += record.contentBytes();
            if (!record.hasValue()) {
                tombstones++;
                tombstoneBytes += record.contentBytes();
            }
        }

        double shareOfTombstones() {
            return (double) tombstoneBytes / allBytes;
        }
    }
}
