package io.barnabas.broker.handler.group;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.request.ResourceType;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.OffsetCommitRequest.OffsetCommitRequestTopic;
import io.barnabas.protocol.message.OffsetCommitResponse;
import io.barnabas.protocol.message.OffsetCommitResponse.OffsetCommitResponsePartition;
import io.barnabas.protocol.message.OffsetCommitResponse.OffsetCommitResponseTopic;

/** The topics of one commit: the partitions that the client may commit, and the errors for the others. */
final class CommittedTopics {
    private final RequestContext context;
    private final Cluster cluster;
    private final boolean byId;
    private final List<OffsetCommitRequestTopic> accepted = new ArrayList<>();
    private final OffsetCommitResponse response = new OffsetCommitResponse();
    /** The response's entries, one for each topic. */
    private final Map<Object, OffsetCommitResponseTopic> answered = new LinkedHashMap<>();

    /** @param byId whether the request names its topics by id */
    CommittedTopics(RequestContext context, Cluster cluster, boolean byId) {
        this.context = context;
        this.cluster = cluster;
        this.byId = byId;
    }

    /** Looks up the names and ids of the topics, and which of their partitions exist and may be read by the client. */
    void resolve(List<OffsetCommitRequestTopic> topics) {
        for (var topic : topics) {
            resolve(topic);
        }
    }

    private void resolve(OffsetCommitRequestTopic topic) {
        if (byId) {
            String name = cluster.topicName(topic.topicId());
            if (name == null) {
                refuse(topic, ErrorCode.UNKNOWN_TOPIC_ID);
                return;
            }
            topic.name(name);
        }
        if (!context.allows(AclOperation.READ, ResourceType.TOPIC, topic.name())) {
            refuse(topic, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
            return;
        }
        if (!byId) {
            topic.topicId(cluster.topicId(topic.name()));
            if (topic.topicId().equals(Uuid.ZERO)) {
                refuse(topic, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
                return;
            }
        }
        var valid = new OffsetCommitRequestTopic().name(topic.name()).topicId(topic.topicId());
        for (var partition : topic.partitions()) {
            if (cluster.contains(new TopicPartition(topic.name(), partition.partitionIndex()))) {
                valid.partitions().add(partition);
            } else {
                refuse(topic, partition.partitionIndex(), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
            }
        }
        if (!valid.partitions().isEmpty()) {
            accepted.add(valid);
        }
    }

    /** Refuses accepted topics after all. */
    void refuseIf(Predicate<String> isRefused, ErrorCode error) {
        for (var each = accepted.iterator(); each.hasNext(); ) {
            var topic = each.next();
            if (isRefused.test(topic.name())) {
                refuse(topic, error);
                each.remove();
            }
        }
    }

    /** The partitions that the client may commit, with the names and ids of their topics. */
    List<OffsetCommitRequestTopic> accepted() {
        return accepted;
    }

    /** The response for the other partitions. */
    OffsetCommitResponse refused() {
        return response;
    }

    /** The whole response, after the coordinator has answered for the accepted partitions. */
    OffsetCommitResponse withRefused(OffsetCommitResponse ofAccepted) {
        if (response.topics().isEmpty()) {
            return ofAccepted;
        }
        for (var topic : ofAccepted.topics()) {
            answer(topic.name(), topic.topicId()).partitions().addAll(topic.partitions());
        }
        return response;
    }

    private OffsetCommitResponseTopic answer(String name, Uuid id) {
        return answered.computeIfAbsent(byId ? id : name, key -> {
            var topic = new OffsetCommitResponseTopic().name(name).topicId(id);
            response.topics().add(topic);
            return topic;
        });
    }

    private void refuse(OffsetCommitRequestTopic topic, int partition, ErrorCode error) {
        answer(topic.name(), topic.topicId())
                .partitions()
                .add(new OffsetCommitResponsePartition()
                        .partitionIndex(partition)
                        .errorCode(error.code()));
    }

    private void refuse(OffsetCommitRequestTopic topic, ErrorCode error) {
        for (var partition : topic.partitions()) {
            refuse(topic, partition.partitionIndex(), error);
        }
    }
}
