package io.barnabas.broker.handler.streams;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.coordinator.group.streams.StreamsProtocol;
import io.barnabas.broker.groups.GroupCoordinator;
import io.barnabas.broker.groups.streams.StreamsGroups;
import io.barnabas.broker.request.AbstractHandler;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.request.ResourceType;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.StreamsGroupTopologyDescriptionUpdateRequest;
import io.barnabas.protocol.message.StreamsGroupTopologyDescriptionUpdateResponse;

/**
 * API 93 · StreamsGroupTopologyDescriptionUpdate · v0. A member that a heartbeat has asked for it sends the description of
 * its topology (KIP-1331), which StreamsGroupDescribe then returns.
 */
final class StreamsGroupTopologyDescriptionUpdateHandler
        extends AbstractHandler<StreamsGroupTopologyDescriptionUpdateRequest> {
    private static final Access ACCESS = Access.to(
            AclOperation.READ,
            ResourceType.GROUP,
            (StreamsGroupTopologyDescriptionUpdateRequest request) -> request.groupId());

    private final GroupCoordinator coordinator;
    private final StreamsGroups streams;

    StreamsGroupTopologyDescriptionUpdateHandler(GroupCoordinator coordinator, StreamsGroups streams) {
        super(ApiKey.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE, ACCESS, Cost.PER_ENTRY, Ordering.ONE_AT_A_TIME);
        this.coordinator = coordinator;
        this.streams = streams;
    }

    @Override
    public CompletionStage<StreamsGroupTopologyDescriptionUpdateResponse> handle(
            RequestContext context, StreamsGroupTopologyDescriptionUpdateRequest request) {
        var off = streams.refusal();
        if (off.isPresent() || !streams.storesDescriptions()) {
            return CompletableFuture.completedFuture(failure(context, request, ErrorCode.UNSUPPORTED_VERSION)
                    .errorMessage(off.orElse("Topology descriptions are not stored. Set " + StreamsGroups.PLUGIN_KEY
                            + " to " + StreamsGroups.BUILT_IN_STORE + ".")));
        }
        if (request.memberId().trim().isEmpty() || request.groupId().trim().isEmpty()) {
            return CompletableFuture.completedFuture(failure(context, request, ErrorCode.INVALID_REQUEST)
                    .errorMessage("The ids of group and member must not be empty."));
        }
        return coordinator.ask(
                request.groupId(),
                (shard, now, pending) -> shard.protocol(StreamsProtocol.class).updateDescription(now, request, pending),
                error -> failure(context, request, error));
    }

    @Override
    public StreamsGroupTopologyDescriptionUpdateResponse failure(
            RequestContext context, StreamsGroupTopologyDescriptionUpdateRequest request, ErrorCode error) {
        return new StreamsGroupTopologyDescriptionUpdateResponse().errorCode(error.code());
    }
}
