package io.barnabas.broker.handler.data;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;

import io.barnabas.broker.handler.data.FetchTarget.Key;
import io.barnabas.broker.partition.Waiters.Waiter;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.wire.WireWriter;

/**
 * The partitions that one Fetch request reads, and the session to which its response belongs: none, a new one, or an
 * existing one that gets an incremental response.
 *
 * @param targets empty for an incremental request, see {@link #toRead}
 * @param session the session of an incremental response; null otherwise
 * @param creates true if a session is to be created from this full request
 * @param error the session error to respond with; there are no targets then
 */
record FetchScope(
        List<FetchTarget> targets,
        FetchSession session,
        int epochAfter,
        boolean creates,
        boolean usesTopicIds,
        ErrorCode error) {
    private static final int INITIAL_EPOCH = 0;
    private static final int FINAL_EPOCH = -1;
    private static final short FIRST_TOPIC_ID_VERSION = 13;

    /** Finds the session that a request names and updates it with the request, or refuses the request. */
    static FetchScope of(FetchRequest request, short version, Fetcher fetcher, FetchSessions sessions, long nowMs) {
        boolean usesTopicIds = version >= FIRST_TOPIC_ID_VERSION;
        int epoch = request.sessionEpoch();
        if (epoch == INITIAL_EPOCH || epoch == FINAL_EPOCH) {
            if (request.sessionId() != FetchSessions.NONE && sessions.find(request.sessionId(), fetcher) != null) {
                sessions.remove(request.sessionId());
            }
            boolean creates = epoch == INITIAL_EPOCH && version >= 7;
            return new FetchScope(requested(request, usesTopicIds), null, 0, creates, usesTopicIds, ErrorCode.NONE);
        }
        FetchSession session = sessions.find(request.sessionId(), fetcher);
        if (session == null) {
            return refused(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
        }
        synchronized (session) {
            if (session.epoch() != epoch) {
                return refused(ErrorCode.INVALID_FETCH_SESSION_EPOCH);
            }
            if (session.usesTopicIds() != usesTopicIds) {
                return refused(ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR);
            }
            int weightBefore = session.weight();
            update(session, request);
            if (session.size() == 0) {
                sessions.remove(session.id());
                return new FetchScope(List.of(), null, 0, false, usesTopicIds, ErrorCode.NONE);
            }
            if (session.weight() != weightBefore && !sessions.recount(session)) {
                sessions.remove(session.id());
                return refused(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
            }
            session.used(nowMs);
            return new FetchScope(List.of(), session, session.epoch(), false, usesTopicIds, ErrorCode.NONE);
        }
    }

    /** The partitions that {@link #of} may return. The session stays as it is. */
    static List<FetchTarget> foreseen(FetchRequest request, short version, Fetcher fetcher, FetchSessions sessions) {
        var targets = requested(request, version >= FIRST_TOPIC_ID_VERSION);
        var session = request.sessionEpoch() > INITIAL_EPOCH ? sessions.find(request.sessionId(), fetcher) : null;
        if (session != null) {
            synchronized (session) {
                targets.addAll(session.all());
            }
        }
        return targets;
    }

    private static FetchScope refused(ErrorCode error) {
        return new FetchScope(List.of(), null, 0, false, false, error);
    }

    /** If the request names a partition twice, the last entry counts. */
    private static List<FetchTarget> requested(FetchRequest request, boolean usesTopicIds) {
        int count = 0;
        for (var topic : request.topics()) {
            count += topic.partitions().size();
        }
        var targets = new ArrayList<FetchTarget>(count);
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                var key = key(usesTopicIds, topic.topicId(), topic.topic(), partition.partition());
                targets.add(new FetchTarget(key, key.topic()).asked(partition));
            }
        }
        if (hashCodesDiffer(targets)) {
            return targets;
        }
        var byKey = new LinkedHashMap<Key, FetchTarget>();
        targets.forEach(target -> byKey.put(target.key(), target));
        return new ArrayList<>(byKey.values());
    }

    /** Rules out repeated partitions with a tenth of the memory of a map. */
    private static boolean hashCodesDiffer(List<FetchTarget> targets) {
        var codes = new int[targets.size()];
        Arrays.setAll(codes, i -> targets.get(i).key().hashCode());
        Arrays.sort(codes);
        for (int i = 1; i < codes.length; i++) {
            if (codes[i] == codes[i - 1]) {
                return false;
            }
        }
        return true;
    }

    private static void update(FetchSession session, FetchRequest request) {
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                var key = key(session.usesTopicIds(), topic.topicId(), topic.topic(), partition.partition());
                FetchTarget known = session.find(key);
                if (known == null) {
                    session.add(new FetchTarget(key, key.topic()).asked(partition));
                } else {
                    session.asked(known.asked(partition));
                }
            }
        }
        for (var topic : request.forgottenTopicsData()) {
            for (int partition : topic.partitions()) {
                session.forget(key(session.usesTopicIds(), topic.topicId(), topic.topic(), partition));
            }
        }
    }

    private static Key key(boolean usesTopicIds, Uuid id, String name, int partition) {
        return usesTopicIds ? new Key(id, null, partition) : new Key(Uuid.ZERO, name, partition);
    }

    boolean usesSessionOfFollower() {
        return session != null && session.isOfFollower();
    }

    boolean usesSessionOfConsumer() {
        return session != null && !session.isOfFollower();
    }

    /** Whether a later request uses the session. This one then gets an error, and must leave the changes to that one. */
    boolean isOvertaken() {
        return session != null && session.epoch() != epochAfter;
    }

    /** The partitions to read now. In a session, more may have changed since the request began to wait. */
    List<FetchTarget> toRead(RequestContext context, Fetcher fetcher, FetchReader reader, long nowNs) {
        if (session == null) {
            return targets;
        }
        synchronized (session) {
            return isOvertaken() ? List.of() : session.toRead(context, fetcher, reader, nowNs);
        }
    }

    /** See {@link ChangedPartitions#wake}. Precondition: there is a session. */
    void wake(Waiter fetch) {
        synchronized (session) {
            if (!isOvertaken()) {
                session.changed().wake(fetch);
            }
        }
    }

    /**
     * Builds the response. An incremental response leaves out unchanged partitions. These have no records, so there are
     * no files to release.
     *
     * @param fetcher who gets the response
     */
    FetchResponse answer(List<FetchedPartition> fetched, Fetcher fetcher, FetchSessions sessions, long nowMs) {
        if (error != ErrorCode.NONE) {
            return new FetchResponse().errorCode(error.code());
        }
        if (session != null) {
            session.countIdle();
            return incrementalAnswer(fetched);
        }
        int sessionId = FetchSessions.NONE;
        if (creates) {
            for (var one : fetched) {
                one.target().mustContain(one);
            }
            sessionId = sessions.create(targets, usesTopicIds, fetcher, nowMs);
        }
        return new FetchResponse().sessionId(sessionId).responses(byTopic(fetched));
    }

    /** The size that {@link #answer} would have, as Kafka counts it for quotas. The session stays as it is. */
    int answerBytes(List<FetchedPartition> fetched, short version) {
        var included = fetched;
        if (session != null) {
            synchronized (session) {
                included =
                        fetched.stream().filter(one -> one.target().isNews(one)).toList();
            }
        }
        var writer = new WireWriter();
        new FetchResponse().responses(byTopic(included)).write(writer, version);
        return Integer.BYTES + writer.sizeBytes();
    }

    /**
     * Builds a response without partitions, and releases the files of what was read. No session is created, and an
     * existing one remembers nothing as sent, so that the next response has all that this one would have had.
     */
    FetchResponse emptyAnswer(List<FetchedPartition> fetched) {
        fetched.forEach(FetchedPartition::drop);
        return session == null ? new FetchResponse().errorCode(error.code()) : incrementalAnswer(List.of());
    }

    private FetchResponse incrementalAnswer(List<FetchedPartition> fetched) {
        synchronized (session) {
            if (isOvertaken()) {
                fetched.forEach(FetchedPartition::drop);
                return new FetchResponse()
                        .sessionId(session.id())
                        .errorCode(ErrorCode.INVALID_FETCH_SESSION_EPOCH.code());
            }
            var included = new ArrayList<FetchedPartition>(fetched.size());
            for (var one : fetched) {
                if (one.target().mustContain(one)) {
                    included.add(one);
                }
                session.answered(one);
            }
            return new FetchResponse().sessionId(session.id()).responses(byTopic(included));
        }
    }

    /** Consecutive partitions of the same topic share one entry. */
    private static List<FetchResponse.FetchableTopicResponse> byTopic(List<FetchedPartition> fetched) {
        var topics = new ArrayList<FetchResponse.FetchableTopicResponse>(1);
        int next = 0;
        while (next < fetched.size()) {
            var first = fetched.get(next).target();
            int end = next + 1;
            while (end < fetched.size() && sameTopic(first, fetched.get(end).target())) {
                end++;
            }
            var partitions = new ArrayList<FetchResponse.PartitionData>(end - next);
            while (next < end) {
                partitions.add(fetched.get(next++).data());
            }
            topics.add(new FetchResponse.FetchableTopicResponse()
                    .topic(first.topic() == null ? "" : first.topic())
                    .topicId(first.topicId())
                    .partitions(partitions));
        }
        return topics;
    }

    private static boolean sameTopic(FetchTarget a, FetchTarget b) {
        return a.topicId().equals(b.topicId())
                && Objects.equals(a.key().topic(), b.key().topic());
    }
}
