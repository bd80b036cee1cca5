package io.barnabas.storage.log;

/**
 * The offsets of a log that are in the object store.
 *
 * @param startOffset the log start offset, unless the local log begins earlier
 * @param endOffset the tiered end: the offset after the last uploaded record
 */
public record TieredRange(long startOffset, long endOffset) {
    /** Of a log that is not tiered, or has no pointer yet. All its records may be compacted. */
    public static final TieredRange NONE = new TieredRange(Long.MAX_VALUE, Long.MAX_VALUE);

    public boolean isTiered() {
        return endOffset != Long.MAX_VALUE;
    }
}
