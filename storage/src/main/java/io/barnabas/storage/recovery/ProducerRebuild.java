package io.barnabas.storage.recovery;

import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;

import io.barnabas.storage.damage.LogDamage;
import io.barnabas.storage.producer.ProducerLedger;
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

    private ProducerRebuild() {}

    /**
     * The log whose producers are read.
     *
     * @param segments oldest first
     * @param cleanedOffset compaction may have removed markers below it
     */
    public record Source(
            List<Segment> segments, long logStartOffset, long endOffset, long cleanedOffset, LogDamage damage) {
        private ProducerReplay replay(ProducerLedger producers, long fromOffset) {
            return new ProducerReplay(producers, segments, damage, fromOffset, endOffset);
        }
    }

    /**
     * If damage hides a batch, the ledger is {@linkplain ProducerLedger#stopAt stopped}. A call after the repair then also
     * adds the aborts that the transaction indexes have missed meanwhile.
     *
     * @param rebuilt base offsets of the segments whose transaction indexes are empty and must be filled again
     */
    public static void rebuild(ProducerLedger producers, Source log, SortedSet<Long> rebuilt, long nowMs)
            throws IOException {
        long snapshotUpTo = rebuilt.isEmpty()
                ? log.endOffset
                : Math.min(log.endOffset, Math.max(rebuilt.first(), log.logStartOffset));
        producers.cutSnapshotsAbove(log.endOffset);
        producers.dropCompactedSnapshots(log.cleanedOffset, snapshotUpTo);
        long from = Math.max(producers.reload(log.logStartOffset, snapshotUpTo, nowMs), log.logStartOffset);
        var replay = log.replay(producers, from);
        for (int i = 0; i < log.segments.size(); i++) {
            var segment = log.segments.get(i);
            if (!replay.needs(i)) {
                continue;
            }
            if (segment.baseOffset() > from
                    && segment.sizeBytes() > 0
                    && i >= log.segments.size() - SEGMENTS_WITH_SNAPSHOT) {
                producers.takeSnapshot(segment.baseOffset(), false);
            }
            var aborts = segment.transactionIndex();
            int known = aborts.content().entries();
            boolean isWhole = replay.add(i, !log.damage.lacksAborts(segment.baseOffset()));
            if (aborts.content().entries() > known && !rebuilt.contains(segment.baseOffset())) {
                // The segment may count as flushed, and the next start may begin behind it.
                aborts.force();
            }
            if (!isWhole) {
                producers.stopAt(replay.startOf(i));
                return;
            }
        }
        new EarlierBatchSearch(producers.earlierBatches(), log.segments, from).run();
        producers.addBatchesOfStore();
    }

    /** Looks again for the batches that producers may retry, because a hole may have hidden them. */
    public static void findEarlierBatches(ProducerLedger producers, Source log) {
        new EarlierBatchSearch(producers.earlierBatches(), log.segments, log.endOffset).run();
    }

    /**
     * Fills the transaction indexes of segments that were complete on the disk, apart from an index. This does not
     * change the ledger: compaction may have removed markers from these segments, and transactions that were open in an
     * old snapshot would then never end.
     *
     * @param emptied base offsets of these segments
     * @return those that damage has left unfilled
     */
    static SortedSet<Long> fillIndexes(ProducerLedger producers, Source log, SortedSet<Long> emptied, long nowMs)
            throws IOException {
        var unfilled = new TreeSet<Long>();
        ProducerReplay replay = null;
        for (int i = 0, next = 0; i < log.segments.size() && !emptied.isEmpty(); i++) {
            long base = log.segments.get(i).baseOffset();
            if (!emptied.contains(base)) {
                continue;
            }
            if (replay == null || next < i) {
                var earlier = producers.earlier(log.logStartOffset, Math.max(base, log.logStartOffset), nowMs);
                replay = log.replay(earlier, earlier.endOffset());
                next = 0;
            }
            while (next <= i && replay.add(next, next == i)) {
                next++;
            }
            if (next <= i) {
                unfilled.add(base);
            }
        }
        return unfilled;
    }

    /**
     * Fills the empty transaction index of a segment. Any thread.
     *
     * @param earlier the producers at an offset up to the start of that segment
     * @param segments those of the log, up to that one
     * @return the base offset of a segment whose damage prevents it
     */
    public static OptionalLong fillLastIndex(ProducerLedger earlier, List<Segment> segments, long endOffset)
            throws IOException {
        var replay = new ProducerReplay(earlier, segments, LogDamage.NONE, earlier.endOffset(), endOffset);
        for (int i = 0; i < segments.size(); i++) {
            if (!replay.add(i, i + 1 == segments.size())) {
                return OptionalLong.of(segments.get(i).baseOffset());
            }
        }
        return OptionalLong.empty();
    }

    /**
     * Makes the snapshot at the base offset of a segment durable, and first writes it if a crash has lost or damaged it.
     * This does not change the ledger.
     *
     * @return false if damage prevents it
     */
    public static boolean ensureSnapshot(ProducerLedger producers, Source log, long offset, long nowMs)
            throws IOException {
        if (offset < log.logStartOffset
                || (producers.isComplete() && producers.producerCount() == 0 && !producers.hasSnapshotBelow(offset))) {
            return true;
        }
        var earlier = producers.earlier(log.logStartOffset, offset, nowMs);
        if (earlier.endOffset() < offset) {
            var replay = log.replay(earlier, earlier.endOffset());
            for (int i = 0; i < log.segments.size() && log.segments.get(i).baseOffset() < offset; i++) {
                if (!replay.add(i, false)) {
                    return false;
                }
            }
            earlier.takeSnapshot(offset, false);
        }
        producers.forceSnapshot(offset);
        return true;
    }
}
