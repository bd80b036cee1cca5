package io.barnabas.broker.coordinator.group.state;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.Set;

import io.barnabas.protocol.coordinator.ConsumerGroupMemberMetadataValue;
import io.barnabas.protocol.coordinator.ConsumerGroupMemberMetadataValue.ClassicMemberMetadata;
import io.barnabas.protocol.message.ConsumerGroupHeartbeatRequest;

/**
 * The properties of a consumer group's member that the member itself sends. Immutable.
 *
 * @param instanceId null for a dynamic member
 * @param rackId null if unknown
 * @param rebalanceTimeoutMs -1 if unknown
 * @param topics topics to which the member subscribes by name
 * @param regex regular expression by which the member subscribes; null or empty for none
 * @param assignor the server-side assignor that the member asks for; null if it does not ask for one
 * @param classic further data of a member that speaks the classic protocol; null for other members
 */
public record MemberProfile(
        String instanceId,
        String rackId,
        int rebalanceTimeoutMs,
        String clientId,
        String clientHost,
        Set<String> topics,
        String regex,
        String assignor,
        ClassicMemberMetadata classic) {
    /** Approximate heap size of a topic to which a member subscribes, without its name. */
    public static final int TOPIC_BYTES = 100;

    static final MemberProfile UNKNOWN = new MemberProfile(null, null, -1, "", "", Set.of(), "", null, null);

    public static MemberProfile of(ConsumerGroupMemberMetadataValue value) {
        return new MemberProfile(
                value.instanceId(),
                value.rackId(),
                value.rebalanceTimeoutMs(),
                value.clientId(),
                value.clientHost(),
                new HashSet<>(value.subscribedTopicNames()),
                value.subscribedTopicRegex(),
                value.serverAssignor(),
                value.classicMemberMetadata());
    }

    public ConsumerGroupMemberMetadataValue toRecord() {
        var names = new ArrayList<>(topics);
        names.sort(null);
        return new ConsumerGroupMemberMetadataValue()
                .instanceId(instanceId)
                .rackId(rackId)
                .rebalanceTimeoutMs(rebalanceTimeoutMs)
                .clientId(clientId)
                .clientHost(clientHost)
                .subscribedTopicNames(names)
                .subscribedTopicRegex(regex)
                .serverAssignor(assignor)
                .classicMemberMetadata(classic);
    }

    /**
     * The profile after a heartbeat. Fields that the heartbeat leaves out stay as they are. Returns the same object if
     * nothing changed.
     */
    public MemberProfile after(Caller caller, ConsumerGroupHeartbeatRequest request) {
        boolean silent = request.instanceId() == null
                && request.rackId() == null
                && request.rebalanceTimeoutMs() == -1
                && request.subscribedTopicNames() == null
                && request.subscribedTopicRegex() == null
                && request.serverAssignor() == null;
        if (silent && classic == null && clientId.equals(caller.clientId()) && clientHost.equals(caller.clientHost())) {
            return this;
        }
        var next = new MemberProfile(
                request.instanceId() == null ? instanceId : request.instanceId(),
                request.rackId() == null ? rackId : request.rackId(),
                request.rebalanceTimeoutMs() == -1 ? rebalanceTimeoutMs : request.rebalanceTimeoutMs(),
                caller.clientId(),
                caller.clientHost(),
                request.subscribedTopicNames() == null ? topics : new HashSet<>(request.subscribedTopicNames()),
                request.subscribedTopicRegex() == null ? regex : request.subscribedTopicRegex(),
                request.serverAssignor() == null ? assignor : request.serverAssignor(),
                null);
        return equals(next) ? this : next;
    }

    /** Approximate heap size of the member without its assignment. */
    long heapBytes() {
        long bytes = Member.OBJECT_BYTES + Member.bytesOfTexts(clientId, regex, instanceId, rackId);
        for (String topic : topics) {
            bytes += TOPIC_BYTES + 2L * topic.length();
        }
        if (classic != null) {
            for (var protocol : classic.supportedProtocols()) {
                bytes += Member.PROTOCOL_BYTES + Member.bytesOfTexts(protocol.name()) + protocol.metadata().length;
            }
        }
        return bytes;
    }

    boolean isStatic() {
        return instanceId != null;
    }

    public boolean speaksClassic() {
        return classic != null;
    }

    public boolean hasRegex() {
        return isRegex(regex);
    }

    static boolean isRegex(String regex) {
        return regex != null && !regex.isEmpty();
    }
}
