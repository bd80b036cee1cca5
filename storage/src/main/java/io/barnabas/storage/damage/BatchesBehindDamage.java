package io.barnabas.storage.damage;

import java.io.IOException;
import java.util.Optional;

import io.barnabas.protocol.record.RecordBatch;

/**
 * Searches a segment without an index for the place at which its batches go on behind damage. A record may contain the
 * bytes of a batch. So a place counts only if intact batches lead from it to the end of what must be there.
 */
public final class BatchesBehindDamage {
    private static final int MAGIC_AT = 16;
    private static final int CRC_AT = 17;
    private static final int CHECKED_FROM = 21;
    private static final int LAST_OFFSET_DELTA_AT = 23;

    private final FileWindow file;
    private final long segmentOffset;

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
        int position = damage.position + 1;
        while (damage.offset < writtenEndOffset && file.sizeBytes() - position >= RecordBatch.HEADER_SIZE_BYTES) {
            var end = new Place(position, damage.offset + 1);
            for (var next = behind(end); next != null; next = behind(end)) {
                end = next;
            }
            if (end.position > position && (end.position == file.sizeBytes() || end.offset >= writtenEndOffset)) {
                var start = new Place(position, file.slice(position, Long.BYTES).getLong(0));
                return Optional.of(start).filter(found -> found.offset <= writtenEndOffset);
            }
            position = end.position + 1;
        }
        return Optional.empty();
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
                && file.checksum(place.position + CHECKED_FROM, place.position + (int) sizeBytes) == crc;
        return isIntact ? new Place(place.position + (int) sizeBytes, nextOffset) : null;
    }
}
