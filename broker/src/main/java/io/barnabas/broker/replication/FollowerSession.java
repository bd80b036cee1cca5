package io.barnabas.broker.replication;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.FetchRequest.FetchPartition;
import io.barnabas.protocol.message.FetchRequest.FetchTopic;
import io.barnabas.protocol.message.FetchRequest.ForgottenTopic;
import io.barnabas.protocol.message.FetchResponse;

/**
 * A follower's side of a fetch session (KIP-227): requests name only the partitions that changed since the last one.
 * Used for one request after the other.
 */
public final class FollowerSession {
    private static final int NONE = 0;

    private final Map<TopicIdPartition, FetchPartition> known = new HashMap<>();
    private int id = NONE;
    private int epoch;

    /** The topics of an old source of a mirror all have the id zero. */
    private record Topic(Uuid id, String name) {
        static Topic of(TopicIdPartition partition) {
            return new Topic(partition.topicId(), partition.topic());
        }
    }

    /** Whether the next request starts a new session, and so must name all partitions. */
    public boolean isNew() {
        return id == NONE;
    }

    /**
     * Adds partitions to a request, as far as the leader does not know their state already.
     *
     * @param changed those whose state may have changed since the last request; empty for one that is not wanted now
     */
    public void fill(FetchRequest request, Map<TopicIdPartition, Optional<FetchPartition>> changed) {
        var changes = changesOf(request);
        changed.forEach((partition, state) ->
                state.ifPresentOrElse(wanted -> changes.ask(partition, wanted), () -> changes.forget(partition)));
    }

    /** Like {@link #fill}, for one partition after the other. */
    SessionChanges changesOf(FetchRequest request) {
        return new SessionChanges(request.sessionId(id).sessionEpoch(epoch));
    }

    /** What one request changes in the session. It must not both ask for a partition and forget it. */
    final class SessionChanges {
        private final FetchRequest request;
        // Null until they are needed. Most requests have one topic, and forget nothing.
        private FetchTopic first;
        private Map<Topic, FetchTopic> others;
        private Map<Topic, ForgottenTopic> forgotten;

        private SessionChanges(FetchRequest request) {
            this.request = request;
        }

        void ask(TopicIdPartition partition, FetchPartition state) {
            if (!state.equals(known.put(partition, state))) {
                topicOf(partition).partitions().add(state);
            }
        }

        private FetchTopic topicOf(TopicIdPartition partition) {
            if (first == null) {
                first = topic(request, partition);
            }
            if (first.topicId().equals(partition.topicId()) && first.topic().equals(partition.topic())) {
                return first;
            }
            if (others == null) {
                others = new HashMap<>();
            }
            return others.computeIfAbsent(Topic.of(partition), absent -> topic(request, partition));
        }

        void forget(TopicIdPartition partition) {
            if (known.remove(partition) == null) {
                return;
            }
            if (forgotten == null) {
                forgotten = new HashMap<>();
            }
            forgotten
                    .computeIfAbsent(Topic.of(partition), absent -> forgottenTopic(request, partition))
                    .partitions()
                    .add(partition.partition());
        }
    }

    private static FetchTopic topic(FetchRequest request, TopicIdPartition partition) {
        var topic = new FetchTopic().topic(partition.topic()).topicId(partition.topicId());
        request.topics().add(topic);
        return topic;
    }

    private static ForgottenTopic forgottenTopic(FetchRequest request, TopicIdPartition partition) {
        var topic = new ForgottenTopic().topic(partition.topic()).topicId(partition.topicId());
        request.forgottenTopicsData().add(topic);
        return topic;
    }

    /** Notes the leader's response; after an error, the next request starts a new session. */
    public void answered(FetchResponse response) {
        if (response.errorCode() != ErrorCode.NONE.code()) {
            end();
        } else if (response.sessionId() != id || id == NONE) {
            id = response.sessionId();
            epoch = id == NONE ? 0 : 1;
            if (id == NONE) {
                known.clear();
            }
        } else {
            epoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
        }
    }

    /** Ends the session. The next request starts a new one with all partitions. */
    public void end() {
        known.clear();
        id = NONE;
        epoch = 0;
    }
}
