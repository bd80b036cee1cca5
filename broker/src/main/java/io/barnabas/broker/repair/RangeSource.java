package io.barnabas.broker.repair;

import java.util.concurrent.CompletionStage;

import io.barnabas.storage.repair.RangePiece;

/** Something that may have the records which a replica has lost. Its {@code toString} names it in a sentence. */
interface RangeSource {
    /**
     * What a source has.
     *
     * @param logStartOffset the records before it were deleted on purpose
     */
    record Answer(RangePiece piece, long logStartOffset) {}

    /** Whether its committed records are known to be those of the partition. */
    boolean isInSync();

    /** Whether a read costs so much that it waits until all other sources have answered, and the disk has room. */
    default boolean isLastResort(long offset) {
        return false;
    }

    /** Like {@code RangeReader.read}. The stage fails if the source cannot tell now. */
    CompletionStage<Answer> read(long fromOffset, long endOffset, long stableOffset);
}
