package io.barnabas.broker.replication;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

import io.barnabas.broker.partition.Partition;
import io.barnabas.protocol.PartitionId;
import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.FetchRequest.FetchPartition;

/** The partitions of one fetcher, and which of them its next request names. Its {@link ReplicaFetcher} guards it. */
final class CopiedPartitions {
    private static final int LASTING_ERRORS = 10;

    private final ReplicaFetchSettings settings;
    private final ReplicationThrottle throttle;
    private final Consumer<FollowedPartition> awaitReady;

    private final Map<TopicIdPartition, FollowedPartition> copies = new HashMap<>();
    /** Partitions whose state may have changed here since it was last told to the leader. */
    private final List<FollowedPartition> changed = new ArrayList<>();
    /** For how many partitions the leader must hear from this broker often, see {@link #isSettled}. */
    private int unsettled;
    /** What the leader is asked for, by the last request or an earlier one of the session. */
    private final Map<PartitionId, FollowedPartition> asked = new HashMap<>();

    /** @param awaitReady gets a partition that was just paused because it is not ready, see {@link #isReady} */
    CopiedPartitions(
            ReplicaFetchSettings settings, ReplicationThrottle throttle, Consumer<FollowedPartition> awaitReady) {
        this.settings = settings;
        this.throttle = throttle;
        this.awaitReady = awaitReady;
    }

    void add(FollowedPartition copy) {
        mark(copies.put(copy.partition.id(), copy));
        mark(copy);
    }

    void remove(TopicIdPartition partition) {
        mark(copies.remove(partition));
    }

    /** Forgets the copies. A response that is under way still finds those that were asked for. */
    void close() {
        copies.clear();
    }

    void markChanged(TopicIdPartition partition) {
        mark(copies.get(partition));
    }

    /** Does nothing for null. */
    private void mark(FollowedPartition copy) {
        if (copy != null && !copy.changed) {
            copy.changed = true;
            changed.add(copy);
        }
    }

    boolean isCopying(Partition partition, int leaderEpoch) {
        var known = copies.get(partition.id());
        return known != null && known.partition == partition && known.leaderEpoch == leaderEpoch;
    }

    int size() {
        return copies.size();
    }

    List<FollowedPartition> all() {
        return List.copyOf(copies.values());
    }

    /** A change of the leader causes a few errors too, so those do not count. */
    long failing() {
        return copies.values().stream()
                .filter(copy -> copy.errors >= LASTING_ERRORS)
                .count();
    }

    long maxLag() {
        return copies.values().stream().mapToLong(FollowedPartition::lag).max().orElse(0);
    }

    boolean areAllAmong(Set<FollowedPartition> some) {
        return some.containsAll(copies.values());
    }

    /** The copy for which the leader was asked; null if there is none. */
    FollowedPartition askedAt(PartitionId place) {
        return asked.get(place);
    }

    boolean isNoneAsked() {
        return asked.isEmpty();
    }

    /** Valid only directly after {@link #fill}. */
    boolean isAnyThrottled() {
        return !changed.isEmpty();
    }

    boolean areAllSettled() {
        return unsettled == 0;
    }

    /** Tells the leader what has changed. Afterwards only throttled partitions are marked as changed. */
    void fill(FetchRequest request, FollowerSession session) {
        if (session.isNew()) {
            asked.clear();
            copies.values().forEach(this::mark);
        }
        var changes = session.changesOf(request);
        int throttled = 0;
        for (int i = 0; i < changed.size(); i++) {
            var copy = changed.get(i);
            copy.changed = tell(copy, changes);
            if (copy.changed) {
                changed.set(throttled++, copy);
            }
        }
        while (changed.size() > throttled) {
            changed.remove(changed.size() - 1);
        }
    }

    /** Returns whether the throttle keeps the partition out of the request. */
    private boolean tell(FollowedPartition copy, FollowerSession.SessionChanges changes) {
        var current = copies.get(copy.partition.id());
        boolean isWanted = copy == current && !copy.paused && !copy.stalled;
        if (isWanted && !isReady(copy.partition)) {
            isWanted = false;
            copy.paused = true;
            awaitReady.accept(copy);
        }
        boolean mayCopy = isWanted && !copy.partition.isOffline();
        boolean isThrottled = mayCopy && isThrottled(copy);
        if (copy.unsettled != (mayCopy && !isSettled(copy))) {
            copy.unsettled = !copy.unsettled;
            unsettled += copy.unsettled ? 1 : -1;
        }
        // A copy that has replaced this one is marked too, and speaks for the partition.
        boolean isReplaced = current != null && current != copy;
        if (mayCopy && !isThrottled) {
            asked.put(copy.place, copy);
            changes.ask(copy.partition.id(), state(copy));
        } else if (!isReplaced) {
            asked.remove(copy.place);
            changes.forget(copy.partition.id());
        }
        return isThrottled;
    }

    /**
     * Whether this replica is in sync and all its records are committed, as far as this broker knows. Otherwise, it waits
     * for something that happens only when it sends a request: the leader lets it join the in-sync replicas, or tells it
     * a higher high watermark.
     */
    private boolean isSettled(FollowedPartition copy) {
        return copy.highWatermark >= copy.partition.log().view().logEndOffset()
                && copy.partition.leadership().isr().contains(settings.brokerId());
    }

    private FetchPartition state(FollowedPartition copy) {
        var log = copy.partition.log();
        int lastEpoch = log.latestEpoch().orElse(-1);
        // The leader needs it only for the records of earlier leaders. Each change of it would make a request longer.
        long highWatermark = lastEpoch < copy.leaderEpoch ? log.view().highWatermark() : Long.MAX_VALUE;
        return new FetchPartition()
                .highWatermark(highWatermark)
                .partition(copy.partition.id().partition())
                .currentLeaderEpoch(copy.leaderEpoch)
                .fetchOffset(log.view().logEndOffset())
                .lastFetchedEpoch(lastEpoch)
                .logStartOffset(log.view().logStartOffset())
                .partitionMaxBytes(settings.maxPartitionBytes());
    }

    /** Replicas in sync are never throttled, because producers wait for them. */
    private boolean isThrottled(FollowedPartition copy) {
        return throttle.delays(copy.partition.name())
                && !copy.partition.leadership().isr().contains(settings.brokerId());
    }

    /**
     * Whether a request may name a partition. It must not if this broker cannot store more records, or could not flush
     * those that it has. Otherwise the leader would count this replica as in sync.
     */
    boolean isReady(Partition partition) {
        return !partition.isDiskFull() && !partition.awaitsFlush() && !staysOutOfSync(partition);
    }

    /** A replica whose disk has hung would join the ISR and leave it again. It joins only if producers need it. */
    private boolean staysOutOfSync(Partition partition) {
        return partition.log().directory().diskState().hasHung()
                && !partition.leadership().isr().contains(settings.brokerId())
                && partition.insyncReplicas() >= partition.minInsyncReplicas();
    }
}
