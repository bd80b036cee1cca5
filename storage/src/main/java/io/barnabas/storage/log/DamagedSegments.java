package io.barnabas.storage.log;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.barnabas.protocol.damage.DamageCause;
import io.barnabas.storage.damage.DamagedRange;
import io.barnabas.storage.epoch.EpochStart;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.producer.ProducerLedger;
import io.barnabas.storage.recovery.ProducerRebuild;
import io.barnabas.storage.segment.Segment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Marks segments of a log as damaged, and puts repaired ones in their place. Only the log's owner uses this class, while
 * nothing is staged.
 */
public final class DamagedSegments {
    private static final Logger LOG = LoggerFactory.getLogger(DamagedSegments.class);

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
            log.takeDamage(log.damage.with(found));
            log.publish();
            log.segmentList.markStale();
        }
        return news;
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
            throw log.context.directory().failUnlessOutOfDescriptors("Cannot read the producers of " + owner, e);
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
            throw log.context.directory().failUnlessFull("Cannot read the producers of " + owner, e);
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
            ProducerRebuild.findEarlierBatches(log.producers, log.producerSource(log.chain.nextOffset()));
            return isSwapped;
        } finally {
            log.chain.keepRemoved(null);
        }
    }

    /** Where the first segments end that are missing; the start of the first one if it is not. */
    public long endOfMissingStart() {
        long end = log.chain.firstOffset();
        for (var range : log.damage.ranges()) {
            if (range.cause() == DamageCause.MISSING_FILE
                    && range.fromOffset() <= Math.max(end, log.localStartOffset)) {
                end = Math.max(end, range.endOffset());
            }
        }
        return end;
    }

    /** Lets this disk's part of the log begin behind these segments. */
    public void dropMissingStart(long nowMs) throws StorageException {
        long end = endOfMissingStart();
        LOG.warn("The segments of {} before offset {} are missing, so its log there begins at that offset", owner, end);
        owner.advanceHighWatermark(end);
        owner.deleteSegmentsUpTo(end, nowMs);
    }
}
