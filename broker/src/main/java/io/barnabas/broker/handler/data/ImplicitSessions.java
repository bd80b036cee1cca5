package io.barnabas.broker.handler.data;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.barnabas.broker.request.Connection;
import io.barnabas.protocol.message.FetchRequest;

/**
 * The {@link ImplicitSession} of each connection. They use the memory that {@link FetchSessions} leaves free, and give it
 * back when that needs it. A consumer that gets none only costs more CPU. Any thread.
 */
final class ImplicitSessions {
    /** With one partition, there is nothing to skip. */
    private static final int MIN_PARTITIONS = 2;
    /** The memory of a session without partitions, in partitions. */
    private static final int EMPTY_WEIGHT = 3;

    private final FetchSessions sessions;
    /** Changed only with the lock of this object, like {@link #counted}. */
    private final Map<Connection, ImplicitSession> byConnection = new ConcurrentHashMap<>();

    private volatile long counted;

    ImplicitSessions(FetchSessions sessions) {
        this.sessions = sessions;
    }

    /** The session that this request may use now; null if there is none. Called on the connection's thread. */
    ImplicitSession acquire(Connection connection, FetchRequest request, Fetcher fetcher) {
        if (counted > sessions.freePartitions()) {
            makeRoom();
        }
        long weight = fetcher.isFollower() || !FetchScope.isWithoutSession(request) ? 0 : weightOf(request);
        if (weight == 0) {
            return null;
        }
        var session = byConnection.get(connection);
        // Its tables do not shrink, so a session counts with its largest request.
        if (session == null || session.counted < weight) {
            if (!reserve(connection, fetcher, weight)) {
                return null;
            }
            connection.whenClosed(this, () -> end(connection));
            session = byConnection.get(connection);
        }
        return session != null && session.tryUse() ? session : null;
    }

    /** 0 if a session is not worth it. */
    private static long weightOf(FetchRequest request) {
        long partitions = 0;
        long weight = 0;
        for (var topic : request.topics()) {
            partitions += topic.partitions().size();
            weight += (long) topic.partitions().size() * FetchSession.weightOfName(topic.topic());
        }
        // The kept response adds a quarter to each partition.
        return partitions < MIN_PARTITIONS ? 0 : EMPTY_WEIGHT + weight + partitions / 4;
    }

    private synchronized boolean reserve(Connection connection, Fetcher fetcher, long weight) {
        var session = byConnection.get(connection);
        long total = counted + weight - (session == null ? 0 : session.counted);
        if (total > sessions.freePartitions()) {
            return false;
        }
        counted = total;
        byConnection.computeIfAbsent(connection, first -> new ImplicitSession(fetcher.principal())).counted = weight;
        return true;
    }

    private void makeRoom() {
        for (var holders = byConnection.keySet().iterator();
                holders.hasNext() && counted > sessions.freePartitions(); ) {
            end(holders.next());
        }
    }

    private void end(Connection connection) {
        ImplicitSession ended;
        synchronized (this) {
            ended = byConnection.remove(connection);
            if (ended == null) {
                return;
            }
            counted -= ended.counted;
        }
        ended.close();
    }
}
