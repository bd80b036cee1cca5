package io.barnabas.storage.log;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.barnabas.storage.damage.LogDamage;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.recovery.ProducerRebuild;
import io.barnabas.storage.segment.Segment;
import io.barnabas.storage.segment.SegmentNames;

/** Puts compacted segments into a log. Only the log's owner uses this class. */
final class CompactedSegments {
    private final LogState log;

    CompactedSegments(LogState log) {
        this.log = log;
    }

    /** See {@link PartitionLog#replaceSegments}. */
    boolean replace(List<Segment> old, Segment cleaned, int truncationsBefore, long nowMs) throws StorageException {
        if (log.gone || log.follower != null || log.truncations != truncationsBefore || !log.chain.hasRolled(old)) {
            return false;
        }
        if (!log.damage.isEmpty() || !log.producers.isComplete()) {
            // The compaction may have taken missing records for a gap.
            return false;
        }
        log.context.directory().ensureOnline();
        return secureProducersAfter(old, nowMs) && swap(old, cleaned, log.damage, nowMs);
    }

    /**
     * Returns false, with nothing replaced, if there is no file descriptor.
     *
     * @param damage that of the log afterwards
     */
    boolean swap(List<Segment> old, Segment cleaned, LogDamage damage, long nowMs) throws StorageException {
        if (!log.segmentList.beginSwap(cleaned, old.get(old.size() - 1).baseOffset() + 1)) {
            return false;
        }
        long deleteMs = nowMs + log.config.fileDeleteDelayMs();
        try {
            cleaned.renameBatches(SegmentNames.CLEANED, SegmentNames.SWAP);
            cleaned.renameIndexes(SegmentNames.CLEANED, SegmentNames.SWAP);
            log.unlisted.forget(
                    cleaned.baseOffset() + 1, old.get(old.size() - 1).baseOffset() + 1);
            // From here on, a start completes the swap.
            forceNames();
            log.chain.replace(old, cleaned);
            log.damage = damage;
            log.publish();
            retire(old, deleteMs);
            install(cleaned);
            return true;
        } catch (IOException e) {
            throw log.failed("swap compacted segments of", e);
        } finally {
            log.segmentList.endChange();
        }
    }

    /** A start keeps the old segments behind the last batch of the replacement, so none may lose its indexes first. */
    private void retire(List<Segment> old, long deleteMs) throws IOException {
        log.chain.moveAside(old);
        var retired = new ArrayList<Path>();
        for (var segment : old) {
            segment.retireBatches(retired);
        }
        old.get(0).retireIndexes(retired);
        forceNames();
        for (var segment : old.subList(1, old.size())) {
            segment.retireIndexes(retired);
            log.producers.retireSnapshot(segment.baseOffset()).ifPresent(retired::add);
        }
        log.context.deletes().add(log.context.directory(), retired, deleteMs);
    }

    private void install(Segment cleaned) throws IOException {
        cleaned.renameBatches(SegmentNames.SWAP, "");
        if (!cleaned.transactionIndex().isEmpty()) {
            // Beside a .log.swap, a start deletes each index with a plain name. Only this one would not be missed.
            forceNames();
        }
        cleaned.renameIndexes(SegmentNames.SWAP, "");
    }

    private void forceNames() throws IOException {
        log.context.disk().forceDirectory(log.context.path());
    }

    /**
     * A recovery that began with an older snapshot would miss the markers that compaction removes, and their
     * transactions would stay open forever. A full disk does not stop the compaction, which may be what frees it.
     */
    private boolean secureProducersAfter(List<Segment> old, long nowMs) throws StorageException {
        var segments = log.chain.all();
        long end = segments.get(segments.indexOf(old.get(old.size() - 1)) + 1).baseOffset();
        try {
            return ProducerRebuild.ensureSnapshot(
                    log.producers, log.producerSource(log.chain.nextOffset()), end, nowMs);
        } catch (IOException e) {
            if (!log.context.directory().isFullOrOutOfDescriptors(e)) {
                throw log.failed("write the producer snapshot of", e);
            }
            return true;
        }
    }

    void cleanedUpTo(long offset, CompactionLeftovers remains, int truncationsBefore) {
        if (log.truncations == truncationsBefore && log.follower == null && log.damage.isEmpty()) {
            log.cleanedOffset = offset;
            log.remains = remains;
        }
    }
}
