package io.barnabas.storage.log;

import java.util.List;

/**
 * What the last compaction of a log has left that matters to other replicas, and to the next compaction.
 *
 * @param markerOffset below it, each transactional batch that is left stays until a later record replaces it. Others
 *     disappear at a different time on each replica: tombstones, and the empty last batch of a producer
 * @param heldRecords how many tombstones and needless markers must wait for other replicas
 * @param firstHeldOffset the offset of the first batch with one of them; {@link Long#MAX_VALUE} if there is none
 * @param waiting all tombstones and needless markers that are left; null if no compaction has counted them
 */
public record CompactionLeftovers(
        long markerOffset, long heldRecords, long firstHeldOffset, List<WaitingBytes> waiting) {
    /** For a log that was not compacted since it was loaded or truncated. */
    public static final CompactionLeftovers UNKNOWN = new CompactionLeftovers(0, 0, Long.MAX_VALUE, null);

    public boolean isCounted() {
        return waiting != null;
    }
}
