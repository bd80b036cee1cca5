package io.barnabas.broker.replication;

import io.barnabas.broker.partition.Partition;
import io.barnabas.protocol.PartitionId;

/** A partition that is copied during one leader epoch. Its {@link ReplicaFetcher} guards the flags. */
final class FollowedPartition {
    final Partition partition;
    final int leaderEpoch;
    /** How responses name the partition. */
    final PartitionId place;
    /** Whether {@link CopiedPartitions} must look at it before the next request. */
    boolean changed;
    /** Whether {@link CopiedPartitions} counts it as unsettled. */
    boolean unsettled;
    /** The number of the last response that had this partition. */
    long lastResponse;
    /** Whether the partition is left out of requests, because of an error. */
    boolean paused;
    /** Whether it is left out of requests, because its part of an earlier response is not written yet. */
    boolean stalled;
    /** Whether a start at the tiered end has failed. It is then tried again only if there is no other way. */
    volatile boolean storeFailed;
    /** The number of errors since the last successful fetch. */
    int errors;
    /** The leader's high watermark in its last response. */
    volatile long highWatermark;

    FollowedPartition(Partition partition, int leaderEpoch) {
        this.partition = partition;
        this.place = PartitionId.of(partition.id());
        this.leaderEpoch = leaderEpoch;
    }

    /**
     * Whether the partition still has this leader. On the partition's worker, the result remains valid until the
     * current task ends.
     */
    boolean isCurrent() {
        var leadership = partition.leadership();
        return !leadership.local() && leadership.epoch() == leaderEpoch;
    }

    long lag() {
        return Math.max(0, highWatermark - partition.log().view().logEndOffset());
    }
}
