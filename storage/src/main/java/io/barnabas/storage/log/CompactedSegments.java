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
        var directory = log.context.directory();
        long deleteMs = nowMs + log.config.fileDeleteDelayMs();
        try {
            cleaned.rename(SegmentNames.CLEANED, SegmentNames.SWAP);
            log.unlisted.forget(
                    cleaned.baseOffset() + 1, old.get(old.size() - 1).baseOffset() + 1);
            log.chain.replace(old, cleaned);
            log.damage = damage;
            log.publish();
            var retired = new ArrayList<Path>();
            for (var segment : old) {
                if (segment.baseOffset() != cleaned.baseOffset()) {
                    log.producers.retireSnapshot(segment.baseOffset()).ifPresent(retired::add);
                }
            }
            log.chain.retire(old, deleteMs);
            log.context.deletes().add(directory, retired, deleteMs);
            cleaned.rename(SegmentNames.SWAP, "");
            return true;
        } catch (IOException e) {
            throw log.failed("swap compacted segments of", e);
        } finally {
            log.segmentList.endChange();
        }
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
