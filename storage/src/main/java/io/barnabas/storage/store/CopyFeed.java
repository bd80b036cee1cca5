package io.barnabas.storage.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.dir.SuspectLogs;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.AppendResult;
import io.barnabas.storage.log.DamagedSegments;
import io.barnabas.storage.log.Durability;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.log.LogView;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.log.ReadIsolation;
import io.barnabas.storage.log.ReadResult;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a copy of a log up to date, batch by batch, while the log is appended to, truncated or trimmed. It learns the
 * log's state from the views that the log's owner publishes. One thread at a time, except for {@link #sourceTruncated}.
 *
 * <p>The copy always holds the beginning of the log, or the part of the log from its start offset on. A copy that was
 * found at a start is continued only if its last batch is in the log and the log was not compacted since then;
 * otherwise copying starts again. See decisions/0008.
 */
final class CopyFeed {
    private static final Logger LOG = LoggerFactory.getLogger(CopyFeed.class);
    private static final long NOT_CUT = Long.MAX_VALUE;
    private static final int SIZE_AT = 8;

    private final PartitionLog source;
    private final PartitionLog copy;
    private final AtomicLong cutOffset = new AtomicLong(NOT_CUT);
    private ByteBuffer buffer = ByteBuffer.allocate(0);
    private LogConfig config;
    private boolean trusted;

    /** @param fresh whether the copy was just begun */
    CopyFeed(PartitionLog source, PartitionLog copy, boolean fresh) {
        this.source = source;
        this.copy = copy;
        this.trusted = fresh;
    }

    /** The log is about to be truncated to an offset. Called by the log's owner. */
    void sourceTruncated(long offset) {
        cutOffset.accumulateAndGet(offset, Math::min);
    }

    /**
     * Copies the next batches.
     *
     * @return bytes copied; 0 if there was nothing more
     * @throws StorageException if a directory failed, or the copy's directory has no space
     * @throws DamagedSourceException if the log has a damaged batch
     */
    int step(int maxBytes, long nowMs) throws StorageException, DamagedSourceException {
        if (isSpoilt()) {
            copyAnew(source.view().localStartOffset(), nowMs);
            trusted = true;
        }
        followCut(nowMs);
        if (!trusted) {
            compare(nowMs);
            trusted = true;
        }
        followConfig();
        int copied = copyNext(maxBytes, nowMs);
        followStart(nowMs);
        return copied;
    }

    /** How many records the copy is behind. Thread-safe. */
    long lag() {
        return source.view().logEndOffset() - copy.view().logEndOffset();
    }

    /** Whether the copy is complete: it has the log's end and start offset, and every truncation was applied to it. */
    boolean isLevel() {
        var from = source.view();
        var to = copy.view();
        return cutOffset.get() == NOT_CUT
                && trusted
                && !isSpoilt()
                && to.logEndOffset() == from.logEndOffset()
                && to.localStartOffset() >= from.localStartOffset();
    }

    /** Nobody repairs a copy. */
    private boolean isSpoilt() {
        return copy.isPartlyTruncated() || !new DamagedSegments(copy).isWhole();
    }

    private void followCut(long nowMs) throws StorageException {
        long offset = cutOffset.getAndSet(NOT_CUT);
        if (offset < copy.view().logEndOffset()) {
            try {
                copy.truncateTo(offset, nowMs);
            } catch (StorageException e) {
                // The next step must truncate the copy, or it would keep records that the log does not have.
                sourceTruncated(offset);
                throw e;
            }
        }
    }

    /** The copy is flushed as a whole, so the topic's own settings for flushes do not apply to it. */
    private void followConfig() {
        var now = source.config();
        if (now != config) {
            config = now;
            copy.reconfigure(now.with()
                    .durability(Durability.REPLICATED)
                    .flushMessages(Long.MAX_VALUE)
                    .build());
        }
    }

    private int copyNext(int maxBytes, long nowMs) throws StorageException, DamagedSourceException {
        var view = source.view();
        long end = copy.view().logEndOffset();
        long from = Math.max(end, view.localStartOffset());
        if (from >= view.logEndOffset()) {
            if (end < view.logEndOffset()) {
                copy.truncateFullyAndStartAt(view.logEndOffset(), nowMs);
            }
            return 0;
        }
        var read = read(from, maxBytes);
        if (read.error() != ErrorCode.NONE) {
            // The log was trimmed or truncated after the view was taken.
            return 0;
        }
        var batches = bytes(read);
        if (batches == null || cutOffset.get() != NOT_CUT) {
            return 0;
        }
        if (!batches.hasRemaining() && read.records().sizeBytes() > 0) {
            throw new DamagedSourceException("No complete batch was found at offset " + from);
        }
        long first = batches.hasRemaining() ? batches.getLong(0) : read.view().logEndOffset();
        if (first > from && !isGap(from, first)) {
            return 0;
        }
        if (!batches.hasRemaining()) {
            skipTo(read.view(), nowMs);
            return 0;
        }
        boolean fits = first == end || first > end && end >= view.localStartOffset();
        if (!fits && first < end && copy.view().sizeBytes() > 0) {
            // This should never happen: the copy does not end where a batch of the log ends.
            copy.truncateFullyAndStartAt(view.localStartOffset(), nowMs);
            return 0;
        }
        if (!fits) {
            // The log no longer has the records before this batch. Its start offset may lie inside the batch.
            copy.truncateFullyAndStartAt(Math.min(first, from), nowMs);
        }
        return append(batches, nowMs);
    }

    private ReadResult read(long from, int maxBytes) throws StorageException, DamagedSourceException {
        try {
            return source.read(from, maxBytes, ReadIsolation.LOG_END, true);
        } catch (CorruptRecordsException e) {
            throw new DamagedSourceException(e.getMessage());
        }
    }

    /**
     * Whether the log really has no records between two offsets. A read takes an incomplete batch at the end of
     * a segment for a gap. A copy without it would not show that records are missing.
     */
    private boolean isGap(long from, long to) throws StorageException, DamagedSourceException {
        try {
            source.verifyGap(from, to);
            return cutOffset.get() == NOT_CUT;
        } catch (CorruptRecordsException e) {
            throw new DamagedSourceException(e.getMessage());
        }
    }

    /**
     * Moves the end of the copy to the log's end, because the log has no more records. If the log's new start offset
     * was not checkpointed, a crash may bring back records below it. The copy must not look as if it had these records,
     * so it may have to start empty.
     */
    private void skipTo(LogView view, long nowMs) throws StorageException {
        var now = copy.view();
        if (now.sizeBytes() == 0 || now.logEndOffset() < view.localStartOffset()) {
            copy.truncateFullyAndStartAt(view.logEndOffset(), nowMs);
        } else {
            copy.skipTo(view.logEndOffset(), nowMs);
        }
    }

    /** Returns null if the log's files changed meanwhile. */
    private ByteBuffer bytes(ReadResult read) throws StorageException {
        int sizeBytes = read.records().sizeBytes();
        if (buffer.capacity() < sizeBytes) {
            buffer = ByteBuffer.allocate(sizeBytes);
        }
        buffer.clear();
        try {
            read.copyTo(buffer);
        } catch (IOException e) {
            if (cutOffset.get() != NOT_CUT || !read.view().sameFiles(source.view())) {
                return null;
            }
            throw source.readFailed(SuspectLogs.NO_OFFSET, e);
        }
        return whole(buffer.flip());
    }

    /** Drops an incomplete batch at the end. */
    private static ByteBuffer whole(ByteBuffer batches) {
        int end = 0;
        while (batches.limit() - end >= RecordBatch.HEADER_SIZE_BYTES) {
            int sizeBytes = RecordBatch.LOG_OVERHEAD_BYTES + batches.getInt(end + SIZE_AT);
            if (sizeBytes < RecordBatch.HEADER_SIZE_BYTES || sizeBytes > batches.limit() - end) {
                break;
            }
            end += sizeBytes;
        }
        return batches.limit(end);
    }

    private int append(ByteBuffer batches, long nowMs) throws StorageException, DamagedSourceException {
        int sizeBytes = batches.remaining();
        AppendResult result;
        try {
            result = copy.stage(batches, Integer.MAX_VALUE, AppendOrigin.REPLICATION, nowMs);
        } finally {
            // This also runs if there was no space to stage the batches: it throws the reason, and the next attempt can
            // stage again.
            copy.writeStaged(nowMs);
        }
        if (result instanceof AppendResult.Rejected rejected) {
            throw new DamagedSourceException(rejected.message());
        }
        copy.advanceHighWatermark(
                Math.min(source.view().highWatermark(), copy.view().logEndOffset()));
        return sizeBytes;
    }

    private void followStart(long nowMs) throws StorageException {
        long highWatermark = source.view().highWatermark();
        if (highWatermark > copy.view().highWatermark()) {
            copy.advanceHighWatermark(highWatermark);
        }
        long start = Math.min(source.view().localStartOffset(), copy.view().highWatermark());
        if (start > copy.view().localStartOffset()) {
            copy.advanceLogStart(start);
        }
        copy.deleteSegmentsUpTo(
                Math.min(copy.view().localStartOffset(), copy.view().active().baseOffset()), nowMs);
    }

    /**
     * Checks whether a copy that was found at the start still matches the log. The log may have changed while the
     * copy's directory was offline or missing.
     */
    private void compare(long nowMs) throws StorageException {
        if (end() > source.view().logEndOffset()) {
            copy.truncateTo(source.view().logEndOffset(), nowMs);
        }
        if (copy.view().sizeBytes() == 0 && copy.view().logEndOffset() == 0) {
            return;
        }
        var last = copy.view().sizeBytes() == 0
                ? null
                : DuplicateLogs.header(copy, copy.view().logEndOffset() - 1);
        if (last != null
                && copy.cleanedOffset() == source.cleanedOffset()
                && copy.view().localStartOffset() <= source.view().localStartOffset()
                && last.equals(DuplicateLogs.header(source, last.getLong(0)))) {
            LOG.info("The move of {} to {} continues at offset {}", source.partition(), target(), end());
            return;
        }
        LOG.info(
                "The copy in {} of {} up to offset {} no longer matches the log in {}; copying starts again",
                target(),
                source.partition(),
                end(),
                source.directory());
        copyAnew(Math.min(source.view().localStartOffset(), end()), nowMs);
    }

    private void copyAnew(long offset, long nowMs) throws StorageException {
        copy.truncateFullyAndStartAt(offset, nowMs);
        copy.cleanedOffset(source.cleanedOffset());
    }

    private LogDirectory target() {
        return copy.directory();
    }

    private long end() {
        return copy.view().logEndOffset();
    }
}
