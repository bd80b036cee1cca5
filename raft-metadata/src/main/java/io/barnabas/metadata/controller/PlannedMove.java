package io.barnabas.metadata.controller;

import java.util.Map;
import java.util.Set;

import io.barnabas.metadata.image.ReplicaMove;
import io.barnabas.protocol.Uuid;

/**
 * A reassignment that was planned on an earlier image, and is valid only while its partition is unchanged.
 *
 * @param partitionEpoch of the partition in that image
 * @param begins null to cancel the reassignment of the partition
 */
public record PlannedMove(Uuid topicId, int partition, int partitionEpoch, ReplicaMove begins) {
    /** What became of some moves: those that were made, and why the heaps have no room for others. The rest is outdated. */
    public record Outcomes(Set<PlannedMove> accepted, Map<PlannedMove, String> lackingHeap) {}

    public boolean cancels() {
        return begins == null;
    }
}
