package io.barnabas.broker.replication;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

import io.barnabas.broker.partition.Partition;
import io.barnabas.protocol.PartitionId;
import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.message.FetchRequest.FetchPartition;

/** The partitions of one fetcher, and which of them its next request names. Its {@link ReplicaFetcher} guards it. */
final class CopiedPartitions {
    private static final int LASTING_ERRORS = 10;

    private final ReplicaFetchSettings settings;
    private final ReplicationThrottle throttle;
    private final Consumer<FollowedPartition> awaitReady;

    private final Map<TopicIdPartition, FollowedPartition> copies = new HashMap<>();
    /** Partitions whose state may have changed here since it was last told to the leader. */
    private final Set<TopicIdPartition> changed = new LinkedHashSet<>();
    /** Partitions for which the leader must hear from this broker often, see {@link #isSettled}. */
    private final Set<TopicIdPartition> unsettled = new HashSet<>();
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
        copies.put(copy.partition.id(), copy);
        changed.add(copy.partition.id());
    }

    void remove(TopicIdPartition partition) {
        copies.remove(partition);
        changed.add(partition);
    }

    /** Forgets the copies. A response that is under way still finds those that were asked for. */
    void close() {
        copies.clear();
    }

    void markChanged(TopicIdPartition partition) {
        changed.add(partition);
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

    /** Valid only directly after {@link #lookAtChanged}. */
    boolean isAnyThrottled() {
        return !changed.isEmpty();
    }

    boolean areAllSettled() {
        return unsettled.isEmpty();
    }

    /**
     * The states to tell the leader; empty for a partition that is not copied now. Afterwards only throttled partitions are
     * marked as changed.
     */
    Map<TopicIdPartition, Optional<FetchPartition>> lookAtChanged(boolean isNewSession) {
        if (isNewSession) {
            asked.clear();
            changed.addAll(copies.keySet());
        }
        var states = new LinkedHashMap<TopicIdPartition, Optional<FetchPartition>>();
        var throttled = new ArrayList<TopicIdPartition>();
        for (var id : changed) {
            var copy = copies.get(id);
            if (copy != null && !copy.paused && !copy.stalled && !isReady(copy.partition)) {
                copy.paused = true;
                awaitReady.accept(copy);
            }
            boolean mayCopy = copy != null && !copy.paused && !copy.stalled && !copy.partition.isOffline();
            boolean isThrottled = mayCopy && isThrottled(copy);
            if (mayCopy && !isSettled(copy)) {
                unsettled.add(id);
            } else {
                unsettled.remove(id);
            }
            if (mayCopy && !isThrottled) {
                asked.put(PartitionId.of(id), copy);
                states.put(id, Optional.of(state(copy)));
            } else {
                asked.remove(PartitionId.of(id));
                states.put(id, Optional.empty());
            }
            if (isThrottled) {
                throttled.add(id);
            }
        }
        changed.clear();
        changed.addAll(throttled);
        return states;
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
        return new FetchPartition()
                .partition(copy.partition.id().partition())
                .currentLeaderEpoch(copy.leaderEpoch)
                .fetchOffset(log.view().logEndOffset())
                .lastFetchedEpoch(log.latestEpoch().orElse(-1))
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
    static boolean isReady(Partition partition) {
        return !partition.isDiskFull() && !partition.awaitsFlush();
    }
}
