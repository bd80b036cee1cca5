package io.barnabas.storage.recovery;

import java.io.IOException;
import java.util.List;
import java.util.SortedSet;

import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.storage.producer.ProducerLedger;
import io.barnabas.storage.segment.BatchScan;
import io.barnabas.storage.segment.Segment;

/**
 * Rebuilds the producer state at the end of a log. It starts from the newest usable snapshot and adds the batches after
 * it. Then it adds earlier batches that the snapshot does not have but that are needed to recognise retries. Runs on
 * the thread that loads or owns the log.
 */
public final class ProducerRebuild {
    /**
     * Number of newest segments that get a new snapshot at their base offset, so that the next recovery has to read
     * little.
     */
    private static final int SEGMENTS_WITH_SNAPSHOT = 2;
    /** Size of a read. It is small because most batches are skipped after their header. */
    private static final int HEADERS_BYTES = 4096;

    private ProducerRebuild() {}

    /**
     * @param segments oldest first
     * @param rebuilt base offsets of the segments whose transaction indexes are empty and must be filled again
     */
    public static void rebuild(
            ProducerLedger producers,
            List<Segment> segments,
            long logStartOffset,
            long endOffset,
            SortedSet<Long> rebuilt,
            long nowMs)
            throws IOException {
        long snapshotUpTo =
                rebuilt.isEmpty() ? endOffset : Math.min(endOffset, Math.max(rebuilt.first(), logStartOffset));
        producers.cutSnapshotsAbove(endOffset);
        long from = Math.max(producers.reload(logStartOffset, snapshotUpTo, nowMs), logStartOffset);
        for (int i = 0; i < segments.size() && from < endOffset; i++) {
            var segment = segments.get(i);
            long nextBase = i + 1 < segments.size() ? segments.get(i + 1).baseOffset() : Long.MAX_VALUE;
            if (nextBase <= from || segment.sizeBytes() == 0) {
                continue;
            }
            if (segment.baseOffset() > from && i >= segments.size() - SEGMENTS_WITH_SNAPSHOT) {
                producers.takeSnapshot(segment.baseOffset(), false);
            }
            replay(producers, segment, from, endOffset, rebuilt.contains(segment.baseOffset()));
        }
        new EarlierBatchSearch(producers.earlierBatches(), segments, from).run();
        producers.addBatchesOfStore();
    }

    /**
     * Fills the transaction indexes of segments that were complete on the disk, apart from an index. This does not
     * change the ledger: compaction may have removed markers from these segments, and transactions that were open in an
     * old snapshot would then never end.
     *
     * @param emptied base offsets of these segments
     */
    static void fillIndexes(
            ProducerLedger producers, List<Segment> segments, long logStartOffset, SortedSet<Long> emptied, long nowMs)
            throws IOException {
        if (emptied.isEmpty()) {
            return;
        }
        var earlier = producers.earlier(logStartOffset, Math.max(emptied.first(), logStartOffset), nowMs);
        for (var segment : segments) {
            if (segment.baseOffset() <= emptied.last() && segment.sizeBytes() > 0) {
                replay(earlier, segment, earlier.endOffset(), Long.MAX_VALUE, emptied.contains(segment.baseOffset()));
            }
        }
    }

    /**
     * Fills the empty transaction index of a segment. Any thread.
     *
     * @param earlier the producers at an offset up to the start of that segment
     * @param before the segments before it
     */
    public static void fillIndex(ProducerLedger earlier, List<Segment> before, Segment segment) throws IOException {
        long from = earlier.endOffset();
        for (int i = 0; i < before.size(); i++) {
            long nextBase = (i + 1 < before.size() ? before.get(i + 1) : segment).baseOffset();
            if (nextBase > from && before.get(i).sizeBytes() > 0) {
                replay(earlier, before.get(i), from, Long.MAX_VALUE, false);
            }
        }
        if (segment.sizeBytes() > 0) {
            replay(earlier, segment, from, Long.MAX_VALUE, true);
        }
    }

    /**
     * Makes the snapshot at the base offset of a segment durable, and first writes it if a crash has lost or damaged it.
     * This does not change the ledger.
     */
    public static void ensureSnapshot(
            ProducerLedger producers, List<Segment> segments, long logStartOffset, long offset, long nowMs)
            throws IOException {
        if (offset < logStartOffset || (producers.producerCount() == 0 && !producers.hasSnapshotBelow(offset))) {
            return;
        }
        var earlier = producers.earlier(logStartOffset, offset, nowMs);
        long from = earlier.endOffset();
        if (from < offset) {
            for (var segment : segments) {
                if (segment.baseOffset() < offset && segment.sizeBytes() > 0) {
                    replay(earlier, segment, from, offset, false);
                }
            }
            earlier.takeSnapshot(offset, false);
        }
        producers.forceSnapshot(offset);
    }

    private static void replay(
            ProducerLedger producers, Segment segment, long from, long endOffset, boolean fillTransactionIndex)
            throws IOException {
        var channel = segment.log().acquire();
        try {
            int position = from <= segment.baseOffset() ? 0 : segment.positionBefore(from);
            var scan = new BatchScan(channel, position, segment.sizeBytes(), HEADERS_BYTES);
            while (scan.nextHeader() && scan.baseOffset() < endOffset) {
                if (!scan.concernsProducers()) {
                    continue;
                }
                scan.load();
                if (scan.batch().lastOffset() < from) {
                    continue;
                }
                var completed = producers.update(scan.batch());
                if (fillTransactionIndex
                        && completed.isPresent()
                        && completed.get().aborted()) {
                    segment.transactionIndex().append(completed.get().toIndexEntry());
                }
            }
        } catch (CorruptRecordsException e) {
            throw new IOException("Segment " + segment + " has a damaged transaction marker: " + e.getMessage(), e);
        } finally {
            segment.log().release();
        }
    }
}
