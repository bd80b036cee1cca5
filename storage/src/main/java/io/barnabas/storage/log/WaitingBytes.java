package io.barnabas.storage.log;

/**
 * Tombstones or needless transaction markers in a compacted log, which wait for the same step towards their removal.
 *
 * @param areMarkers whether they are markers with a delete horizon, which wait for more than the others do
 * @param horizonMs their latest delete horizon; {@link #NO_HORIZON} if a compaction has yet to set it
 * @param lastOffset none of them lies above it
 */
public record WaitingBytes(boolean areMarkers, long horizonMs, long lastOffset, long bytes) {
    public static final long NO_HORIZON = Long.MIN_VALUE;

    /** Both together, which can go only when each of them can. */
    public WaitingBytes and(WaitingBytes other) {
        return new WaitingBytes(
                areMarkers || other.areMarkers,
                Math.max(horizonMs, other.horizonMs),
                Math.max(lastOffset, other.lastOffset),
                bytes + other.bytes);
    }
}
