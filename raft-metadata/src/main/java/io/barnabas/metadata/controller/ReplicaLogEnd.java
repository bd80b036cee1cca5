package io.barnabas.metadata.controller;

import java.util.List;

import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.protocol.PartitionId;
import io.barnabas.protocol.message.ReplicaLogEndsRequest.ReportedEpoch;
import io.barnabas.protocol.message.ReplicaLogEndsRequest.ReportedLog;

/**
 * Where a replica's log ends, as its broker has reported.
 *
 * @param currentLeaderEpoch the epoch in which the partition had no leader. The report says nothing about a later one
 * @param lastEpoch the leader epoch of the last record; −1 if the log has none
 * @param intact whether the broker knows that it has lost no record, if it was the last leader
 * @param reliable whether the log ends with a record, and is known not to be an old copy
 * @param epochs the last leader epochs that have records
 */
record ReplicaLogEnd(
        int currentLeaderEpoch,
        int lastEpoch,
        long endOffset,
        boolean intact,
        boolean reliable,
        List<ReportedEpoch> epochs) {
    /**
     * No checksum covers the epoch of a batch. One that the partition has not reached yet must be damage, so such a log is
     * compared by its end offset alone.
     */
    static ReplicaLogEnd of(ReportedLog log, boolean intact) {
        return log.lastEpoch() > log.currentLeaderEpoch()
                ? new ReplicaLogEnd(log.currentLeaderEpoch(), -1, log.endOffset(), false, false, List.of())
                : new ReplicaLogEnd(
                        log.currentLeaderEpoch(),
                        log.lastEpoch(),
                        log.endOffset(),
                        intact,
                        log.reliable(),
                        log.epochs());
    }

    /**
     * Whether this log is more complete. A leader begins its epoch with all committed records, so what only a log with
     * an earlier epoch has was not committed before the later one. See {@link #overrules} for the time after it.
     */
    boolean isAheadOf(ReplicaLogEnd other) {
        boolean epochsDecide = lastEpoch != other.lastEpoch && lastEpoch >= 0 && other.lastEpoch >= 0;
        return epochsDecide ? lastEpoch > other.lastEpoch : endOffset > other.endOffset;
    }

    /**
     * Whether this log, which must be the last leader's, shows that the later epochs of another were never committed. It
     * does if it has an older record where one of them begins. That record may have been committed since, because a
     * leader needs no record of its own epoch for that.
     */
    boolean overrules(ReplicaLogEnd other) {
        return reliable
                && lastEpoch >= 0
                && other.epochs.stream()
                        .anyMatch(start -> start.epoch() > lastEpoch && start.startOffset() < endOffset);
    }

    /** Whether a log with a later epoch has another record where this one has its last. */
    boolean contradicts(ReplicaLogEnd later) {
        return lastEpoch >= 0
                && lastEpoch < later.lastEpoch
                && later.epochs.stream()
                        .filter(start -> start.startOffset() < endOffset)
                        .reduce((earlier, next) -> next)
                        .filter(start -> start.epoch() != lastEpoch)
                        .isPresent();
    }

    /** Whether the partition is still in the epoch of this report. */
    boolean isCurrent(MetadataImage image, PartitionId id) {
        var topic = image.topics().byId(id.topicId());
        var partition = topic == null ? null : topic.partition(id.partition());
        return partition != null
                && partition.leader() == PartitionImage.NO_LEADER
                && partition.leaderEpoch() == currentLeaderEpoch;
    }
}
