package io.barnabas.metadata.controller;

import io.barnabas.metadata.image.ReplicaMove;
import io.barnabas.protocol.Uuid;

/**
 * A reassignment that was planned on an earlier image, and is valid only while its partition is unchanged.
 *
 * @param partitionEpoch of the partition in that image
 * @param begins null to cancel the reassignment of the partition
 */
public record PlannedMove(Uuid topicId, int partition, int partitionEpoch, ReplicaMove begins) {
    public boolean cancels() {
        return begins == null;
    }
}
