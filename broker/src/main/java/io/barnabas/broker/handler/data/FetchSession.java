package io.barnabas.broker.handler.data;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

import io.barnabas.broker.handler.data.FetchTarget.Key;

/**
 * The partitions that a client fetches, remembered between its requests (KIP-227). Guarded by itself.
 *
 * <p>For a consumer, all partitions are read in the order of this list. A partition that returned records is moved to the
 * end, so that every partition gets its turn. For a follower, only those are read that may have {@link #changed}.
 */
final class FetchSession {
    private static final int NAME_CHARS_PER_PARTITION = 64;

    private final int id;
    private final String principal;
    private final boolean usesTopicIds;
    private final long createdMs;
    private final LinkedHashMap<Key, FetchTarget> targets = new LinkedHashMap<>();
    private final ChangedPartitions changed;
    private final int copied;
    private long activeEpoch = -1;
    private int epoch = 1;
    private long usedMs;
    /** Guarded by {@link FetchSessions}. */
    private int countedPartitions;

    private int weight;
    private FetchCall waiting;
    private boolean isClosed;

    /**
     * @param changed null for a consumer
     * @param copied how many partitions a follower can copy from this broker; 0 for a consumer
     */
    FetchSession(
            int id,
            String principal,
            boolean usesTopicIds,
            List<FetchTarget> targets,
            ChangedPartitions changed,
            int copied,
            long nowMs) {
        this.copied = copied;
        this.id = id;
        this.principal = principal;
        this.usesTopicIds = usesTopicIds;
        this.createdMs = nowMs;
        this.usedMs = nowMs;
        this.changed = changed;
        targets.forEach(this::add);
    }

    int id() {
        return id;
    }

    boolean belongsTo(Fetcher fetcher) {
        return principal.equals(fetcher.principal());
    }

    boolean usesTopicIds() {
        return usesTopicIds;
    }

    long createdMs() {
        return createdMs;
    }

    long usedMs() {
        return usedMs;
    }

    /** The epoch the next request must have. */
    int epoch() {
        return epoch;
    }

    /** Null for a consumer. */
    ChangedPartitions changed() {
        return changed;
    }

    /**
     * If the state of the follower's broker has changed, the next fetch must read all partitions, because the follower
     * may now get in sync.
     *
     * @param epoch the epoch of a follower that is neither fenced nor shutting down; otherwise −1
     */
    synchronized void followerIsActive(long epoch) {
        if (activeEpoch != epoch) {
            activeEpoch = epoch;
            targets.values().forEach(changed::add);
        }
    }

    int size() {
        return targets.size();
    }

    /** The number of partitions, with long names counted as further ones. */
    int weight() {
        return weight;
    }

    /** A client may name topics that do not exist, with up to 32,767 characters. */
    static int weightOf(FetchTarget target) {
        var name = target.key().topic();
        return name == null ? 1 : 1 + name.length() / NAME_CHARS_PER_PARTITION;
    }

    String principal() {
        return principal;
    }

    /** How many partitions a follower can copy from this broker; 0 for a consumer. */
    int copied() {
        return copied;
    }

    /** Remembers how many partitions {@link FetchSessions} has counted here. Returns the earlier number. */
    int counted(int now) {
        int before = countedPartitions;
        countedPartitions = now;
        return before;
    }

    /** The epoch after the given one. The largest epoch is followed by 1, because 0 and -1 have special meanings. */
    static int following(int epoch) {
        return epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
    }

    void used(long nowMs) {
        usedMs = nowMs;
        epoch = following(epoch);
    }

    FetchTarget find(Key key) {
        return targets.get(key);
    }

    void add(FetchTarget target) {
        targets.put(target.key(), target);
        weight += weightOf(target);
        asked(target);
    }

    /** The client has named the partition in a request. */
    void asked(FetchTarget target) {
        if (changed != null) {
            changed.add(target);
        }
    }

    void forget(Key key) {
        var target = targets.remove(key);
        if (target == null) {
            return;
        }
        weight -= weightOf(target);
        if (changed != null) {
            changed.forget(target);
        }
    }

    /** The session has ended; nothing is read for it any more. */
    synchronized void close() {
        isClosed = true;
        endWait();
        if (changed != null) {
            targets.values().forEach(changed::forget);
        }
    }

    /**
     * A consumer's request begins to wait. It holds all partitions of the session, although it has named few of them. So
     * only the last one may wait, and only while the session is counted.
     */
    synchronized void waits(FetchCall call) {
        endWait();
        waiting = call;
        if (isClosed) {
            endWait();
        }
    }

    synchronized void stopsWaiting(FetchCall call) {
        if (call.equals(waiting)) {
            waiting = null;
        }
    }

    private void endWait() {
        if (waiting != null) {
            waiting.endWait();
            waiting = null;
        }
    }

    List<FetchTarget> inOrder() {
        return new ArrayList<>(targets.values());
    }

    /** The response to the client contains what was read of this partition. */
    void answered(FetchedPartition fetched) {
        if (changed != null) {
            changed.answered(fetched);
        } else if (fetched.sizeBytes() > 0) {
            moveToEnd(fetched.target());
        }
    }

    private void moveToEnd(FetchTarget target) {
        if (targets.remove(target.key()) != null) {
            targets.put(target.key(), target);
        }
    }
}
