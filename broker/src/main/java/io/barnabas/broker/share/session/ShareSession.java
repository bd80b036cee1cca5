package io.barnabas.broker.share.session;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.share.partition.SharePartition;
import io.barnabas.broker.share.partition.SharePartitions;
import io.barnabas.protocol.PartitionId;
import io.barnabas.protocol.Uuid;

/** The partitions of one member on this broker, and the epoch of its next request. Any thread. */
public final class ShareSession {
    private final String principal;
    private final String groupId;
    private final String memberId;
    private final Map<PartitionId, Entry> entries = new LinkedHashMap<>();
    private int nextEpoch = 1;
    private int fetches;
    private Runnable whenEnded = () -> {};
    private volatile boolean isEnded;

    /** Null while no request waits. */
    private Runnable endWait;

    /** One partition of the session. */
    public static final class Entry {
        private final PartitionId id;
        private volatile SharePartition share;
        private volatile boolean mustReport = true;

        private Entry(PartitionId id) {
            this.id = id;
        }

        public PartitionId id() {
            return id;
        }

        /**
         * Whether a response names the partition although it has no records: if it is new, has an error, or had one
         * last time. Call this once per response.
         */
        public boolean isReported(boolean hasError) {
            boolean reported = mustReport || hasError;
            mustReport = hasError;
            return reported;
        }
    }

    ShareSession(String principal, String groupId, String memberId) {
        this.principal = principal;
        this.groupId = groupId;
        this.memberId = memberId;
    }

    /** Who has opened the session. */
    String principal() {
        return principal;
    }

    public String groupId() {
        return groupId;
    }

    public String memberId() {
        return memberId;
    }

    /** Whether the session was closed or replaced. It gets no more records then. */
    public boolean isEnded() {
        return isEnded;
    }

    /** Sets a task that runs once, on any thread, when the session ends or if it has. It must not block. */
    public synchronized void whenEnded(Runnable task) {
        if (isEnded) {
            task.run();
        } else {
            whenEnded = task;
        }
    }

    /**
     * A request begins to wait. It holds all partitions of the session, although it has named few of them. So only the
     * last one may wait, and only while the session is counted.
     *
     * @param task ends the wait. It runs on any thread, and must not block
     */
    public synchronized void waits(Runnable task) {
        endWait();
        endWait = task;
        if (isEnded) {
            endWait();
        }
    }

    public synchronized void stopsWaiting(Runnable task) {
        if (task.equals(endWait)) {
            endWait = null;
        }
    }

    private void endWait() {
        if (endWait != null) {
            endWait.run();
            endWait = null;
        }
    }

    /** The partitions in the order for the next fetch. Each one comes first in its turn, so that none starves. */
    public synchronized List<Entry> nextOrder() {
        var order = new ArrayList<>(entries.values());
        if (!order.isEmpty()) {
            Collections.rotate(order, -Math.floorMod(fetches++, order.size()));
        }
        return order;
    }

    /** The share partition of an entry, which is loaded if need be; null if the entry has left the session. */
    public SharePartition shareOf(Entry entry, Partition partition, SharePartitions shares) {
        var known = entry.share;
        if (known != null && known.ending() == null) {
            return known;
        }
        synchronized (this) {
            if (entries.get(entry.id) != entry) {
                return null;
            }
            var share = shares.enter(groupId, partition);
            leave(entry);
            entry.share = share;
            return share;
        }
    }

    synchronized int size() {
        return entries.size();
    }

    /** Moves on to the next session epoch. Returns false if the request has a wrong epoch. */
    synchronized boolean advance(int epoch) {
        if (epoch != nextEpoch) {
            return false;
        }
        nextEpoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
        return true;
    }

    /** The member keeps its locks in the partitions that it forgets. */
    synchronized void update(Collection<PartitionId> added, Collection<PartitionId> forgotten) {
        for (var id : added) {
            entries.computeIfAbsent(id, Entry::new);
        }
        for (var id : forgotten) {
            var entry = entries.remove(id);
            if (entry != null) {
                leave(entry);
            }
        }
    }

    synchronized void end(boolean releasesRecords) {
        // First, so that a claim that reaches a worker after the release gets nothing.
        isEnded = true;
        for (var entry : entries.values()) {
            if (releasesRecords && entry.share != null) {
                entry.share.releaseAll(memberId);
            }
            leave(entry);
        }
        entries.clear();
        endWait();
        whenEnded.run();
    }

    private static void leave(Entry entry) {
        if (entry.share != null) {
            entry.share.leave();
            entry.share = null;
        }
    }

    synchronized List<Uuid> topicIds() {
        return entries.keySet().stream().map(PartitionId::topicId).distinct().toList();
    }
}
