package io.barnabas.broker.share.session;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

import io.barnabas.broker.pool.EvictingPool;
import io.barnabas.broker.pool.PoolSizes;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.PartitionId;
import io.barnabas.protocol.Uuid;

/**
 * The share sessions of this broker, by group and member. When their number or their memory is at the limit, the
 * principal that holds most is refused, and its oldest sessions make room for those of others. Any thread; the lock is
 * short.
 */
public final class ShareSessions {
    /** The epoch of the request that opens a session. */
    public static final int OPENING = 0;

    /** The epoch of the request that closes a session. */
    public static final int CLOSING = -1;

    private static final long SESSION_BYTES = 700;
    private static final long PARTITION_BYTES = 160;

    private final Map<Key, ShareSession> sessions = new LinkedHashMap<>();
    private final EvictingPool<ShareSession> slots;
    /** Sessions may name partitions that do not exist, so nothing else limits their memory. */
    private final EvictingPool<ShareSession> memory;

    private volatile int count;
    private volatile int partitions;
    private final LongAdder evictions = new LongAdder();

    /** Comparable, so that a hash map stays fast if a client sends names with the same hash code. */
    private record Key(String groupId, String memberId) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            return groupId.equals(other.groupId)
                    ? memberId.compareTo(other.memberId)
                    : groupId.compareTo(other.groupId);
        }
    }

    /**
     * The session of a request.
     *
     * @param session null if there is an error
     */
    public record Found(ErrorCode error, ShareSession session) {}

    public ShareSessions(int maxSessions) {
        this(maxSessions, PoolSizes.shareSessionBytes());
    }

    ShareSessions(int maxSessions, long maxBytes) {
        slots = new EvictingPool<>(maxSessions);
        memory = new EvictingPool<>(maxBytes);
    }

    public int count() {
        return count;
    }

    public long evictions() {
        return evictions.sum();
    }

    /** How many partitions all sessions have together. */
    public int partitions() {
        return partitions;
    }

    /** Opens a session. It replaces an older one of the member, who keeps its locks. */
    public synchronized Found open(String principal, String groupId, String memberId, Collection<PartitionId> added) {
        var key = new Key(groupId, memberId);
        var older = sessions.get(key);
        if (older != null) {
            remove(older, false);
        }
        var session = new ShareSession(principal, groupId, memberId);
        sessions.put(key, session);
        update(session, added, List.of());
        if (!takeMemory(session) || !madeRoom(slots.take(principal, session, 1))) {
            remove(session, false);
            return new Found(ErrorCode.SHARE_SESSION_LIMIT_REACHED, null);
        }
        count = sessions.size();
        return new Found(ErrorCode.NONE, session);
    }

    /** Finds the session of a later request and updates it. With {@link #CLOSING}, {@link #close} must follow. */
    public synchronized Found next(
            String groupId,
            String memberId,
            int epoch,
            Collection<PartitionId> added,
            Collection<PartitionId> forgotten) {
        var session = sessions.get(new Key(groupId, memberId));
        if (session == null) {
            return new Found(ErrorCode.SHARE_SESSION_NOT_FOUND, null);
        }
        if (epoch != CLOSING) {
            if (!session.advance(epoch)) {
                return new Found(ErrorCode.INVALID_SHARE_SESSION_EPOCH, null);
            }
            int sizeBefore = session.size();
            update(session, added, forgotten);
            if (session.size() != sizeBefore && !takeMemory(session)) {
                remove(session, true);
                return new Found(ErrorCode.SHARE_SESSION_LIMIT_REACHED, null);
            }
        }
        return new Found(ErrorCode.NONE, session);
    }

    /** Ends a session and releases the member's records in its partitions, unless it has ended before. */
    public synchronized void close(ShareSession session) {
        if (!session.isEnded()) {
            remove(session, true);
        }
    }

    public synchronized void closeAll() {
        List.copyOf(sessions.values()).forEach(this::close);
    }

    private boolean takeMemory(ShareSession session) {
        long bytes = SESSION_BYTES + 2L * session.groupId().length() + session.size() * PARTITION_BYTES;
        return madeRoom(memory.take(session.principal(), session, bytes));
    }

    private boolean madeRoom(List<ShareSession> evicted) {
        if (evicted != null) {
            evicted.forEach(this::close);
            evictions.add(evicted.size());
        }
        return evicted != null;
    }

    private void update(ShareSession session, Collection<PartitionId> added, Collection<PartitionId> forgotten) {
        int others = partitions - session.size();
        session.update(added, forgotten);
        partitions = others + session.size();
    }

    private void remove(ShareSession session, boolean releasesRecords) {
        sessions.remove(new Key(session.groupId(), session.memberId()));
        count = sessions.size();
        int others = partitions - session.size();
        partitions = others;
        slots.remove(session);
        memory.remove(session);
        session.end(releasesRecords);
    }

    /** The topics in a member's session; none if it has no session. */
    public synchronized List<Uuid> topicIds(String groupId, String memberId) {
        var session = sessions.get(new Key(groupId, memberId));
        return session == null ? List.of() : session.topicIds();
    }
}
