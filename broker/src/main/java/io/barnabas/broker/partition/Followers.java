package io.barnabas.broker.partition;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;

import io.barnabas.storage.log.LogView;
import io.barnabas.storage.runtime.Clock;

/**
 * Tracks the followers of a partition on its leader, during one leader epoch: how far each of them has copied the log,
 * and which are in sync. This determines the high watermark, and which replicas should join or leave the in-sync
 * replicas (ISR). Fetches report progress on any thread; everything else happens on the partition's worker.
 *
 * <p>Until the controller has answered a proposed change of the ISR, replicas that would join or leave it count as in
 * sync. The high watermark is therefore correct whatever the controller decides.
 */
final class Followers {
    private static final long NEVER = Long.MIN_VALUE;
    /** The precision of {@link Progress#caughtUpMs}. */
    private static final long PRECISION_MS = 500;

    private final int leaderId;
    private final int leaderEpoch;
    private final Replication cluster;
    private final Clock clock;
    /** The log end when this leader epoch began, or the lower offset at which a copy was restarted since. */
    private volatile long epochStartOffset;

    private final ConcurrentMap<Integer, Progress> progress = new ConcurrentHashMap<>();
    private volatile Isr isr;
    /** Where the log ended after the last append. Worker only. */
    private long logEndOffset;

    /**
     * The progress of one follower. It is replaced as a whole, so that fetches from before and after a restart of the
     * follower are not mixed.
     *
     * @param logStartOffset where the follower's log begins
     * @param logEndOffset the offset from which the follower fetched last; it has all records before it
     * @param leaderEndOffset the leader's log end at that time
     * @param caughtUpMs when the follower last had all records of the leader
     */
    private record Progress(
            long brokerEpoch,
            long logStartOffset,
            long logEndOffset,
            long leaderEndOffset,
            long fetchedMs,
            long caughtUpMs) {
        static Progress unknown(long nowMs, long caughtUpMs) {
            return new Progress(-1, -1, -1, Long.MAX_VALUE, nowMs, caughtUpMs);
        }

        Progress withoutLog() {
            return new Progress(brokerEpoch, -1, -1, leaderEndOffset, fetchedMs, caughtUpMs);
        }

        Progress caughtUpAt(long ms) {
            return new Progress(brokerEpoch, logStartOffset, logEndOffset, leaderEndOffset, fetchedMs, ms);
        }
    }

    /**
     * The in-sync replicas.
     *
     * @param proposed the change that the leader has requested from the controller; null if there is none
     */
    private record Isr(List<Integer> members, int partitionEpoch, List<Integer> proposed) {
        boolean mayContain(int broker) {
            return members.contains(broker) || proposed != null && proposed.contains(broker);
        }
    }

    /** At first, all members of the ISR count as caught up. */
    Followers(Leadership leadership, long epochStartOffset, Replication cluster, Clock clock) {
        this.leaderId = leadership.leaderId();
        this.leaderEpoch = leadership.epoch();
        this.cluster = cluster;
        this.clock = clock;
        this.epochStartOffset = epochStartOffset;
        this.logEndOffset = epochStartOffset;
        this.isr = new Isr(leadership.isr(), leadership.partitionEpoch(), null);
        long nowMs = steadyMs();
        for (int replica : leadership.replicas()) {
            if (replica != leaderId) {
                long caughtUpMs = leadership.isr().contains(replica) ? nowMs : NEVER;
                progress.put(replica, Progress.unknown(nowMs, caughtUpMs));
            }
        }
    }

    /** Applies a state from the metadata or the controller, unless it is older than the known one. */
    void update(List<Integer> replicas, List<Integer> members, int partitionEpoch) {
        if (partitionEpoch <= isr.partitionEpoch) {
            return;
        }
        isr = new Isr(members, partitionEpoch, null);
        progress.keySet().retainAll(replicas);
        for (int replica : replicas) {
            if (replica != leaderId) {
                progress.putIfAbsent(replica, Progress.unknown(steadyMs(), NEVER));
            }
        }
    }

    int leaderEpoch() {
        return leaderEpoch;
    }

    List<Integer> isr() {
        return isr.members;
    }

    int partitionEpoch() {
        return isr.partitionEpoch;
    }

    boolean isReplica(int broker) {
        return progress.containsKey(broker);
    }

    /** The offset from which a follower has fetched last; −1 if it has not fetched in this epoch. */
    long logEndOffset(int follower) {
        var state = progress.get(follower);
        return state == null ? -1 : state.logEndOffset;
    }

    /**
     * Whether the high watermark is unknown after an election, because followers have not yet confirmed the records of
     * earlier leaders.
     */
    boolean isCommitUnknown(long highWatermark) {
        return highWatermark < epochStartOffset;
    }

    /** The in-sync followers from which a consumer can read this offset, the one with the longest log first. */
    List<Integer> having(long offset) {
        return progress.entrySet().stream()
                .filter(follower -> isr.members.contains(follower.getKey())
                        && follower.getValue().logStartOffset <= offset
                        && follower.getValue().logEndOffset >= offset)
                .sorted(Comparator.<Map.Entry<Integer, Progress>>comparingLong(
                                follower -> -follower.getValue().logEndOffset)
                        .thenComparingLong(follower -> -follower.getValue().caughtUpMs))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The lowest log start offset of all live replicas. */
    long lowWatermark(long logStartOffset) {
        long lowest = logStartOffset;
        for (var follower : progress.entrySet()) {
            if (cluster.activeEpoch(follower.getKey()) >= 0) {
                lowest = Math.min(lowest, follower.getValue().logStartOffset);
            }
        }
        return lowest;
    }

    /**
     * Notes that a follower has all records before an offset. Any thread.
     *
     * @param logStartOffset where the follower's log begins
     * @param leaderEndOffset the leader's log end when it read the log for this fetch
     * @return false if the fetch is ignored, because it was sent before the follower restarted, or by a broker without
     *     a replica
     */
    boolean fetched(int follower, long brokerEpoch, long offset, long logStartOffset, long leaderEndOffset) {
        long nowMs = steadyMs();
        while (true) {
            var before = progress.get(follower);
            if (before == null || brokerEpoch < before.brokerEpoch) {
                return false;
            }
            long caughtUpMs = before.caughtUpMs;
            if (offset >= leaderEndOffset) {
                caughtUpMs = nowMs;
            } else if (offset >= before.leaderEndOffset) {
                caughtUpMs = Math.max(caughtUpMs, before.fetchedMs);
            }
            var now = new Progress(brokerEpoch, logStartOffset, offset, leaderEndOffset, nowMs, caughtUpMs);
            if (progress.replace(follower, before, now)) {
                return true;
            }
        }
    }

    /**
     * Called when records were appended. Followers that had the whole log before were caught up at least until their
     * last fetch. That fetch may not have named this partition, because fetches leave out unchanged partitions.
     */
    void appendedUpTo(long newLogEndOffset) {
        long before = logEndOffset;
        logEndOffset = newLogEndOffset;
        if (before == newLogEndOffset) {
            return;
        }
        long recentMs = steadyMs() - PRECISION_MS;
        for (var follower : progress.entrySet()) {
            var state = follower.getValue();
            if (state.logEndOffset >= before && state.caughtUpMs < recentMs) {
                long heardMs = cluster.lastHeardFromMs(follower.getKey());
                progress.computeIfPresent(
                        follower.getKey(), (id, now) -> now.caughtUpMs < heardMs ? now.caughtUpAt(heardMs) : now);
            }
        }
    }

    /** Called when the leader of a copy has emptied its log, which continues at this offset. */
    void restartedAt(long offset) {
        appendedUpTo(offset);
        epochStartOffset = Math.min(epochStartOffset, offset);
        // A follower that is beyond this offset does not have the records that will be stored before its own.
        for (int follower : progress.keySet()) {
            progress.computeIfPresent(
                    follower, (id, state) -> state.logEndOffset > offset ? state.withoutLog() : state);
        }
    }

    /** The lowest log end of the replicas that are in sync or may be; −1 if one of them has not fetched yet. */
    long inSyncEnd(long logEndOffset) {
        var now = isr;
        long lowest = logEndOffset;
        for (var follower : progress.entrySet()) {
            if (now.mayContain(follower.getKey())) {
                lowest = Math.min(lowest, follower.getValue().logEndOffset);
            }
        }
        return lowest;
    }

    /**
     * The offset up to which all in-sync replicas have the log. Replicas that have almost caught up count, too.
     * Otherwise the high watermark could always stay ahead of them.
     *
     * @param minInsyncReplicas with fewer replicas in sync, nothing more is committed (KIP-966)
     */
    long committedOffset(long logEndOffset, long highWatermark, int minInsyncReplicas) {
        var now = isr;
        if (now.members.size() < minInsyncReplicas) {
            return highWatermark;
        }
        long committed = logEndOffset;
        for (var follower : progress.entrySet()) {
            var state = follower.getValue();
            if (state.logEndOffset < committed
                    && (now.mayContain(follower.getKey())
                            || isCatchingUp(state) && isEligible(follower.getKey(), state))) {
                committed = state.logEndOffset;
            }
        }
        return Math.max(highWatermark, committed);
    }

    private boolean isCatchingUp(Progress state) {
        return wasCaughtUp(state, cluster.maxLagMs());
    }

    /** Whether a follower had all records of the leader at some time in the last {@code ms}. */
    private boolean wasCaughtUp(Progress state, long ms) {
        return state.caughtUpMs != NEVER && steadyMs() - state.caughtUpMs <= ms;
    }

    /**
     * Whether a follower may join the ISR: it is active, and the process that has fetched is the registered one. An
     * earlier process may have lost records since (KIP-903).
     */
    private boolean isEligible(int broker, Progress state) {
        return state.brokerEpoch >= 0 && state.brokerEpoch == cluster.activeEpoch(broker);
    }

    /** Whether a follower that is not in sync has now caught up. Any thread. */
    boolean mayJoin(int follower, LogView log) {
        var state = progress.get(follower);
        return state != null && !isr.mayContain(follower) && hasCaughtUp(state, log);
    }

    /** Whether a follower that is in sync may stay so. */
    private boolean keepsUp(Progress state, LogView log) {
        return state.logEndOffset == log.logEndOffset() || isCatchingUp(state);
    }

    /**
     * Whether a follower has all committed records and keeps up. Otherwise, while nothing is committed, a follower that
     * no longer fetches would join and leave the ISR again and again. If this log has deleted all records that the
     * follower has, the follower must delete them first, because nobody can check any more whether they were the same.
     */
    private boolean hasCaughtUp(Progress state, LogView log) {
        return keepsUp(state, log)
                && state.logEndOffset >= Math.max(log.highWatermark(), epochStartOffset)
                && (state.logEndOffset > log.logStartOffset() || state.logStartOffset >= log.logStartOffset());
    }

    /**
     * The in-sync replicas that the leader should request from the controller.
     *
     * @param minInsyncReplicas with fewer replicas in sync, the high watermark does not advance. Then a replica must
     *     have almost the whole log to join, and not only the committed records
     * @return null if no change is needed, or if the controller has not answered an earlier change yet
     */
    List<InSyncReplica> wantedIsr(LogView log, int minInsyncReplicas) {
        var now = isr;
        if (now.proposed != null) {
            return null;
        }
        boolean isCommitting = now.members.size() >= minInsyncReplicas;
        var wanted = new ArrayList<InSyncReplica>();
        for (int id : now.members) {
            var state = progress.get(id);
            if (state == null || keepsUp(state, log)) {
                wanted.add(new InSyncReplica(id, state == null ? InSyncReplica.ANY_EPOCH : state.brokerEpoch));
            }
        }
        int staying = wanted.size();
        progress.forEach((id, state) -> {
            if (!now.members.contains(id)
                    && hasCaughtUp(state, log)
                    && (isCommitting || state.logEndOffset >= state.leaderEndOffset || wasCaughtUp(state, PRECISION_MS))
                    && isEligible(id, state)) {
                wanted.add(new InSyncReplica(id, state.brokerEpoch));
            }
        });
        if (staying == now.members.size() && wanted.size() == staying) {
            return null;
        }
        // Apache Kafka's tools show them in this order.
        wanted.sort(Comparator.comparingInt(InSyncReplica::brokerId));
        return List.copyOf(wanted);
    }

    /** @param wanted the result of {@link #wantedIsr}. If it is null, the open proposal counts */
    boolean isGrowing(List<InSyncReplica> wanted) {
        var now = isr;
        return wanted == null
                ? now.proposed != null && !now.members.containsAll(now.proposed)
                : wanted.stream().anyMatch(replica -> !now.members.contains(replica.brokerId()));
    }

    /**
     * Lets no replica join before all wanted ones have the log up to an offset.
     *
     * @return null if no change is left
     */
    List<InSyncReplica> withoutEarlyJoins(List<InSyncReplica> wanted, long offset) {
        if (wanted.stream().map(InSyncReplica::brokerId).allMatch(id -> id == leaderId || logEndOffset(id) >= offset)) {
            return wanted;
        }
        var staying = wanted.stream()
                .filter(replica -> isr.members.contains(replica.brokerId()))
                .toList();
        return staying.size() == isr.members.size() ? null : staying;
    }

    /** Whether the ISR is that of this partition epoch, and no change is proposed. */
    boolean isSettledAt(int partitionEpoch) {
        return isr.partitionEpoch == partitionEpoch && isr.proposed == null;
    }

    void proposed(List<Integer> members) {
        isr = new Isr(isr.members, isr.partitionEpoch, members);
    }

    /** Forgets the proposed change, because the controller refused it. */
    void refused(int partitionEpoch) {
        if (partitionEpoch == isr.partitionEpoch) {
            isr = new Isr(isr.members, isr.partitionEpoch, null);
        }
    }

    private long steadyMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
    }

    @Override
    public String toString() {
        return isr + " " + progress;
    }
}
