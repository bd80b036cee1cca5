package io.barnabas.broker.handler.data;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;

import io.barnabas.broker.pool.EvictingPool;
import io.barnabas.broker.pool.PoolSizes;
import io.barnabas.broker.telemetry.BeanType;
import io.barnabas.broker.telemetry.MetricSink;
import io.barnabas.broker.telemetry.MetricSource;
import io.barnabas.protocol.Uuid;

/**
 * The fetch sessions, at most {@code max.incremental.fetch.session.cache.slots}. If all slots are taken, a new session
 * replaces one that was not used for two minutes, or else a smaller one that is older than two minutes. The number of
 * partitions in all sessions is limited, too, because clients may name any number of them. At either limit, the principal
 * that holds most makes room for another. Any thread; one short lock.
 *
 * <p>Clients cannot take the place of followers. Each broker of the cluster may have one session per fetcher, outside of
 * both limits, as long as it names no more partitions than it can copy from here. A client with
 * CLUSTER_ACTION can pretend to be a follower, but gains no more than that.
 */
public final class FetchSessions implements MetricSource {
    static final int NONE = 0;
    private static final long EVICTABLE_AFTER_MS = 120_000;
    /** Approximate heap size of a partition in a session, with its watch, if each is of another topic. */
    private static final int PARTITION_BYTES = 400;

    private static final long MAX_PARTITIONS = PoolSizes.fetchSessionBytes() / PARTITION_BYTES;

    private final int maxSessions;
    private final long maxPartitions;
    private final IntUnaryOperator copiedBy;
    private final Supplier<Uuid> ids;
    /** The least recently used session comes first. */
    private final LinkedHashMap<Integer, FetchSession> byUse = new LinkedHashMap<>(16, 0.75f, true);
    /** The ids of the followers' sessions, by {@link Fetcher#followerKey}. Each fetcher has one session. */
    private final Map<Long, Integer> ofFollowers = new HashMap<>();
    // These two only tell who makes room. They have no sessions of followers.
    private final EvictingPool<Integer> slotHolders = new EvictingPool<>(Long.MAX_VALUE);
    private final EvictingPool<Integer> partitionHolders = new EvictingPool<>(Long.MAX_VALUE);
    /** The number of partitions in all sessions, without those that followers can copy. */
    private volatile long partitions;

    private final LongAdder evictions = new LongAdder();

    /**
     * @param maxSessions 0 or more; with 0 there are no sessions, which the protocol allows
     * @param copiedBy how many partitions a broker can copy from this one at most; 0 if there is no such broker
     * @param ids creates random ids
     */
    public FetchSessions(int maxSessions, IntUnaryOperator copiedBy, Supplier<Uuid> ids) {
        this(maxSessions, MAX_PARTITIONS, copiedBy, ids);
    }

    /** @param maxPartitions the largest number of partitions in all sessions */
    FetchSessions(int maxSessions, long maxPartitions, IntUnaryOperator copiedBy, Supplier<Uuid> ids) {
        this.copiedBy = copiedBy;
        this.ids = ids;
        this.maxSessions = maxSessions;
        this.maxPartitions = maxPartitions;
    }

    /** Null if there is no session with this id, or if it belongs to another principal. */
    synchronized FetchSession find(int id, Fetcher fetcher) {
        var session = byUse.get(id);
        return session != null && session.belongsTo(fetcher) ? session : null;
    }

    void remove(int id) {
        FetchSession removed;
        synchronized (this) {
            removed = take(id);
        }
        if (removed != null) {
            removed.close();
        }
    }

    private FetchSession evict(int id) {
        evictions.increment();
        return take(id);
    }

    private synchronized FetchSession take(int id) {
        var removed = byUse.remove(id);
        if (removed != null) {
            partitions -= removed.counted(0);
            slotHolders.remove(id);
            partitionHolders.remove(id);
        }
        return removed;
    }

    /** Counts the partitions of a session again. Returns false if it has grown and there is no room for it any more. */
    synchronized boolean recount(FetchSession session) {
        if (!byUse.containsKey(session.id())) {
            return true;
        }
        int counts = Math.max(0, session.weight() - session.copied());
        int more = counts - session.counted(counts);
        if (session.copied() == 0) {
            slotHolders.take(session.principal(), session.id(), 1);
            partitionHolders.take(session.principal(), session.id(), counts);
        }
        partitions += more;
        return more <= 0 || partitions <= maxPartitions;
    }

    @Override
    public void list(MetricSink sink) {
        var bean = BeanType.server("FetchSessionCache");
        sink.add(bean.intGauge("NumIncrementalFetchSessions", "Fetch sessions"), this::size);
        sink.add(
                bean.longGauge("NumIncrementalFetchPartitionsCached", "Partitions in fetch sessions"),
                this::cachedPartitions);
        sink.add(
                bean.meter(
                        "IncrementalFetchSessionEvictionsPerSec",
                        "evictions",
                        "Fetch sessions that made room for others"),
                evictions::sum);
    }

    private synchronized long cachedPartitions() {
        return byUse.values().stream().mapToLong(FetchSession::size).sum();
    }

    synchronized int size() {
        return byUse.size();
    }

    /**
     * Creates a session. Returns its id, or {@link #NONE} if there is no room. An earlier session of the same fetcher
     * ends: its process or its connection has.
     */
    int create(List<FetchTarget> targets, boolean usesTopicIds, Fetcher fetcher, long nowMs) {
        // They are closed without the lock of this object, because whoever has that of a session may need this one.
        var ended = new ArrayList<FetchSession>();
        int id = create(targets, usesTopicIds, fetcher, nowMs, ended);
        ended.forEach(FetchSession::close);
        return id;
    }

    private synchronized int create(
            List<FetchTarget> targets, boolean usesTopicIds, Fetcher fetcher, long nowMs, List<FetchSession> ended) {
        int copied = fetcher.isFollower() ? copiedBy.applyAsInt(fetcher.brokerId()) : 0;
        var former = copied > 0 ? take(ofFollowers.getOrDefault(fetcher.followerKey(), NONE)) : null;
        if (former != null) {
            ended.add(former);
        }
        int counts =
                Math.max(0, targets.stream().mapToInt(FetchSession::weightOf).sum() - copied);
        boolean hasSlot = byUse.size() < maxSessions || copied > 0 && maxSessions > 0;
        if (!hasSlot || !hasRoomFor(counts)) {
            hasSlot |= evictFor(targets.size(), nowMs, ended);
        }
        while (!hasSlot || !hasRoomFor(counts)) {
            var yielding = hasRoomFor(counts)
                    ? slotHolders.evictFor(fetcher.principal(), 1)
                    : partitionHolders.evictFor(fetcher.principal(), counts);
            if (yielding == null) {
                return NONE;
            }
            ended.add(evict(yielding));
            hasSlot = true;
        }
        int id;
        do {
            id = ids.get().hashCode() & Integer.MAX_VALUE;
        } while (id == NONE || byUse.containsKey(id));

        var session =
                new FetchSession(id, fetcher.principal(), usesTopicIds, targets, fetcher.isFollower(), copied, nowMs);
        byUse.put(id, session);
        recount(session);
        if (copied > 0) {
            ofFollowers.put(fetcher.followerKey(), id);
        }
        return id;
    }

    /** For how many more partitions there is memory. Needs no lock. */
    long freePartitions() {
        return Math.max(0, maxPartitions - partitions);
    }

    private boolean hasRoomFor(int more) {
        return partitions + more <= maxPartitions;
    }

    private boolean evictFor(int size, long nowMs, List<FetchSession> ended) {
        FetchSession smallest = null;
        for (FetchSession session : byUse.values()) {
            if (nowMs - session.usedMs() > EVICTABLE_AFTER_MS) {
                ended.add(evict(session.id()));
                return true;
            }
            boolean settled = nowMs - session.createdMs() > EVICTABLE_AFTER_MS && session.copied() == 0;
            if (settled && session.size() < size && (smallest == null || session.size() < smallest.size())) {
                smallest = session;
            }
        }
        if (smallest != null) {
            ended.add(evict(smallest.id()));
        }
        return smallest != null;
    }
}
