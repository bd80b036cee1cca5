package io.barnabas.storage.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;

import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.storage.file.LeasedFile;
import io.barnabas.storage.index.TimeIndex;

/**
 * The {@code .log} file of a segment, which holds the batches one after the other. The owner of the log appends to it
 * and truncates it; any thread may read it. This class does not use the indexes: the caller says at which position a
 * search starts.
 */
final class BatchFile {
    private final LeasedFile file;
    private final long baseOffset;

    private volatile int sizeBytes;

    BatchFile(LeasedFile file, long baseOffset, int sizeBytes) {
        this.file = file;
        this.baseOffset = baseOffset;
        this.sizeBytes = sizeBytes;
    }

    LeasedFile file() {
        return file;
    }

    /** Size of the written data. */
    int sizeBytes() {
        return sizeBytes;
    }

    /** Sets the size of the file, as recovery found it. Only the log's owner may call this. */
    void sizeBytes(int fileSizeBytes) {
        sizeBytes = fileSizeBytes;
    }

    /** Writes buffers at the end with few system calls. Only the log's owner may call this. */
    void write(ByteBuffer[] buffers, int count, int totalBytes) throws IOException {
        file.append(sizeBytes, buffers, count);
        sizeBytes += totalBytes;
    }

    /**
     * Truncates the file to {@link #sizeBytes}, durably, because a failed write may have left more bytes. Only the
     * log's owner may call this.
     */
    void cutBack() throws IOException {
        try {
            file.truncate(sizeBytes);
        } catch (NoSuchFileException e) {
            if (sizeBytes > 0) {
                throw e;
            }
        }
    }

    /**
     * Truncates the file to a position, durably: after a crash, the removed batches must not reappear behind new ones.
     * Only the log's owner may call this.
     */
    void truncateTo(int position) throws IOException {
        file.truncate(position);
        sizeBytes = position;
    }

    /**
     * Finds the first batch, from a position on, whose last offset is at or above this one; see {@link Segment#find}.
     */
    BatchTail.Place find(long offset, int from, int limit) throws IOException {
        try (var headers = new BatchHeaders(file, from, limit)) {
            int position = -1;
            int end = -1;
            long last = -1;
            while (headers.next()) {
                if (headers.baseOffset() == offset || headers.baseOffset() > offset && last < offset) {
                    return new BatchTail.Place(headers.position(), headers.endPosition());
                }
                if (headers.baseOffset() > offset) {
                    break;
                }
                position = headers.position();
                end = headers.endPosition();
                last = headers.lastOffset();
            }
            if (last >= offset) {
                return new BatchTail.Place(position, end);
            }
            checkEnd(headers, last + 1);
            return null;
        }
    }

    /**
     * Whether a batch begins at this position and its base offset is at or below this offset. If not, the index entry
     * that led here is wrong.
     */
    boolean beginsAt(int position, long offset) throws IOException {
        if (position < 0 || position >= sizeBytes) {
            return false;
        }
        try (var headers = new BatchHeaders(file, position, sizeBytes, BatchHeaders.HEADER_SIZE_BYTES)) {
            return headers.next() && headers.baseOffset() >= baseOffset && headers.baseOffset() <= offset;
        }
    }

    /**
     * Whether an entry of the time index is wrong. It is wrong if no batch contains its offset, or if that batch is
     * undamaged and has another timestamp. Reads the batch headers from a position on.
     */
    boolean disproves(TimeIndex.Entry entry, int from) throws IOException {
        try (var headers = new BatchHeaders(file, from, sizeBytes)) {
            while (headers.next()) {
                if (headers.lastOffset() >= entry.offset()) {
                    return headers.maxTimestampMs() != entry.timestampMs() && isWhole(headers);
                }
            }
            return !headers.isCutShort();
        }
    }

    /** Whether an undamaged batch from a position on has a later timestamp. */
    boolean hasLaterThan(long timestampMs, int from) throws IOException {
        try (var headers = new BatchHeaders(file, from, sizeBytes)) {
            while (headers.next()) {
                if (headers.maxTimestampMs() > timestampMs && isWhole(headers)) {
                    return true;
                }
            }
            return false;
        }
    }

    private boolean isWhole(BatchHeaders headers) throws IOException {
        var scan = new BatchScan(file.channel(), headers.position(), headers.endPosition(), headers.sizeBytes());
        return scan.next() && scan.batch().crcIsValid();
    }

    /** Whether bytes follow the last whole batch. Reads the headers from a position on. */
    boolean isCutShort(int from, int limit) throws IOException {
        return endOfWholeBatches(from, limit) < limit;
    }

    int endOfWholeBatches(int from, int limit) throws IOException {
        if (limit == 0) {
            return 0;
        }
        try (var headers = new BatchHeaders(file, from, limit)) {
            boolean more = true;
            while (more) {
                more = headers.next();
            }
            return headers.endPosition();
        }
    }

    /** See {@link Segment#checkEnd}. */
    void checkEnd(BatchHeaders headers, long nextOffset) throws IOException {
        if (headers.isCutShort()) {
            throw new CorruptRecordsException("No batch begins at position " + headers.endPosition() + " of " + this
                    + ", where offset " + Math.max(nextOffset, baseOffset) + " should be");
        }
    }

    /** The largest timestamp of the first batch; −1 if there is none. */
    long firstTimestampMs() throws IOException {
        try (var headers = new BatchHeaders(file, 0, sizeBytes)) {
            return headers.next() ? headers.maxTimestampMs() : -1;
        }
    }

    /** The offset after the last whole batch from a position on; the base offset if there is none. */
    Segment.BatchesEnd end(int from) throws IOException {
        if (sizeBytes == 0) {
            return new Segment.BatchesEnd(baseOffset, false);
        }
        try (var headers = new BatchHeaders(file, from, sizeBytes)) {
            long next = baseOffset;
            while (headers.next()) {
                next = headers.lastOffset() + 1;
            }
            return new Segment.BatchesEnd(next, headers.endPosition() < sizeBytes);
        }
    }

    /** Returns the larger of a known timestamp and the largest one of the batches from a position on. */
    TimeIndex.Entry maxTimestamp(TimeIndex.Entry known, int from) throws IOException {
        if (sizeBytes == 0) {
            return known;
        }
        long timestamp = known.timestampMs();
        long offset = known.offset();
        try (var headers = new BatchHeaders(file, from, sizeBytes)) {
            while (headers.next()) {
                if (headers.maxTimestampMs() > timestamp) {
                    timestamp = headers.maxTimestampMs();
                    offset = headers.lastOffset();
                }
            }
        }
        return new TimeIndex.Entry(timestamp, offset);
    }

    @Override
    public String toString() {
        return file.path().getFileName().toString();
    }
}
