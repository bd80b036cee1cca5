package io.barnabas.storage.store;

import java.nio.ByteBuffer;
import java.util.Optional;

import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.log.DamagedSegments;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.repair.BatchWalks;
import io.barnabas.storage.repair.RangePiece;
import io.barnabas.storage.repair.SegmentRewrite;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fills the holes of one log with the batches of the journal, before the start deletes that. */
final class JournalRepair implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(JournalRepair.class);

    private final PartitionLog log;
    private final DamagedSegments damaged;
    private final long nowMs;

    /** Null between segments, and after a failure until the next segment. */
    private SegmentRewrite rewrite;

    private long segmentOffset = -1;
    private long nextOffset;

    JournalRepair(PartitionLog log, long nowMs) {
        this.log = log;
        this.damaged = new DamagedSegments(log);
        this.nowMs = nowMs;
    }

    /** Batches come in the order of their offsets. */
    void offer(ByteBuffer bytes) throws StorageException {
        var batch = new RecordBatch().wrap(bytes, 0);
        var hole = log.view().damage().firstBetween(batch.baseOffset(), batch.nextOffset());
        // The journal still has the values whose tombstones compaction has removed.
        if (hole.isEmpty() || batch.baseOffset() < Math.max(nextOffset, log.compactionReach())) {
            return;
        }
        if (hole.get().segmentOffset() != segmentOffset) {
            finishSegment();
            segmentOffset = hole.get().segmentOffset();
            attempt(() -> {
                damaged.rollIfDamaged(nowMs);
                log.flushUnlessFull(nowMs);
                rewrite = new SegmentRewrite(new BatchWalks(log, false), segmentOffset);
            });
        }
        if (rewrite != null
                && hole.get().fromOffset() <= batch.baseOffset()
                && batch.nextOffset() <= hole.get().endOffset()) {
            leaveBelow(batch.baseOffset());
            attempt(() -> rewrite.add(new RangePiece(batch.baseOffset(), batch.nextOffset(), bytes, Long.MAX_VALUE)));
            nextOffset = batch.nextOffset();
        }
    }

    private void leaveBelow(long offset) {
        for (var hole : rewrite.holes()) {
            if (hole.overlaps(nextOffset, offset)) {
                rewrite.leave(hole.part(Math.max(hole.fromOffset(), nextOffset), Math.min(hole.endOffset(), offset)));
            }
        }
    }

    /** Must be called after the last batch. */
    void finishSegment() throws StorageException {
        if (rewrite == null) {
            return;
        }
        leaveBelow(Long.MAX_VALUE);
        attempt(() -> {
            var producers = rewrite.needsProducers() ? damaged.producersBefore(segmentOffset, nowMs) : null;
            if (rewrite.finish(Optional.ofNullable(producers), nowMs) && rewrite.install(nowMs)) {
                LOG.warn("The journal has replaced damaged records in segment {} of {}", segmentOffset, log);
                damaged.resumeProducers(nowMs);
                log.listSegments();
            }
        });
        close();
    }

    private interface RepairStep {
        void run() throws StorageException;
    }

    /** After a failure, the hole stays for the other sources. */
    private void attempt(RepairStep step) throws StorageException {
        try {
            step.run();
        } catch (StorageException | CorruptRecordsException e) {
            log.directory().ensureOnline();
            LOG.warn("The journal cannot repair segment {} of {}: {}", segmentOffset, log, e.getMessage());
            close();
        }
    }

    @Override
    public void close() {
        if (rewrite != null) {
            rewrite.close();
            rewrite = null;
        }
    }
}
