package io.barnabas.storage.segment;

import java.io.IOException;

import io.barnabas.storage.file.DescriptorShortage;
import io.barnabas.storage.index.OffsetIndex;
import io.barnabas.storage.index.TimeIndex;

/**
 * Compares the offsets of a batch with the indexes of its segment. No checksum covers a base offset, and next to a gap a
 * changed one may not overlap another batch. So those who write a segment index each batch next to a gap.
 * Thread-safe.
 */
public final class IndexedOffsets {
    /** The most that one gap adds to the indexes. */
    public static final int BYTES_PER_GAP = 2 * (OffsetIndex.ENTRY_SIZE_BYTES + TimeIndex.ENTRY_SIZE_BYTES);

    private IndexedOffsets() {}

    /**
     * A range of offsets.
     *
     * @param endOffset the first offset behind the range
     */
    public record OffsetRange(long baseOffset, long endOffset) {}

    /**
     * The batch's last offset in the offset index, minus that in its header. Returns 0 if the batch has no index entry, or
     * if the entry's offset would overlap a neighbouring batch. Kafka 3 writes such entries for groups of batches.
     *
     * @param room the offsets between the batch's neighbours
     */
    public static long difference(Segment segment, int position, OffsetRange batch, OffsetRange room)
            throws IOException {
        if (batch.baseOffset == room.baseOffset && batch.endOffset == room.endOffset) {
            return 0;
        }
        var index = segment.offsetIndex();
        long last = batch.endOffset - 1;
        try {
            // A search by offset is answered from memory, and one by position is not.
            boolean mayDiffer = index.positionBefore(last - 1) >= position
                    || (index.positionBefore(last) != position && index.positionBefore(room.endOffset - 1) == position);
            if (!mayDiffer || index.startAtOrAfterPosition(position) != position) {
                return 0;
            }
            long difference = index.offsetAtOrAfterPosition(position) - last;
            boolean fits = room.baseOffset <= batch.baseOffset + difference && last + difference < room.endOffset;
            return fits ? difference : 0;
        } catch (IOException e) {
            ignoreIfDamage(e);
            return 0;
        }
    }

    /** Whether the time index has this last offset too. It has only batches that are newer than all before them. */
    public static boolean isInTimeIndex(Segment segment, long maxTimestampMs, long lastOffset) throws IOException {
        boolean mayBeZeroedEntry = maxTimestampMs == 0 && mayBeZeroed(segment, lastOffset);
        try {
            return maxTimestampMs >= 0
                    && !mayBeZeroedEntry
                    && segment.timeIndex()
                            .floor(maxTimestampMs)
                            .equals(new TimeIndex.Entry(maxTimestampMs, lastOffset));
        } catch (IOException e) {
            ignoreIfDamage(e);
            return false;
        }
    }

    /** Whether an entry with this offset may come from a zeroed block, which reads as the segment's base offset. */
    public static boolean mayBeZeroed(Segment segment, long lastOffset) throws IOException {
        try {
            return lastOffset == segment.baseOffset() && segment.offsetIndex().mayBeZeroed();
        } catch (IOException e) {
            ignoreIfDamage(e);
            return true;
        }
    }

    /** An index that cannot be read has a check of its own. If the disk fails, the reads of the batches show it. */
    public static void ignoreIfDamage(IOException failure) throws IOException {
        if (DescriptorShortage.caused(failure)) {
            throw failure;
        }
    }
}
