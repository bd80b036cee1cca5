package io.barnabas.storage.compaction;

import java.util.Collection;

/**
 * Computes the {@link RemovalLimit} of a partition on its leader, during one leader epoch (decisions/0010). Not
 * thread-safe.
 */
public final class RemovalAgreement {
    /** All replicas have compacted the records that were written before this time. */
    private long compactedMs = Long.MIN_VALUE;
    /** The next value of {@link #compactedMs}, which is reached when all replicas have compacted up to this offset. */
    private long awaitedMs = Long.MIN_VALUE;

    private long awaitedOffset;

    /**
     * Returns how far every replica may remove markers and tombstones now.
     *
     * @param replicas the progress of all replicas. The leader's must be the oldest: it must have been read before the
     *     leader looked up who its followers are, and asked them. A follower that is added later, or loses its disk, then
     *     copies only what was compacted already
     * @param nowMs the time of day
     * @param logEndOffset the end of the leader's log at that time or later
     */
    public RemovalLimit limit(Collection<CompactionProgress> replicas, long nowMs, long logEndOffset) {
        long offset = replicas.stream()
                .mapToLong(CompactionProgress::cleanedOffset)
                .min()
                .orElseThrow();
        long markerOffset = replicas.stream()
                .mapToLong(CompactionProgress::markerOffset)
                .min()
                .orElseThrow();
        if (offset >= awaitedOffset) {
            compactedMs = awaitedMs;
            awaitedMs = nowMs;
            awaitedOffset = logEndOffset;
        }
        return new RemovalLimit(offset, Math.min(offset, markerOffset), compactedMs);
    }
}
