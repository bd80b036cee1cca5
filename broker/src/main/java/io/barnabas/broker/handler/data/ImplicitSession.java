package io.barnabas.broker.handler.data;

import java.util.ArrayList;
import java.util.List;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.FetchRequest.FetchPartition;
import io.barnabas.protocol.message.FetchRequest.FetchTopic;
import io.barnabas.protocol.message.FetchResponse;

/**
 * A fetch session for a consumer that asks for none, such as librdkafka. Each of its requests is compared with the last
 * one, and only what has changed is read. The response repeats what the last one said about the other partitions, so the
 * client sees no difference. Guarded by its {@link FetchSession}.
 */
final class ImplicitSession {
    private final FetchSession session;
    /** In the order of the last request. */
    private List<FetchTarget> targets = new ArrayList<>();
    /** Empty between requests. It swaps with {@link #targets}. */
    private List<FetchTarget> named = new ArrayList<>();

    private long metadataIndex;
    private boolean isInUse;
    /** Its part of the sessions' memory, in partitions. Guarded by {@link ImplicitSessions}. */
    volatile long counted;

    ImplicitSession(String principal) {
        session = new FetchSession(FetchSessions.NONE, principal, false, List.of(), false, 0, 0);
    }

    /** Returns false if another request still uses the session. */
    boolean tryUse() {
        synchronized (session) {
            boolean wasFree = !isInUse;
            isInUse = true;
            return wasFree;
        }
    }

    /** Gives the session the partitions of a request, in its order. Precondition: {@link #tryUse} has succeeded. */
    FetchScope update(FetchRequest request, boolean usesTopicIds, long newMetadataIndex) {
        synchronized (session) {
            long firstTurn = session.nextTurn();
            takePartitions(request, usesTopicIds, firstTurn);
            var former = targets;
            targets = named;
            named = former;
            if (targets.size() < session.size()) {
                former.stream()
                        .filter(target -> target.watch().turn < firstTurn)
                        .forEach(target -> session.forget(target.key()));
            }
            former.clear();
            if (metadataIndex != newMetadataIndex) {
                metadataIndex = newMetadataIndex;
                // A real session keeps the name of a deleted topic. This client must get UNKNOWN_TOPIC_ID.
                for (var target : targets) {
                    target.topic(target.key().topic());
                    session.asked(target);
                }
            }
            return new FetchScope(targets, session, this, session.epoch(), false, usesTopicIds, ErrorCode.NONE);
        }
    }

    private void takePartitions(FetchRequest request, boolean usesTopicIds, long firstTurn) {
        int expected = 0;
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                var target = targetOf(topic, partition, usesTopicIds, expected);
                if (target == null) {
                    var key = FetchTarget.Key.of(usesTopicIds, topic.topicId(), topic.topic(), partition.partition());
                    target = new FetchTarget(key, key.topic()).asked(partition);
                    session.add(target);
                    append(target);
                    continue;
                }
                if (!target.isAsked(partition)) {
                    session.asked(target.asked(partition));
                }
                // A partition that is named twice keeps its first place.
                if (target.watch().turn < firstTurn) {
                    expected = target.watch().place + 1;
                    append(target);
                }
            }
        }
    }

    /** Clients keep the order of their partitions or rotate it, so few need a lookup. Null for a new one. */
    private FetchTarget targetOf(FetchTopic topic, FetchPartition partition, boolean usesTopicIds, int expected) {
        if (expected < targets.size() && targets.get(expected).key().is(usesTopicIds, topic, partition.partition())) {
            return targets.get(expected);
        }
        return session.find(FetchTarget.Key.of(usesTopicIds, topic.topicId(), topic.topic(), partition.partition()));
    }

    private void append(FetchTarget target) {
        session.moveToEnd(target);
        target.watch().place = named.size();
        named.add(target);
    }

    /** A response with all partitions of the request. The session stays as it is. */
    FetchResponse responseWith(List<FetchedPartition> fetched) {
        synchronized (session) {
            var all = new FetchResponse.PartitionData[targets.size()];
            for (int i = 0; i < all.length; i++) {
                all[i] = targets.get(i).watch().idleData;
            }
            for (int i = 0; i < fetched.size(); i++) {
                all[fetched.get(i).target().watch().place] = fetched.get(i).data();
            }
            return new FetchResponse().responses(FetchScope.byTopic(all, targets::get));
        }
    }

    /** Ends the request. The client gets these partitions. */
    void answered(List<FetchedPartition> fetched) {
        synchronized (session) {
            for (int i = 0; i < fetched.size(); i++) {
                var one = fetched.get(i);
                one.target().watch().idleData = one.isAtEnd() ? one.data() : null;
                session.answered(one);
            }
            isInUse = false;
        }
    }

    /** A request that uses the session stops waiting, and gets its whole response. */
    void close() {
        session.close();
    }
}
