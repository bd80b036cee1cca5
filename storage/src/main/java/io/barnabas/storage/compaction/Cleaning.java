package io.barnabas.storage.compaction;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.log.CleanedSegmentWriter;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.producer.LastRecord;
import io.barnabas.storage.segment.Segment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one compaction of one log. It reads and writes files on its own thread; only the swap of each group of segments
 * runs on the owner of the log. It can stop at any point, even by a crash: the log is then unchanged, or compacted in
 * part.
 */
final class Cleaning {
    private static final Logger LOG = LoggerFactory.getLogger(Cleaning.class);

    private final CompactionPlan plan;
    private final CleaningContext context;
    private final RemovalLimit limit;
    private final PartitionLog log;
    private final CleanedTransactions transactions = new CleanedTransactions();
    private final Set<Segment> replaced = new HashSet<>();
    private final ByteBuffer out;
    private OffsetMap latest;
    private ReplacedOffsets replacedOffsets;
    private Map<Long, LastRecord> producers;
    private BatchFilter filter;
    /** The first segment that was left out for lack of space; null if none was. */
    private Segment leftOut;

    private long bytesRead;
    private long bytesWritten;

    /**
     * What a compaction did.
     *
     * @param endOffset the log is now compacted below this offset
     * @param mapUtilization how full the key map was, 0 to 1
     */
    record Report(
            long endOffset,
            long bytesRead,
            long bytesWritten,
            long recordsRead,
            long recordsKept,
            long keyless,
            double mapUtilization) {}

    /** @param limit must have been read after the plan was made, so that a later truncation ends the compaction */
    Cleaning(CompactionPlan plan, CleaningContext context, RemovalLimit limit) {
        this.limit = limit;
        this.plan = plan;
        this.context = context;
        this.log = plan.log();
        this.out = ByteBuffer.allocate(context.settings().bufferBytes());
    }

    /**
     * @throws StorageException if the log directory failed, or if there is no space. Without space, the directory stays
     *     online, and the log is unchanged or compacted in part
     * @throws CorruptRecordsException if the log holds a damaged batch, which stays as it is
     */
    Report run() throws StorageException, CleaningStoppedException {
        try {
            return clean();
        } catch (StorageException e) {
            throw e;
        } catch (IOException e) {
            if (hasChanged()) {
                throw changed();
            }
            if (log.isDamage(e)) {
                throw new CorruptRecordsException("A file is missing or too short: " + e, e);
            }
            throw log.directory().failUnlessOutOfDescriptors("Cannot compact " + log.partition(), e);
        }
    }

    /**
     * Whether retention, a truncation, a deletion or a move has removed segments since the compaction began. An error
     * is then not a disk failure.
     */
    private boolean hasChanged() {
        return log.isGone()
                || log.isMoving()
                || log.truncations() != plan.truncations()
                || !hasAll(source(Long.MAX_VALUE).stream()
                        .filter(segment -> !replaced.contains(segment))
                        .toList());
    }

    private boolean hasAll(List<Segment> segments) {
        return log.view().segments().containsAll(segments);
    }

    private List<Segment> source(long endOffset) {
        return CompactionPlan.between(plan.view().segments(), -1, Math.min(endOffset, plan.firstUncleanableOffset()));
    }

    private Report clean() throws IOException, CleaningStoppedException {
        replacedOffsets = context.settings().newReplacedOffsets(plan.firstDirtyOffset());
        try {
            latest = new DirtyKeys(plan, context, replacedOffsets).read();
        } catch (IOException e) {
            throw readFailed(plan.firstDirtyOffset(), e);
        }
        long endOffset = latest.latestOffset() + 1;
        producers = context.onOwner(log, log::lastRecords);
        filter = newFilter(transactions, limit);
        makeDurable();
        for (var group : SegmentGroups.of(source(endOffset), plan)) {
            clean(group);
        }
        if (leftOut != null) {
            if (bytesWritten < bytesRead) {
                throw new CleaningStoppedException("It begins again, with the space that it has freed");
            }
            throw new StorageException(
                    "What must stay of the segment at offset " + leftOut.baseOffset()
                            + " does not fit on the disk of log directory " + log.directory(),
                    null);
        }
        context.onOwner(log, () -> {
            log.cleanedUpTo(endOffset, filter.remains(endOffset), plan.truncations());
            return null;
        });
        context.store().checkpointCleaned(log.directory());
        return new Report(
                endOffset,
                bytesRead,
                bytesWritten,
                filter.recordsRead(),
                filter.recordsKept(),
                filter.keyless(),
                latest.utilization());
    }

    private BatchFilter newFilter(CleanedTransactions known, RemovalLimit removal) {
        return new BatchFilter(
                latest,
                replacedOffsets,
                known,
                producers,
                removal,
                log.view().highWatermark(),
                plan.config().deleteRetentionMs(),
                context.nowMs(),
                Math.min(context.nowMs(), context.clock().expiryLimitMs()),
                context.settings().heldBatchBytes());
    }

    /**
     * Makes the new records durable before older ones with the same keys are removed. Otherwise a power loss could take
     * both. The newest batch of each producer must be durable for the same reason.
     *
     * <p>Compaction also leaves gaps between offsets. If recovery had to read through such a segment, it could take the
     * gaps for lost batches. Segments are therefore replaced only if the recovery point checkpoint on the disk covers
     * them.
     */
    private void makeDurable() throws StorageException {
        log.flushUnlessFull(context.nowMs());
        if (log.writtenRecoveryPoint() < plan.firstUncleanableOffset()) {
            context.store().checkpointUnlessFull(log.directory());
        }
    }

    private void clean(List<Segment> group) throws IOException, CleaningStoppedException {
        context.goOn();
        if (log.isGone()) {
            throw changed();
        }
        long sourceBytes = group.stream().mapToLong(Segment::sizeBytes).sum();
        var reserve = log.directory().reserve();
        if (leftOut == null && !reserve.refusesClients() && sourceBytes <= reserve.roomToCopy()) {
            replace(group);
            return;
        }
        log.deleteRetiredFiles();
        var trial = trial(group, reserve.roomToCompact());
        if (!trial.changes) {
            pass(group);
        } else if (trial.leftBytes >= 0) {
            replace(group);
            log.deleteRetiredFiles();
        } else if (group.size() > 1) {
            for (var segment : group) {
                clean(List.of(segment));
            }
        } else {
            leaveOut(group.get(0));
        }
    }

    /** What a compaction of some segments would do. */
    private static final class Trial {
        boolean changes;
        /** Negative if what stays does not fit. */
        long leftBytes;
    }

    /** Counts before anything is written, because a hopeless attempt would take the free space from all other topics. */
    private Trial trial(List<Segment> group, long roomBytes) throws IOException, CleaningStoppedException {
        var known = transactions.copy();
        var trialFilter = newFilter(known, leftOut == null ? limit : RemovalLimit.UNKNOWN);
        var trial = new Trial();
        trial.leftBytes = roomBytes;
        scan(group, known, batch -> {
            var kept = trialFilter.filter(batch);
            trial.changes |= kept == null || !kept.isSameAs(batch);
            trial.leftBytes -= kept == null ? 0 : kept.sizeBytes();
            return !trial.changes || trial.leftBytes >= 0;
        });
        return trial;
    }

    /** Only takes note of segments that stay as they are. */
    private void pass(List<Segment> group) throws IOException, CleaningStoppedException {
        transactions.keepIn(null);
        scan(group, transactions, batch -> {
            var unused = filter.filter(batch);
            return true;
        });
    }

    /** The segment may have records that later tombstones and markers belong to, so these must all stay. */
    private void leaveOut(Segment segment) throws IOException, CleaningStoppedException {
        if (leftOut == null) {
            leftOut = segment;
            filter = newFilter(transactions, RemovalLimit.UNKNOWN);
        }
        pass(List.of(segment));
    }

    private void replace(List<Segment> group) throws IOException, CleaningStoppedException {
        var cleaned = log.createCleanedSegment(group.get(0).baseOffset());
        try {
            write(group, cleaned);
        } catch (IOException e) {
            giveUp(cleaned);
            throw writeFailed(e);
        } catch (CleaningStoppedException | RuntimeException e) {
            giveUp(cleaned);
            throw e;
        }
        if (!context.onOwner(log, () -> swap(group, cleaned))) {
            cleaned.deleteFiles();
            throw changed();
        }
        replaced.addAll(group);
        log.forceDirectory();
    }

    private IOException readFailed(long offset, IOException failure) {
        return isExplained(failure) ? failure : log.readFailed(offset, failure);
    }

    private IOException writeFailed(IOException failure) {
        return isExplained(failure)
                ? failure
                : log.directory().failUnlessFull("Cannot write compacted segments of " + log.partition(), failure);
    }

    private boolean isExplained(IOException failure) {
        return failure instanceof StorageException || hasChanged() || log.isDamage(failure);
    }

    private boolean swap(List<Segment> group, Segment cleaned) throws StorageException {
        if (log.truncations() == plan.truncations()) {
            log.compactsUpTo(latest.latestOffset() + 1);
        }
        return log.replaceSegments(group, cleaned, plan.truncations(), context.nowMs());
    }

    /**
     * Deletes the files of the unfinished segment. This is safe even if the directory belongs to another log by now,
     * because nobody else compacts this partition meanwhile.
     */
    private void giveUp(Segment cleaned) {
        try {
            cleaned.deleteFiles();
        } catch (IOException e) {
            LOG.debug("Cannot delete the files of an unfinished compaction of {}; the next start deletes them", log, e);
        }
    }

    private CleaningStoppedException changed() {
        return new CleaningStoppedException(log.partition() + " changed during its compaction");
    }

    private void write(List<Segment> group, Segment cleaned) throws IOException, CleaningStoppedException {
        var writer =
                new CleanedSegmentWriter(cleaned, log.directory(), plan.config().indexIntervalBytes(), out);
        transactions.keepIn(cleaned.transactionIndex());
        scan(group, transactions, batch -> {
            bytesRead += batch.sizeBytes();
            var kept = filter.filter(batch);
            if (kept != null) {
                context.throttle(kept.sizeBytes());
                bytesWritten += kept.sizeBytes();
                writer.append(kept, batch.baseOffset(), batch.lastOffset());
            }
            return true;
        });
        long lastBase = group.get(group.size() - 1).baseOffset();
        writer.finish(plan.view().extentAt(lastBase).endOffset(), newestOffsetMs(group));
    }

    /** If the new segment seemed older, retention would pass consumers that are within it. */
    private long newestOffsetMs(List<Segment> group) throws IOException {
        long newestMs = 0;
        for (var segment : group) {
            newestMs = Math.max(newestMs, plan.view().newestOffsetMs(segment));
        }
        // A replaced record from the future must not hold retention back.
        return Math.min(newestMs, context.nowMs());
    }

    private void scan(List<Segment> group, CleanedTransactions known, CheckedBatches.Reader reader)
            throws IOException, CleaningStoppedException {
        CheckedBatches.Reader writing = batch -> {
            try {
                return reader.take(batch);
            } catch (IOException e) {
                throw writeFailed(e);
            }
        };
        for (int i = 0; i < group.size(); i++) {
            var segment = group.get(i);
            try {
                long end = i + 1 < group.size() ? group.get(i + 1).baseOffset() : segment.readNextOffset();
                known.expect(DirtyKeys.aborted(plan, segment.baseOffset(), end));
                if (!CheckedBatches.read(plan.view(), segment, 0, context, writing)) {
                    return;
                }
            } catch (IOException e) {
                throw readFailed(segment.baseOffset(), e);
            }
        }
    }
}
