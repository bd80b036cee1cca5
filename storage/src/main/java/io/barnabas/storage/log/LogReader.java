package io.barnabas.storage.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.wire.Chunk;
import io.barnabas.protocol.wire.RecordBytes;
import io.barnabas.storage.file.LeasedFile;
import io.barnabas.storage.producer.AbortedTransaction;
import io.barnabas.storage.segment.BatchHeaders;
import io.barnabas.storage.segment.BatchTail;
import io.barnabas.storage.segment.Segment;

/** Reads records from a view of a log. Stateless; any thread. */
final class LogReader {
    private LogReader() {}

    static ReadResult read(LogView view, long offset, int maxBytes, ReadIsolation isolation, boolean atLeastOneBatch)
            throws IOException {
        return read(view, offset, maxBytes, isolation, atLeastOneBatch, false);
    }

    /** @param forResponse whether to pass the lease to a response. If that is refused, the source is the file itself */
    private static ReadResult read(
            LogView view,
            long offset,
            int maxBytes,
            ReadIsolation isolation,
            boolean atLeastOneBatch,
            boolean forResponse)
            throws IOException {
        if (offset < view.localStartOffset() || offset > view.logEndOffset()) {
            var error =
                    view.isRemote(offset) ? ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE : ErrorCode.OFFSET_OUT_OF_RANGE;
            return new ReadResult(error, RecordBytes.EMPTY, null, view);
        }
        long limit = view.limit(isolation);
        // Without room for a batch, no file is opened. A Fetch request may name thousands of partitions.
        if (offset >= limit || maxBytes <= 0 && !atLeastOneBatch) {
            return view.emptyRead(isolation);
        }
        int index = view.segmentOf(offset);
        var first = find(view, index, offset);
        while (first == null && ++index < view.segmentCount()) {
            first = find(view, index, offset);
        }
        if (first == null) {
            return view.emptyRead(isolation);
        }
        int end = endPosition(view, index, limit);
        int available = end - first.position();
        int sizeBytes = Math.min(maxBytes, available);
        if (sizeBytes < first.sizeBytes()) {
            if (available < first.sizeBytes()) {
                return view.emptyRead(isolation);
            }
            if (!atLeastOneBatch) {
                var noneAborted = view.emptyRead(isolation).abortedTransactions();
                return new ReadResult(ErrorCode.NONE, RecordBytes.EMPTY, noneAborted, view, available);
            }
            sizeBytes = first.sizeBytes();
        } else if (sizeBytes < available) {
            int wholeEnd = view.recentEndUpTo(index, first.position() + sizeBytes);
            if (wholeEnd > first.position()) {
                sizeBytes = wholeEnd - first.position();
            }
        }
        var segment = view.segment(index);
        var aborted = isolation == ReadIsolation.COMMITTED
                ? aborted(view, index, offset, first.position() + sizeBytes)
                : null;
        segment.log().acquire();
        var lease = forResponse ? segment.log().passToResponse() : null;
        var range = new Chunk.FileRange(lease != null ? lease : segment.log(), first.position(), sizeBytes);
        return new ReadResult(ErrorCode.NONE, RecordBytes.of(List.of(range)), aborted, view, available);
    }

    /** See {@link PartitionLog#readForResponse}. */
    static ReadResult readForResponse(
            LogView view,
            long offset,
            int maxBytes,
            int maxCopiedBytes,
            ReadIsolation isolation,
            boolean atLeastOneBatch)
            throws IOException {
        var read = read(view, offset, maxBytes, isolation, atLeastOneBatch, true);
        if (read.records().sizeBytes() == 0) {
            return read;
        }
        var range = (Chunk.FileRange) read.records().chunks().get(0);
        boolean wasRefused = range.source() instanceof LeasedFile;
        return wasRefused
                ? read.copied(maxCopiedBytes, () -> read(view, offset, maxCopiedBytes, isolation, atLeastOneBatch))
                : read;
    }

    /**
     * Checks that there are no records between two offsets, after a read found none. Always returns true.
     *
     * @throws CorruptRecordsException if a damaged batch may hide records there
     */
    static boolean isGap(LogView view, long from, long to) throws IOException {
        for (int i = view.segmentOf(from); i < view.segmentCount(); i++) {
            var segment = view.segment(i);
            if (segment.baseOffset() < to && segment.isCutShort(from, view.sizeBytes(i))) {
                throw new CorruptRecordsException("There is no complete batch at the end of " + segment
                        + ", so records from offset " + from + " cannot be read");
            }
        }
        return true;
    }

    private static BatchTail.Place find(LogView view, int index, long offset) throws IOException {
        var recent = view.recent(index, offset);
        if (recent != null) {
            return recent;
        }
        var segment = view.segment(index);
        var exact = startingAt(segment, offset, view.sizeBytes(index));
        return exact != null ? exact : segment.find(offset, view.sizeBytes(index));
    }

    /**
     * The batch that begins with this offset, for which most fetches ask; null if there is none, or if anything is
     * unusual. Unlike {@link Segment#find}, this checks the index entry without a read of its own.
     */
    private static BatchTail.Place startingAt(Segment segment, long offset, int limit) throws IOException {
        int from = limit == 0 ? 0 : segment.offsetIndex().positionBefore(offset);
        if (from < 0 || from >= limit) {
            return null;
        }
        try (var headers = new BatchHeaders(segment.log(), from, limit)) {
            while (headers.next() && headers.baseOffset() >= segment.baseOffset() && headers.baseOffset() <= offset) {
                if (headers.baseOffset() == offset) {
                    return new BatchTail.Place(headers.position(), headers.endPosition());
                }
            }
            return null;
        }
    }

    /** Position in a segment at which the records at or above the offset {@code limit} begin. */
    private static int endPosition(LogView view, int index, long limit) throws IOException {
        int size = view.sizeBytes(index);
        if (limit >= view.endOffset(index)) {
            return size;
        }
        var beyond = find(view, index, limit);
        return beyond == null ? size : beyond.position();
    }

    /**
     * The aborted transactions in the range that was read, in the order of their markers, as in Kafka. The result may
     * include a few later ones, which do not matter to a consumer.
     */
    private static List<AbortedTransaction> aborted(LogView view, int index, long fetchOffset, int endPosition)
            throws IOException {
        if (!hasAborted(view, index)) {
            return List.of();
        }
        long indexed =
                endPosition < view.sizeBytes(index) ? view.segment(index).offsetAtOrAfterPosition(endPosition) : -1;
        long upperBound = indexed >= 0 ? indexed : view.endOffset(index);
        var found = new ArrayList<AbortedTransaction>();
        for (int i = index; i < view.segmentCount(); i++) {
            if (view.segment(i).transactionIndex().collectAborted(fetchOffset, upperBound, found)) {
                break;
            }
        }
        return found;
    }

    private static boolean hasAborted(LogView view, int firstIndex) {
        for (int i = firstIndex; i < view.segmentCount(); i++) {
            if (!view.segment(i).transactionIndex().isEmpty()) {
                return true;
            }
        }
        return false;
    }

    /** The first record at or after the log start whose timestamp is at or above the given one. */
    static TimestampOffset offsetForTimestamp(LogView view, long timestampMs) throws IOException {
        for (int i = 0; i < view.segmentCount(); i++) {
            var segment = view.segment(i);
            if (segment.maxTimestamp().timestampMs() < timestampMs) {
                continue;
            }
            long from = Math.max(segment.offsetBefore(timestampMs), view.localStartOffset());
            var found = firstRecord(view, i, from, view.localStartOffset(), timestampMs);
            if (found != null) {
                return found;
            }
        }
        return TimestampOffset.NONE;
    }

    /** @param leastOffset the result is not below this offset */
    private static TimestampOffset firstRecord(
            LogView view, int index, long fromOffset, long leastOffset, long timestampMs) throws IOException {
        var segment = view.segment(index);
        int size = view.sizeBytes(index);
        if (size == 0) {
            return null;
        }
        int start = segment.positionBefore(fromOffset);
        try (var headers = new BatchHeaders(segment.log(), start, size)) {
            long nextOffset = fromOffset;
            while (headers.next()) {
                nextOffset = headers.lastOffset() + 1;
                if (headers.maxTimestampMs() < timestampMs || isBelow(leastOffset, headers)) {
                    continue;
                }
                var found = TimestampOffset.firstIn(readBatch(segment, headers), timestampMs, leastOffset);
                if (found != null) {
                    return found;
                }
            }
            segment.checkEnd(headers, nextOffset);
            return null;
        }
    }

    /**
     * Whether all records of a batch are below an offset. If the header's last offset is below its base offset, the
     * header is damaged, and the answer is no.
     */
    private static boolean isBelow(long offset, BatchHeaders headers) {
        return headers.lastOffset() < offset && headers.lastOffset() >= headers.baseOffset();
    }

    /**
     * The first timestamp of the batch that holds the first record at or after an offset; −1 if there is none. Reads
     * one batch header.
     */
    static long timestampAt(LogView view, long offset) throws IOException {
        long from = Math.max(offset, view.localStartOffset());
        int index = view.segmentOf(from);
        var place = find(view, index, from);
        while (place == null && ++index < view.segmentCount()) {
            place = find(view, index, from);
        }
        if (place == null) {
            return -1;
        }
        try (var headers = new BatchHeaders(view.segment(index).log(), place.position(), place.endPosition())) {
            return headers.next() ? headers.firstTimestampMs() : -1;
        }
    }

    /** The first record with the largest timestamp of all segments. As in Kafka, it may lie below the log start. */
    static TimestampOffset offsetOfMaxTimestamp(LogView view) throws IOException {
        int index = 0;
        for (int i = 1; i < view.segmentCount(); i++) {
            if (view.segment(i).maxTimestamp().timestampMs()
                    > view.segment(index).maxTimestamp().timestampMs()) {
                index = i;
            }
        }
        var max = view.segment(index).maxTimestamp();
        if (max.timestampMs() < 0 || view.sizeBytes(index) == 0) {
            return TimestampOffset.NONE;
        }
        var found = firstRecord(view, index, max.offset(), 0, max.timestampMs());
        return found == null ? TimestampOffset.NONE : found;
    }

    static long maxTimestampMs(LogView view) throws IOException {
        long maxMs = -1;
        for (int i = 0; i < view.segmentCount(); i++) {
            maxMs = Math.max(maxMs, view.segment(i).maxTimestamp().timestampMs());
        }
        return maxMs;
    }

    private static RecordBatch readBatch(Segment segment, BatchHeaders headers) throws IOException {
        var bytes = ByteBuffer.allocate(headers.sizeBytes());
        while (bytes.hasRemaining()) {
            if (segment.log().channel().read(bytes, (long) headers.position() + bytes.position()) < 0) {
                throw new IOException("Segment file " + segment + " ends inside the batch at " + headers.position());
            }
        }
        return new RecordBatch().wrap(bytes.flip(), 0);
    }
}
