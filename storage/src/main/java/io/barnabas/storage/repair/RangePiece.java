package io.barnabas.storage.repair;

import java.nio.ByteBuffer;

/**
 * What a replica or the object store has whole at the beginning of a range of offsets.
 *
 * @param fromOffset where the range begins, or a later offset if the source has nothing before that
 * @param endOffset the source has no other batches from {@code fromOffset} up to here
 * @param highWatermark that of the source
 */
public record RangePiece(long fromOffset, long endOffset, ByteBuffer batches, long highWatermark) {
    /** The source has nothing before an offset. */
    public static RangePiece noneBefore(long offset) {
        return new RangePiece(offset, offset, ByteBuffer.allocate(0), 0);
    }
}
