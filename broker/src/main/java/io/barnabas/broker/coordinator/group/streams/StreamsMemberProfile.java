package io.barnabas.broker.coordinator.group.streams;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.barnabas.broker.coordinator.group.state.Caller;
import io.barnabas.protocol.coordinator.StreamsGroupMemberMetadataValue;
import io.barnabas.protocol.coordinator.StreamsGroupMemberMetadataValue.Endpoint;
import io.barnabas.protocol.coordinator.StreamsGroupMemberMetadataValue.KeyValue;
import io.barnabas.protocol.message.StreamsGroupHeartbeatRequest;

/**
 * What a member has said about itself.
 *
 * @param instanceId null for a dynamic member
 * @param endpoint where it answers interactive queries; null if nowhere
 */
record StreamsMemberProfile(
        String instanceId,
        String rackId,
        String clientId,
        String clientHost,
        int rebalanceTimeoutMs,
        int topologyEpoch,
        String processId,
        Endpoint endpoint,
        Map<String, String> tags) {
    static final StreamsMemberProfile NONE = new StreamsMemberProfile(null, null, "", "", -1, -1, "", null, Map.of());
    static final int TAG_BYTES = 150;

    static StreamsMemberProfile of(StreamsGroupMemberMetadataValue value) {
        var tags = new HashMap<String, String>();
        value.clientTags().forEach(tag -> tags.put(tag.key(), tag.value()));
        return new StreamsMemberProfile(
                value.instanceId(),
                value.rackId(),
                value.clientId(),
                value.clientHost(),
                value.rebalanceTimeoutMs(),
                value.topologyEpoch(),
                value.processId(),
                value.userEndpoint(),
                tags);
    }

    StreamsGroupMemberMetadataValue value() {
        var value = new StreamsGroupMemberMetadataValue()
                .instanceId(instanceId)
                .rackId(rackId)
                .clientId(clientId)
                .clientHost(clientHost)
                .rebalanceTimeoutMs(rebalanceTimeoutMs)
                .topologyEpoch(topologyEpoch)
                .processId(processId)
                .userEndpoint(endpoint);
        new TreeMap<>(tags).forEach((key, text) -> value.clientTags()
                .add(new KeyValue().key(key).value(text)));
        return value;
    }

    /** The profile after a heartbeat, which leaves out what has not changed. Only a join can remove the endpoint. */
    StreamsMemberProfile after(Caller caller, StreamsGroupHeartbeatRequest request) {
        var nextEndpoint = request.memberEpoch() == 0 ? null : endpoint;
        if (request.userEndpoint() != null) {
            nextEndpoint = new Endpoint()
                    .host(request.userEndpoint().host())
                    .port(request.userEndpoint().port());
        }
        var nextTags = tags;
        if (request.clientTags() != null) {
            nextTags = new HashMap<>();
            for (var tag : request.clientTags()) {
                nextTags.put(tag.key(), tag.value());
            }
        }
        return new StreamsMemberProfile(
                request.instanceId() == null ? instanceId : request.instanceId(),
                request.rackId() == null ? rackId : request.rackId(),
                caller.clientId(),
                caller.clientHost(),
                request.rebalanceTimeoutMs() == -1 ? rebalanceTimeoutMs : request.rebalanceTimeoutMs(),
                request.topology() == null ? topologyEpoch : request.topology().epoch(),
                request.processId() == null ? processId : request.processId(),
                nextEndpoint,
                nextTags);
    }

    /** Whether an assignor could tell the two apart. */
    boolean differsForAssignor(StreamsMemberProfile other) {
        return topologyEpoch != other.topologyEpoch
                || !Objects.equals(rackId, other.rackId)
                || !processId.equals(other.processId)
                || !tags.equals(other.tags);
    }

    long heapBytes() {
        long characters = Stream.of(instanceId, rackId, clientId, processId, endpoint == null ? null : endpoint.host())
                .filter(Objects::nonNull)
                .mapToLong(String::length)
                .sum();
        for (var tag : tags.entrySet()) {
            characters += tag.getKey().length() + tag.getValue().length();
        }
        return 2 * characters + (long) TAG_BYTES * tags.size();
    }
}
