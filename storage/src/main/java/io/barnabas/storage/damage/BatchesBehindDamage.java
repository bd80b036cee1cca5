package io.barnabas.storage.damage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

import io.barnabas.protocol.record.RecordBatch;

/**
 * Searches a segment without an index for the place at which its batches go on behind damage. A record may contain the
 * bytes of a batch, and a producer chooses them. So what is found in a batch that {@link #looksTorn} proves nothing.
 */
public final class BatchesBehindDamage {
    /** A batch that claims more than this is not torn, but has a changed length. */
    private static final long MAX_TORN_BYTES = 128 << 20;
    /** Records that look like headers must not make a start read a file again and again. */
    private static final int MAX_PASSES = 4;

    private static final int LEADER_EPOCH_AT = 12;
    private static final int MAGIC_AT = 16;
    private static final int CRC_AT = 17;
    private static final int CHECKED_FROM = 21;
    private static final int LAST_OFFSET_DELTA_AT = 23;
    private static final int RECORD_COUNT_AT = 57;
    private static final int CODEC_BITS = 7;
    private static final int MAX_VARINT_BYTES = 5;

    private final FileWindow file;
    private final long segmentOffset;
    private long checkedBytes;

    /** The start of a batch, or the end of the last one. */
    public record Place(int position, long offset) {}

    /** Takes a batch, which is valid only during the call. */
    public interface BatchSink {
        void accept(ByteBuffer batch) throws IOException;
    }

    /** Takes the leader epoch that a header states. */
    public interface EpochSink {
        void accept(int epoch, long baseOffset);
    }

    public BatchesBehindDamage(WholeBatches.Reads reads, int fileBytes, long segmentOffset) {
        this.file = new FileWindow(reads, fileBytes);
        this.segmentOffset = segmentOffset;
    }

    /** Whether the file ends within the batch at a position, as after an unfinished write. */
    public boolean looksTorn(int position) throws IOException {
        if (!hasHeaderAt(position)) {
            return true;
        }
        long statedBytes = RecordBatch.statedSizeBytes(header(position), 0);
        return header(position).get(MAGIC_AT) == RecordBatch.MAGIC
                && position + statedBytes > file.sizeBytes()
                && statedBytes <= MAX_TORN_BYTES
                && endOfRecords(position) < 0;
    }

    public boolean isIntactAt(int position) throws IOException {
        return behind(new Place(position, 0)) != null;
    }

    /**
     * Returns the next batch of the log; empty if none is found.
     *
     * @param reachedOffset the log is known to have had batches up to it
     */
    public Optional<Place> after(Place damage, long reachedOffset) throws IOException {
        int position = search(damage, reachedOffset);
        return position < 0
                ? Optional.empty()
                : Optional.of(new Place(position, header(position).getLong(0)));
    }

    private int search(Place damage, long reachedOffset) throws IOException {
        int batchEnd = endOfBatch(damage.position);
        var following = batchEnd < 0 ? null : behind(new Place(batchEnd, damage.offset + 1));
        if (following != null && !goesBackAt(following, damage.offset)) {
            return batchEnd;
        }
        // The first batches that are followed by more damage, or by the rest of a record that contains them.
        int doubtful = -1;
        long doubtfulEnd = Long.MAX_VALUE;
        for (int position = damage.position + RecordBatch.HEADER_SIZE_BYTES; maySearch(position); ) {
            var end = new Place(position, damage.offset + 1);
            for (var next = behind(end); next != null; next = behind(end)) {
                end = next;
            }
            if (end.position > position) {
                // So few bytes are the beginning of a torn batch, unless they are the end of the damaged one.
                boolean isBeforeTear = file.sizeBytes() - end.position < Long.BYTES && batchEnd != file.sizeBytes();
                if (goesOnAt(end) || isBeforeTear) {
                    return doubtfulEnd <= header(position).getLong(0) ? doubtful : position;
                } else if (doubtful < 0 || end.offset <= header(doubtful).getLong(0)) {
                    // If these come first by their offsets, the earlier find has a raised one.
                    doubtful = position;
                    // Only the first batch counts, because the last may have a raised offset.
                    doubtfulEnd = behind(new Place(position, 0)).offset;
                }
            }
            // A power loss may leave a gigabyte of zeros, which is too much to parse at each byte.
            position = hasHeaderAt(end.position)
                    ? file.indexOf(RecordBatch.MAGIC, Math.max(end.position, position + 1) + MAGIC_AT) - MAGIC_AT
                    : end.position;
        }
        return doubtful >= 0 && header(doubtful).getLong(0) <= reachedOffset ? doubtful : -1;
    }

    /** The position of the first intact batch that begins in a range, whatever its offset; −1 if there is none. */
    int firstIntact(int from, int end) throws IOException {
        for (int at = from; at < end && maySearch(at); ) {
            if (isIntactAt(at)) {
                return at;
            }
            at = file.indexOf(RecordBatch.MAGIC, at + 1 + MAGIC_AT) - MAGIC_AT;
        }
        return -1;
    }

    /** The result is valid until the next call. Precondition: an intact batch begins there. */
    ByteBuffer batchAt(int position) throws IOException {
        return file.slice(position, (int) RecordBatch.statedSizeBytes(header(position), 0));
    }

    /** Passes on the intact batches from a place on whose offsets ascend, and leaves the bytes between them to {@code rest}. */
    public void forEachFrom(Place start, BatchSink sink, DroppedBytes rest) throws IOException {
        for (var next = Optional.of(start); next.isPresent(); ) {
            var at = next.get();
            for (var end = behind(at); end != null && !isRaised(at, end); end = behind(at)) {
                sink.accept(file.slice(at.position, end.position - at.position));
                rest.keep(at.position, end.position);
                at = end;
            }
            next = after(at, Long.MAX_VALUE);
        }
        rest.dropRest();
    }

    /** No checksum covers a base offset. One that is too high would hide the batches behind it. */
    private boolean isRaised(Place batch, Place end) throws IOException {
        return header(batch.position).getLong(0) > batch.offset
                && behind(end) == null
                && (behind(new Place(end.position, batch.offset + 1)) != null
                        || after(new Place(end.position, batch.offset), Long.MAX_VALUE)
                                .filter(next -> next.offset < end.offset)
                                .isPresent());
    }

    /** Passes the damaged batches whose headers still show that they were written whole, and returns their end. */
    public Place endOfWholeBatches(Place damage, EpochSink epochs) throws IOException {
        var at = damage;
        for (int end = endOfBatch(at.position); end >= 0; end = endOfBatch(at.position)) {
            var header = header(at.position);
            int records = header.getInt(RECORD_COUNT_AT);
            boolean hasRightCount = records > 0 && records - 1 == header.getInt(LAST_OFFSET_DELTA_AT);
            boolean hasRightOffset = header.getLong(0) == at.offset;
            if (!hasRightCount && !hasRightOffset) {
                break;
            }
            if (hasRightCount && hasRightOffset) {
                epochs.accept(header.getInt(LEADER_EPOCH_AT), at.offset);
            }
            at = new Place(end, at.offset + (hasRightCount ? records : 1));
        }
        return at;
    }

    /** Where a batch ends, of which the length or something else has changed; −1 if that is not in the file. */
    int endOfBatch(int position) throws IOException {
        if (!hasHeaderAt(position)) {
            return -1;
        }
        int ofRecords = endOfRecords(position);
        long statedBytes = RecordBatch.statedSizeBytes(header(position), 0);
        boolean fits = RecordBatch.HEADER_SIZE_BYTES <= statedBytes && statedBytes <= file.sizeBytes() - position;
        return ofRecords < 0 && fits ? position + (int) statedBytes : ofRecords;
    }

    /**
     * Where a batch ends by the lengths of its records, which the broker has checked, so that no producer can fake it.
     * Returns −1 if they are compressed, or do not match the checksum.
     */
    private int endOfRecords(int position) throws IOException {
        var header = header(position);
        long crc = Integer.toUnsignedLong(header.getInt(CRC_AT));
        if (header.get(MAGIC_AT) != RecordBatch.MAGIC || (header.getShort(CHECKED_FROM) & CODEC_BITS) != 0) {
            return -1;
        }
        int end = position + RecordBatch.HEADER_SIZE_BYTES;
        for (int left = header.getInt(RECORD_COUNT_AT); left > 0 && end >= 0; left--) {
            end = endOfRecord(end);
        }
        return end >= 0 && file.checksum(position + CHECKED_FROM, end) == crc ? end : -1;
    }

    private int endOfRecord(int position) throws IOException {
        var bytes = file.slice(position, Math.min(MAX_VARINT_BYTES, file.sizeBytes() - position));
        long zigzag = 0;
        for (int i = 0; i < bytes.limit(); i++) {
            zigzag |= (bytes.get(i) & 0x7fL) << (7 * i);
            if (bytes.get(i) >= 0) {
                long end = position + i + 1L + (zigzag >> 1);
                return zigzag > 0 && end <= file.sizeBytes() ? (int) end : -1;
            }
        }
        return -1;
    }

    private boolean maySearch(int position) {
        return hasHeaderAt(position) && !hasGivenUp();
    }

    /** Whether false headers have ended a search, which may then have missed intact batches. */
    public boolean hasGivenUp() {
        return checkedBytes > (long) MAX_PASSES * file.sizeBytes();
    }

    private boolean hasHeaderAt(int position) {
        return file.sizeBytes() - position >= RecordBatch.HEADER_SIZE_BYTES;
    }

    private ByteBuffer header(int position) throws IOException {
        return file.slice(position, RecordBatch.HEADER_SIZE_BYTES);
    }

    /** Whether an intact batch with an earlier offset follows, so that the one before it may have a raised one. */
    private boolean goesBackAt(Place end, long lowestOffset) throws IOException {
        return behind(end) == null && behind(new Place(end.position, lowestOffset + 2)) != null;
    }

    /** Whether the file ends at a place, or has the next offset there. Batches in a record are followed by its rest. */
    private boolean goesOnAt(Place end) throws IOException {
        int left = file.sizeBytes() - end.position;
        return left == 0
                || (left >= Long.BYTES && file.slice(end.position, Long.BYTES).getLong(0) == end.offset);
    }

    /** The end of the intact batch that begins at a place, with that offset or a later one; null if there is none. */
    private Place behind(Place place) throws IOException {
        int left = file.sizeBytes() - place.position;
        if (left < RecordBatch.HEADER_SIZE_BYTES) {
            return null;
        }
        var header = file.slice(place.position, RecordBatch.HEADER_SIZE_BYTES);
        long sizeBytes = RecordBatch.statedSizeBytes(header, 0);
        long baseOffset = header.getLong(0);
        long nextOffset = baseOffset + header.getInt(LAST_OFFSET_DELTA_AT) + 1;
        long crc = Integer.toUnsignedLong(header.getInt(CRC_AT));
        boolean isIntact = header.get(MAGIC_AT) == RecordBatch.MAGIC
                && sizeBytes >= RecordBatch.HEADER_SIZE_BYTES
                && sizeBytes <= left
                && place.offset <= baseOffset
                && baseOffset < nextOffset
                && nextOffset - 1 - segmentOffset <= Integer.MAX_VALUE
                && hasChecksum(place.position, (int) sizeBytes, crc);
        return isIntact ? new Place(place.position + (int) sizeBytes, nextOffset) : null;
    }

    /** Only the bytes behind false headers count against the limit. */
    private boolean hasChecksum(int position, int sizeBytes, long crc) throws IOException {
        boolean matches = file.checksum(position + CHECKED_FROM, position + sizeBytes) == crc;
        checkedBytes += matches ? 0 : sizeBytes;
        return matches;
    }
}
