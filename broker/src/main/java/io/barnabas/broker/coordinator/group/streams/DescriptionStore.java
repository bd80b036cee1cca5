package io.barnabas.broker.coordinator.group.streams;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

import io.barnabas.broker.coordinator.group.state.Groups;
import io.barnabas.broker.coordinator.group.state.Refusal;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.StreamsGroupDescribeResponse;
import io.barnabas.protocol.message.StreamsGroupDescribeResponse.DescribedGroup;
import io.barnabas.protocol.message.StreamsGroupTopologyDescriptionUpdateRequest;
import io.barnabas.protocol.message.StreamsGroupTopologyDescriptionUpdateRequest.TopologyDescriptionNode;
import io.barnabas.protocol.wire.WireReader;
import io.barnabas.protocol.wire.WireWriter;

/**
 * Keeps the description of each group's topology (KIP-1331) in memory, beside the group. It vanishes with the group, and
 * a new coordinator asks a member for it again (decisions/0025).
 */
final class DescriptionStore {
    static final int MAX_BYTES = 1024 * 1024;

    private static final byte SOURCE = 1;
    private static final byte PROCESSOR = 2;
    private static final byte SINK = 3;
    private static final byte NOT_STORED = 1;
    private static final byte AVAILABLE = 3;

    /** A description is encoded alike in these versions of the update and of the response that returns it. */
    private static final short UPDATE_VERSION = 0;

    private static final short DESCRIBE_VERSION = 1;

    private final Groups groups;

    DescriptionStore(Groups groups) {
        this.groups = groups;
    }

    /** Returns null if the description is stored. */
    Refusal update(StreamsGroupTopologyDescriptionUpdateRequest request) {
        var found = groups.find(request.groupId());
        if (!(found instanceof StreamsGroup group)) {
            return HeartbeatAdmission.noSuchGroup(request.groupId(), found);
        } else if (group.member(request.memberId()) == null) {
            return HeartbeatAdmission.unknownMember(request.groupId(), request.memberId());
        } else if (group.topology() == null || group.topology().epoch() != request.topologyEpoch()) {
            return new Refusal(
                    ErrorCode.INVALID_REQUEST,
                    "The group's topology does not have epoch " + request.topologyEpoch() + ".");
        }
        var description = request.topologyDescription();
        var nodes = new ArrayList<TopologyDescriptionNode>();
        description.subtopologies().forEach(subtopology -> nodes.addAll(subtopology.nodes()));
        description.globalStores().forEach(store -> nodes.addAll(List.of(store.source(), store.processor())));
        if (nodes.stream().anyMatch(node -> node.nodeType() < SOURCE || node.nodeType() > SINK)) {
            return new Refusal(ErrorCode.INVALID_REQUEST, "A node must be a source, a processor or a sink.");
        }
        nodes.forEach(DescriptionStore::keepFieldsOfItsType);
        var encoded = new WireWriter();
        description.write(encoded, UPDATE_VERSION);
        if (encoded.sizeBytes() > MAX_BYTES) {
            group.memory().descriptionRefused = true;
            return failed("The description has " + encoded.sizeBytes() + " bytes, but the limit is " + MAX_BYTES + ".");
        } else if (groups.accounts().refusalOf(group.id(), encoded.sizeBytes(), 0) != null) {
            return failed("The coordinator has no memory for the description.");
        }
        group.memory().description = encoded.toByteArray();
        group.recount();
        return null;
    }

    private static void keepFieldsOfItsType(TopologyDescriptionNode node) {
        node.sourceTopics(node.nodeType() == SOURCE ? node.sourceTopics() : List.of())
                .stores(node.nodeType() == PROCESSOR ? node.stores() : List.of())
                .sinkTopic(node.nodeType() == SINK ? node.sinkTopic() : null);
    }

    private static Refusal failed(String why) {
        return new Refusal(ErrorCode.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED, why);
    }

    static DescribedGroup attach(StreamsGroup group, DescribedGroup described) {
        byte[] stored = group.memory().description;
        return stored == null
                ? described.topologyDescriptionStatus(NOT_STORED)
                : described
                        .topologyDescriptionStatus(AVAILABLE)
                        .topologyDescription(StreamsGroupDescribeResponse.TopologyDescription.read(
                                new WireReader(ByteBuffer.wrap(stored)), DESCRIBE_VERSION));
    }
}
