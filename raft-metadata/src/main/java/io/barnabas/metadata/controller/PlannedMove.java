package io.barnabas.metadata.controller;

import java.util.List;

import io.barnabas.protocol.Uuid;

/**
 * A reassignment that was planned on an earlier image, and is valid only while its partition is unchanged.
 *
 * @param partitionEpoch of the partition in that image
 * @param target the replicas that the partition should have; empty to cancel its reassignment
 */
public record PlannedMove(Uuid topicId, int partition, int partitionEpoch, List<Integer> target) {
    public PlannedMove {
        target = List.copyOf(target);
    }

    public boolean cancels() {
        return target.isEmpty();
    }
}
