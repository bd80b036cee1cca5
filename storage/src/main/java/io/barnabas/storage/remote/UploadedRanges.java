package io.barnabas.storage.remote;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Predicate;

import io.barnabas.protocol.heap.HeapShare;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.record.RecordBatches;
import io.barnabas.storage.damage.DamagedRange;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.repair.RangePiece;
import io.barnabas.storage.repair.RangeReader;

/** Reads uploaded batches for the repair of a local log. Its methods block. For one thread at a time. */
public final class UploadedRanges {
    private static final int ATTEMPTS = 3;

    private final UploadedLog uploaded;
    private final PartitionLog log;
    /** Null until a compacted log needs it. */
    private DeletedRecords deleted;

    public UploadedRanges(UploadedLog uploaded, PartitionLog log) {
        this.uploaded = uploaded;
        this.log = log;
    }

    /** Like {@link RangeReader#read}, for ascending offsets that the pointer has. */
    public RangePiece read(long fromOffset, long endOffset) throws IOException {
        var part = partAt(fromOffset);
        if (part.fromOffset() > fromOffset) {
            return part;
        }
        if (log.mayHaveGaps()) {
            if (deleted == null || deleted.endOffset() < Math.min(endOffset, part.endOffset())) {
                deleted = findDeleted(fromOffset, endOffset);
            }
            part = deleted.removeFrom(part);
        }
        var out = new ByteArrayOutputStream();
        for (var batch : new RecordBatches(part.batches())) {
            if (batch.nextOffset() > fromOffset && batch.baseOffset() < endOffset) {
                RangeReader.write(batch.bytes(), out);
            }
        }
        return part.fromOffset() > fromOffset
                ? part
                : new RangePiece(
                        fromOffset,
                        Math.min(endOffset, part.endOffset()),
                        ByteBuffer.wrap(out.toByteArray()),
                        Long.MAX_VALUE);
    }

    /** Searches for all later holes at once. */
    private DeletedRecords findDeleted(long fromOffset, long endOffset) throws IOException {
        long damagedEnd = log.view().damage().ranges().stream()
                .mapToLong(DamagedRange::endOffset)
                .reduce(endOffset, Math::max);
        long reach = log.compactionReach();
        var config = log.config();
        long nowMs = log.directory().clock().nowMs();
        // A replica that has copied its log does not know how far that was compacted.
        Predicate<RecordBatch> mayBeCompacted = batch -> batch.baseOffset() < reach
                || (config.compact() && Math.max(0, nowMs - batch.maxTimestamp()) >= config.minCompactionLagMs());
        long tieredEnd = uploaded.pointer().endOffset();
        var found = new DeletedRecords(this::partAt, mayBeCompacted, fromOffset, Math.min(damagedEnd, tieredEnd));
        found.search(config.compact() ? tieredEnd : Math.min(reach, tieredEnd), HeapShare.BACKUP.bytes());
        return found;
    }

    /** A long search would never end if each failed call counted. */
    private RangePiece partAt(long offset) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return download(uploaded.partAt(offset));
            } catch (IOException e) {
                if (attempt == ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private RangePiece download(UploadedPart part) throws IOException {
        var batches = uploaded.intactPart(part);
        if (batches.isEmpty()) {
            // A store that is not mounted also lacks the part, but that is no answer.
            if (uploaded.intactIndex(part.upload()).isEmpty()) {
                throw new IOException("it lacks the upload " + part.upload());
            }
            return RangePiece.noneBefore(part.endOffset());
        }
        var piece = new RangePiece(part.firstOffset(), part.endOffset(), batches.get(), Long.MAX_VALUE);
        return log.mayHaveGaps()
                ? RangeReader.withoutAborted(
                        piece, uploaded.index(part.upload()).aborted())
                : piece;
    }
}
