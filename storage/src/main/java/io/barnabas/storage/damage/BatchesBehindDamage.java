package io.barnabas.storage.damage;

import java.io.IOException;
import java.util.Optional;

import io.barnabas.protocol.record.RecordBatch;

/**
 * Searches a segment without an index for the place at which its batches go on behind damage. A record may contain the
 * bytes of a batch, and a producer chooses them. So a batch that a crash may have torn is never searched.
 */
public final class BatchesBehindDamage {
    /** A batch that claims more than this is not torn, but has a changed length. */
    private static final long MAX_TORN_BYTES = 128 << 20;
    /** Records that look like headers must not make a start read a file again and again. */
    private static final int MAX_PASSES = 4;

    private static final int MAGIC_AT = 16;
    private static final int CRC_AT = 17;
    private static final int CHECKED_FROM = 21;
    private static final int LAST_OFFSET_DELTA_AT = 23;

    private final FileWindow file;
    private final long segmentOffset;
    private long checkedBytes;

    /** The start of a batch, or the end of the last one. */
    public record Place(int position, long offset) {}

    public BatchesBehindDamage(WholeBatches.Reads reads, int fileBytes, long segmentOffset) {
        this.file = new FileWindow(reads, fileBytes);
        this.segmentOffset = segmentOffset;
    }

    /**
     * Empty if a crash may explain the damage, or if nothing follows it.
     *
     * @param writtenEndOffset no crash has touched the records below it
     */
    public Optional<Place> after(Place damage, long writtenEndOffset) throws IOException {
        if (damage.offset >= writtenEndOffset || file.sizeBytes() - damage.position < RecordBatch.HEADER_SIZE_BYTES) {
            return Optional.empty();
        }
        int position = search(damage, writtenEndOffset);
        return position < 0
                ? Optional.empty()
                : Optional.of(new Place(
                                position, file.slice(position, Long.BYTES).getLong(0)))
                        .filter(found -> found.offset <= writtenEndOffset);
    }

    /** Returns the position of the next intact batch; −1 if there is none. */
    private int search(Place damage, long writtenEndOffset) throws IOException {
        var header = file.slice(damage.position, RecordBatch.HEADER_SIZE_BYTES);
        long statedBytes = RecordBatch.statedSizeBytes(header, 0);
        long statedEnd = damage.position + statedBytes;
        if (statedEnd > file.sizeBytes() && statedBytes <= MAX_TORN_BYTES) {
            return -1;
        }
        int position = damage.position + RecordBatch.HEADER_SIZE_BYTES;
        if (position <= statedEnd
                && statedEnd < file.sizeBytes()
                && behind(new Place((int) statedEnd, damage.offset + 1)) != null) {
            return (int) statedEnd;
        }
        while (file.sizeBytes() - position >= RecordBatch.HEADER_SIZE_BYTES
                && checkedBytes <= (long) MAX_PASSES * file.sizeBytes()) {
            var end = new Place(position, damage.offset + 1);
            for (var next = behind(end); next != null; next = behind(end)) {
                end = next;
            }
            if (end.position > position && (end.offset >= writtenEndOffset || goesOnAt(end))) {
                return position;
            }
            position = end.position + 1;
        }
        return -1;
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
                && checksum(place.position, (int) sizeBytes) == crc;
        return isIntact ? new Place(place.position + (int) sizeBytes, nextOffset) : null;
    }

    private long checksum(int position, int sizeBytes) throws IOException {
        checkedBytes += sizeBytes;
        return file.checksum(position + CHECKED_FROM, position + sizeBytes);
    }
}
