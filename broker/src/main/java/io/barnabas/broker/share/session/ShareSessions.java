package io.barnabas.broker.share.session;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.protocol.ErrorCode;

/** The share sessions of this broker, by group and member. A full set evicts nobody. Any thread; the lock is short. */
public final class ShareSessions {
    /** The epoch of the request that opens a session. */
    public static final int OPENING = 0;

    /** The epoch of the request that closes a session. */
    public static final int CLOSING = -1;

    /** For all sessions together. They may name partitions that do not exist, so nothing else limits their memory. */
    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 16;

    private static final long PARTITION_BYTES = 160;

    private final Map<Key, ShareSession> sessions = new LinkedHashMap<>();
    private final int maxSessions;
    private volatile int count;
    private volatile int partitions;
    private long nameBytes;

    private record Key(String groupId, String memberId) {}

    /**
     * The session of a request.
     *
     * @param session null if there is an error
     */
    public record Found(ErrorCode error, ShareSession session) {}

    public ShareSessions(int maxSessions) {
        this.maxSessions = maxSessions;
    }

    public int count() {
        return count;
    }

    /** How many partitions all sessions have together. */
    public int partitions() {
        return partitions;
    }

    /** Opens a session. It replaces an older one of the member, who keeps its locks. */
    public synchronized Found open(String groupId, String memberId, Collection<PartitionId> added) {
        var key = new Key(groupId, memberId);
        var older = sessions.get(key);
        if (older != null) {
            remove(older, false);
        }
        if (sessions.size() >= maxSessions || exceedsMemory(added.size(), bytesOf(groupId))) {
            return new Found(ErrorCode.SHARE_SESSION_LIMIT_REACHED, null);
        }
        var session = new ShareSession(groupId, memberId);
        sessions.put(key, session);
        nameBytes += bytesOf(groupId);
        count = sessions.size();
        update(session, added, List.of());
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
            update(session, added, forgotten);
            if (exceedsMemory(0, 0)) {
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

    private boolean exceedsMemory(long morePartitions, long moreNameBytes) {
        return (partitions + morePartitions) * PARTITION_BYTES + nameBytes + moreNameBytes > MAX_BYTES;
    }

    private static long bytesOf(String name) {
        return 2L * name.length();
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
        nameBytes -= bytesOf(session.groupId());
        session.end(releasesRecords);
    }
}
