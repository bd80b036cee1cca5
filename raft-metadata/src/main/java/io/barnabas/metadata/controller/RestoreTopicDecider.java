package io.barnabas.metadata.controller;

import java.util.ArrayList;
import java.util.List;

import io.barnabas.metadata.controller.decision.Decision;
import io.barnabas.metadata.controller.decision.Refusal;
import io.barnabas.metadata.controller.decision.SchemaTopicRules;
import io.barnabas.metadata.controller.decision.TopicNames;
import io.barnabas.metadata.controller.mirror.MirrorRefusals;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.CreateTopicsRequest.CreatableReplicaAssignment;
import io.barnabas.protocol.message.CreateTopicsRequest.CreatableTopic;
import io.barnabas.protocol.message.CreateTopicsRequest.CreatableTopicConfig;
import io.barnabas.protocol.message.RestoreTopicRequest;
import io.barnabas.protocol.message.RestoreTopicResponse;
import io.barnabas.protocol.metadata.PartitionRecord;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * Creates a topic or further partitions for stray logs: RestoreTopic (API 1012, our own). Each partition gets one
 * replica, so that no empty replica can be elected before it has copied the log.
 */
final class RestoreTopicDecider {
    private final TopicsDecider topics;
    private final EffectiveConfigs configs;

    RestoreTopicDecider(TopicsDecider topics, EffectiveConfigs configs) {
        this.topics = topics;
        this.configs = configs;
    }

    Decision<RestoreTopicResponse> restore(MetadataImage image, RestoreTopicRequest request) {
        var records = new ArrayList<ApiMessage>();
        var refusal = invalid(request);
        if (refusal == null) {
            refusal = request.firstPartition() == 0 ? create(image, request, records) : grow(image, request, records);
        }
        if (refusal != null) {
            return Decision.nothing(
                    new RestoreTopicResponse().errorCode(refusal.error().code()).errorMessage(refusal.message()));
        }
        if (request.validateOnly()) {
            return Decision.nothing(new RestoreTopicResponse());
        }
        for (var record : records) {
            if (record instanceof PartitionRecord partition) {
                partition.leaderEpoch(request.leaderEpoch());
            }
        }
        var note = "RestoreTopic: " + request.leaders().size() + " partitions of " + request.name();
        return new Decision<>(records, new RestoreTopicResponse(), note);
    }

    private static Refusal invalid(RestoreTopicRequest request) {
        if (request.leaders().size() + request.configs().size() >= Decision.MAX_RECORDS) {
            return Refusal.tooLarge();
        }
        // Half of the epochs stay, so that the partitions can go on for ever.
        boolean hasEpoch = request.leaderEpoch() >= 0 && request.leaderEpoch() <= Integer.MAX_VALUE / 2;
        // Ids without an upper half are reserved, for example that of the metadata log.
        boolean hasId = request.topicId().mostSignificantBits() != 0;
        return hasEpoch
                        && hasId
                        && !request.leaders().isEmpty()
                        && !request.name().equals(TopicNames.METADATA_TOPIC)
                ? null
                : Refusal.invalidRequest("The name, the topic id, the leader epoch or the partitions are invalid.");
    }

    private Refusal create(MetadataImage image, RestoreTopicRequest request, List<ApiMessage> records) {
        var owner = image.topics().byId(request.topicId());
        if (owner != null) {
            return new Refusal(
                    ErrorCode.TOPIC_ALREADY_EXISTS, "Topic '" + owner.name() + "' has the id " + owner.id() + ".");
        }
        var topic = new CreatableTopic().name(request.name()).numPartitions(-1).replicationFactor((short) -1);
        for (int leader : request.leaders()) {
            var assignment = new CreatableReplicaAssignment()
                    .partitionIndex(topic.assignments().size())
                    .brokerIds(List.of(leader));
            topic.assignments().add(assignment);
        }
        for (var config : request.configs()) {
            topic.configs().add(new CreatableTopicConfig().name(config.name()).value(config.value()));
        }
        var creation = topics.create(image, topic, request::topicId, configs.heapRoom(image), count -> true);
        records.addAll(creation.records());
        var error = ErrorCode.of(creation.result().errorCode());
        return error == ErrorCode.NONE
                ? null
                : new Refusal(error, creation.result().errorMessage());
    }

    private Refusal grow(MetadataImage image, RestoreTopicRequest request, List<ApiMessage> records) {
        var topic = image.topics().byId(request.topicId());
        if (topic == null
                || !topic.name().equals(request.name())
                || topic.partitionCount() != request.firstPartition()) {
            return new Refusal(
                    ErrorCode.INVALID_PARTITIONS, "Topic '" + request.name() + "' has changed. Ask for a new plan.");
        }
        var mirrored = MirrorRefusals.ofNewPartitions(
                image, topic.name(), topic.partitionCount() + request.leaders().size());
        if (mirrored != null) {
            return mirrored;
        }
        var ofRegistry = SchemaTopicRules.refusal(image, topic.name(), "get more partitions");
        if (ofRegistry != null) {
            return ofRegistry;
        }
        var partitions = new ArrayList<PartitionRecord>();
        for (int leader : request.leaders()) {
            var invalid = Assignments.refusal(image.cluster(), List.of(leader), -1);
            int number = topic.partitionCount() + partitions.size();
            var partition = Assignments.create(image.cluster(), topic.id(), number, List.of(leader));
            if (invalid != null || partition == null) {
                return Refusal.invalidAssignment(invalid != null ? invalid : "Broker " + leader + " is fenced.");
            }
            partitions.add(partition);
        }
        records.addAll(partitions);
        return configs.heapRoom(image).addPartitions(topic.name(), partitions);
    }
}
