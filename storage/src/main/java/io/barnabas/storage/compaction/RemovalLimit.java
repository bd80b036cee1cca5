package io.barnabas.storage.compaction;

import io.barnabas.storage.log.WaitingBytes;

/**
 * Which tombstones and transaction markers no replica of a partition needs any more (decisions/0010). It is valid for
 * one leader epoch.
 *
 * @param offset the delete horizon of a tombstone or marker may start only below it, and only those may be removed
 * @param markerOffset only markers below it may be removed
 * @param markerHorizonMs only markers whose delete horizon is not after it may be removed
 */
public record RemovalLimit(long offset, long markerOffset, long markerHorizonMs) {
    /** Keeps everything, because nothing is known of the other replicas. */
    public static final RemovalLimit UNKNOWN = new RemovalLimit(0, 0, Long.MIN_VALUE);
    /** For the only replica of a partition. */
    public static final RemovalLimit UNLIMITED = new RemovalLimit(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);

    /** Whether the other replicas let these take their next step, once their own time has come. */
    boolean allows(WaitingBytes waiting) {
        return waiting.areMarkers()
                ? waiting.lastOffset() < markerOffset && waiting.horizonMs() <= markerHorizonMs
                : waiting.lastOffset() < offset;
    }

    /** Whether all replicas have compacted at least as far as one with this cleaned offset. */
    boolean isLevelWith(long cleanedOffset) {
        return offset >= cleanedOffset;
    }
}
