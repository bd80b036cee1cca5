package io.barnabas.storage.compaction;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.segment.BatchScan;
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
    private static final int MAX_TIMESTAMP_AT = 35;

    private final CompactionPlan plan;
    private final CleaningContext context;
    private final RemovalLimit limit;
    private final PartitionLog log;
    private final CleanedTransactions transactions = new CleanedTransactions();
    private final ByteBuffer out;
    private BatchFilter filter;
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
                || !hasAll(source(Long.MAX_VALUE));
    }

    private boolean hasAll(List<Segment> segments) {
        return log.view().segments().containsAll(segments);
    }

    private List<Segment> source(long endOffset) {
        return CompactionPlan.between(plan.view().segments(), -1, Math.min(endOffset, plan.firstUncleanableOffset()));
    }

    private Report clean() throws IOException, CleaningStoppedException {
        var latest = new DirtyKeys(plan, context).read();
        long endOffset = Math.max(latest.latestOffset() + 1, plan.firstDirtyOffset());
        var producers = context.onOwner(log, log::lastRecords);
        filter = new BatchFilter(
                latest,
                transactions,
                producers,
                limit,
                log.view().highWatermark(),
                plan.config().deleteRetentionMs(),
                context.nowMs(),
                BatchFilter.MAX_HEAP_BYTES);
        makeDurable();
        var groups = SegmentGroups.of(
                source(endOffset),
                plan.config().segmentBytes(),
                plan.config().segmentIndexBytes(),
                plan.firstUncleanableOffset());
        for (var group : groups) {
            clean(group);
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
        ensureRoom(group);
        var cleaned = log.createCleanedSegment(group.get(0).baseOffset());
        try {
            write(group, cleaned);
        } catch (IOException e) {
            giveUp(cleaned);
            throw e instanceof StorageException || hasChanged()
                    ? e
                    : log.directory().failUnlessFull("Cannot write compacted segments of " + log.partition(), e);
        } catch (CleaningStoppedException | RuntimeException e) {
            giveUp(cleaned);
            throw e;
        }
        if (!context.onOwner(log, () -> log.replaceSegments(group, cleaned, plan.truncations(), context.nowMs()))) {
            cleaned.deleteFiles();
            throw changed();
        }
        log.forceDirectory();
    }

    private void ensureRoom(List<Segment> group) throws StorageException {
        long sourceBytes = group.stream().mapToLong(Segment::sizeBytes).sum();
        long neededBytes = Math.min(sourceBytes, plan.config().segmentBytes());
        if (!log.directory().reserve().hasRoomFor(neededBytes)) {
            throw new StorageException(
                    "It needs up to " + neededBytes + " bytes, more than log directory " + log.directory()
                            + " can spare",
                    null);
        }
    }

    /**
     * Deletes the files of the unfinished segment. This is safe even if the directory belongs to another log by now,
     * because nobody else compacts this partition meanwhile.
     */
    private void giveUp(Segment cleaned) {
        out.clear();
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
        transactions.keepIn(cleaned.transactionIndex());
        for (int i = 0; i < group.size(); i++) {
            var segment = group.get(i);
            long end = i + 1 < group.size() ? group.get(i + 1).baseOffset() : segment.readNextOffset();
            transactions.expect(DirtyKeys.aborted(plan, segment.baseOffset(), end));
            copy(segment, cleaned);
        }
        writeOut(cleaned);
        if (cleaned.sizeBytes() == 0) {
            cleaned.createFiles();
        }
        cleaned.seal();
        cleaned.force(true);
    }

    private void copy(Segment segment, Segment cleaned) throws IOException, CleaningStoppedException {
        if (segment.sizeBytes() == 0) {
            return;
        }
        var channel = segment.log().acquire();
        try {
            var scan = new BatchScan(
                    channel, 0, segment.sizeBytes(), context.settings().bufferBytes());
            while (scan.next()) {
                context.goOn();
                if (log.directory().reserve().refusesAll()) {
                    throw new StorageException(
                            "The disk of log directory " + log.directory() + " became full during the compaction",
                            null);
                }
                var batch = scan.batch();
                context.throttle(batch.sizeBytes());
                bytesRead += batch.sizeBytes();
                if (!batch.crcIsValid()) {
                    throw new CorruptRecordsException("The batch at offset " + batch.baseOffset() + " (" + segment
                            + ", position " + scan.position() + ") does not match its checksum");
                }
                var kept = filter.filter(batch);
                if (kept != null) {
                    append(kept, batch.lastOffset(), cleaned);
                }
            }
            if (scan.position() != segment.sizeBytes()) {
                throw new CorruptRecordsException(
                        "No complete batch at position " + scan.position() + " of " + segment);
            }
        } finally {
            segment.log().release();
        }
    }

    private void append(ByteBuffer kept, long lastOffset, Segment cleaned)
            throws IOException, CleaningStoppedException {
        int sizeBytes = kept.remaining();
        context.throttle(sizeBytes);
        bytesWritten += sizeBytes;
        int position = Math.addExact(cleaned.sizeBytes(), out.position());
        long maxTimestampMs = kept.getLong(kept.position() + MAX_TIMESTAMP_AT);
        cleaned.note(
                position, sizeBytes, lastOffset, maxTimestampMs, plan.config().indexIntervalBytes());
        if (sizeBytes > out.remaining()) {
            writeOut(cleaned);
        }
        if (sizeBytes > out.capacity()) {
            cleaned.write(new ByteBuffer[] {kept}, 1, sizeBytes);
        } else {
            out.put(kept);
        }
    }

    private void writeOut(Segment cleaned) throws IOException {
        if (out.position() > 0) {
            out.flip();
            cleaned.write(new ByteBuffer[] {out}, 1, out.remaining());
            out.clear();
        }
    }
}
