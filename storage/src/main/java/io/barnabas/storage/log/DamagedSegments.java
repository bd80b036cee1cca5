package io.barnabas.storage.log;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.storage.damage.DamagedRange;
import io.barnabas.storage.damage.SegmentList;
import io.barnabas.storage.damage.WholeSegment;
import io.barnabas.storage.epoch.EpochStart;
import io.barnabas.storage.file.ForceFailedException;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.producer.ProducerLedger;
import io.barnabas.storage.recovery.ProducerRebuild;
import io.barnabas.storage.segment.Segment;

/**
 * Marks segments of a log as damaged, and puts repaired ones in their place. Only the log's owner uses this class, while
 * nothing is staged.
 */
public final class DamagedSegments {
    private final PartitionLog owner;
    private final LogState log;

    public DamagedSegments(PartitionLog log) {
        this.owner = log;
        this.log = log.state();
    }

    /**
     * Refuses reads of these ranges from now on.
     *
     * @param truncationsBefore {@link PartitionLog#truncations} when the check began
     * @return the ranges that were not known. None of a segment that has changed since, because that may explain them
     */
    public List<DamagedRange> mark(Map<Segment, List<DamagedRange>> bySegment, int truncationsBefore) {
        var found = log.gone || log.truncations != truncationsBefore
                ? List.<DamagedRange>of()
                : log.chain.all().stream()
                        .flatMap(segment -> bySegment.getOrDefault(segment, List.of()).stream())
                        .distinct()
                        .toList();
        var news = found.stream().filter(range -> !log.damage.includes(range)).toList();
        if (!found.isEmpty()) {
            var earlier = log.damage;
            log.takeDamage(log.damage.with(found));
            remember(
                    log,
                    base -> earlier.inSegment(base).isEmpty()
                                    || base == log.chain.active().baseOffset()
                            ? new WholeSegment(log.view.extentAt(base).sizeBytes(), log.compactionReach)
                            : log.beforeDamage.get(base));
            log.publish();
            log.segmentList.markStale();
        }
        return news;
    }

    /** @param stored what a start has found in the log's list; null if that is not to be trusted */
    static void recall(LogState log, SegmentList stored) {
        if (log.damage.isEmpty()) {
            return;
        }
        var known = new HashMap<Long, WholeSegment>();
        if (stored != null) {
            stored.segments().stream()
                    .filter(each -> each.sizeBytes() > 0
                            && stored.damage().inSegment(each.baseOffset()).isEmpty())
                    .forEach(each ->
                            known.put(each.baseOffset(), new WholeSegment(each.sizeBytes(), log.compactionReach)));
            known.putAll(stored.beforeDamage());
        }
        remember(log, base -> known.getOrDefault(base, new WholeSegment(0, log.compactionReach)));
        for (var whole : log.beforeDamage.values()) {
            log.compactionReach = Math.max(log.compactionReach, whole.compactionReach());
        }
    }

    private static void remember(LogState log, Function<Long, WholeSegment> byBaseOffset) {
        var all = new HashMap<Long, WholeSegment>();
        log.damage.ranges().forEach(range -> all.computeIfAbsent(range.segmentOffset(), byBaseOffset));
        log.beforeDamage = Map.copyOf(all);
    }

    /** The size that a damaged segment had when it was whole; 0 if that is not known. Any thread. */
    public long wholeBytes(long segmentOffset) {
        var whole = log.beforeDamage.get(segmentOffset);
        return whole == null ? 0 : whole.sizeBytes();
    }

    /** Tells the batches that a compaction keeps even without records. Any thread may then use the result. */
    public Predicate<RecordBatch> neededWhenEmpty() {
        if (!log.mayHaveGaps() || hidesProducers()) {
            return batch -> true;
        }
        var producers = owner.lastRecords();
        long highWatermark = log.highWatermark;
        return batch -> batch.nextOffset() >= highWatermark
                || (producers.containsKey(batch.producerId())
                        && producers.get(batch.producerId()).lastDataOffset() == batch.lastOffset());
    }

    private boolean isUnchanged(Segment segment, int truncationsBefore) {
        return !log.gone
                && log.truncations == truncationsBefore
                && log.chain.all().contains(segment);
    }

    /** Ends the active segment if it is damaged, because only a closed one can be replaced. */
    public void rollIfDamaged(long nowMs) throws StorageException {
        var active = log.chain.active();
        if (!log.gone && !log.damage.inSegment(active.baseOffset()).isEmpty()) {
            owner.skipTo(log.chain.nextOffset(), nowMs);
        }
    }

    interface Cut {
        void make() throws StorageException;
    }

    /** Makes a truncation, which may remove damage. */
    void cut(Cut truncation) throws StorageException {
        boolean wasDamaged = !log.damage.isEmpty();
        truncation.make();
        if (wasDamaged) {
            // Otherwise a start would take new records for the damaged ones.
            log.segmentList.write();
        }
    }

    /** The producers of the last snapshot at or before an offset. Any thread may then use the result. */
    public ProducerLedger producersBefore(long offset, long nowMs) throws StorageException {
        try {
            return log.producers.earlier(log.localStartOffset, Math.max(offset, log.localStartOffset), nowMs);
        } catch (IOException e) {
            throw owner.readFailed(offset, e);
        }
    }

    /** Each transaction that begins below this offset has its marker, committed or not. Any thread. */
    public long decidedEndOffset() {
        return log.decidedEndOffset;
    }

    /** Whether damage hides the state of the log's producers. Any thread. */
    public boolean hidesProducers() {
        return !log.producers.isComplete();
    }

    /** Whether the log has no known damage, and knows its producers. Any thread. */
    public boolean isWhole() {
        return log.view.damage().isEmpty() && log.producers.isComplete();
    }

    /**
     * Reads the producers again if damage has hidden them, and is now repaired or deleted.
     *
     * @return whether they have become known
     */
    public boolean resumeProducers(long nowMs) throws StorageException {
        var unknownFrom = log.producers.unknownFrom();
        if (log.gone
                || unknownFrom.isEmpty()
                || log.damage
                        .firstBetween(Math.max(unknownFrom.getAsLong(), log.localStartOffset), Long.MAX_VALUE)
                        .isPresent()) {
            return false;
        }
        try {
            log.rebuildProducers(log.chain.nextOffset(), nowMs);
        } catch (IOException e) {
            log.producers.stopAt(log.localStartOffset);
            // The producers stay unknown, so the next attempt can begin anew.
            throw e instanceof ForceFailedException
                    ? log.failed("rebuild the producers of", e)
                    : owner.readFailed(unknownFrom.getAsLong(), e);
        } finally {
            log.publish();
        }
        return log.producers.isComplete();
    }

    /** Corrects the leader epochs, which may have been read from the batches around a hole. Durable when it returns. */
    public void learnEpochs(List<EpochStart> found, int truncationsBefore) throws StorageException {
        if (!found.isEmpty() && !log.gone && log.truncations == truncationsBefore) {
            log.epochs.insert(found);
            try {
                log.epochs.flush();
            } catch (IOException e) {
                throw log.context.directory().failUnlessFull("Cannot write the leader epochs of " + owner, e);
            }
        }
    }

    /**
     * Swaps a segment like a compaction. Precondition: the repaired one is durable.
     *
     * @param left what is still damaged in it
     * @param aside a directory for the old file; null if that is deleted
     * @return false, with nothing replaced, if the log has changed
     */
    public boolean replace(
            Segment old, Segment repaired, List<DamagedRange> left, Path aside, int truncationsBefore, long nowMs)
            throws StorageException {
        if (!isUnchanged(old, truncationsBefore) || !log.chain.hasRolled(List.of(old))) {
            return false;
        }
        log.ensureUsable();
        log.chain.keepRemoved(aside == null ? null : new SegmentChain.Keep(old.baseOffset() - 1, aside));
        try {
            var damage = log.damage
                    .without(range -> range.segmentOffset() == old.baseOffset())
                    .with(left);
            boolean isSwapped = new CompactedSegments(log).swap(List.of(old), repaired, damage, nowMs);
            remember(log, log.beforeDamage::get);
            ProducerRebuild.findEarlierBatches(log.producers, log.producerSource(log.chain.nextOffset()));
            return isSwapped;
        } finally {
            log.chain.keepRemoved(null);
        }
    }

    /** Lets this disk's part of the log begin at an offset. Returns whether its start has moved. */
    public boolean dropStart(long endOffset, long nowMs) throws StorageException {
        long before = log.localStartOffset;
        // After a kill, the checkpoint of the high watermark may lie within the missing records.
        owner.advanceHighWatermark(endOffset);
        owner.deleteSegmentsUpTo(endOffset, nowMs);
        owner.advanceLogStart(endOffset);
        return log.localStartOffset > before;
    }
}
