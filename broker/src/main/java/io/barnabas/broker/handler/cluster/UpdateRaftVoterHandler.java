package io.barnabas.broker.handler.cluster;

import java.util.concurrent.CompletionStage;

import io.barnabas.broker.client.access.Operation;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.ControllerCall;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Declaration;
import io.barnabas.broker.request.Handler;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.UpdateRaftVoterRequest;
import io.barnabas.protocol.message.UpdateRaftVoterResponse;

/**
 * API 82 · UpdateRaftVoter · v0. A voter of the metadata quorum has new listeners (KIP-853). Our own controllers send
 * ControllerRegistration instead.
 */
public final class UpdateRaftVoterHandler implements Handler<UpdateRaftVoterRequest> {
    private final ControllerCall<UpdateRaftVoterRequest, UpdateRaftVoterResponse> controller;

    public UpdateRaftVoterHandler(ControllerCall<UpdateRaftVoterRequest, UpdateRaftVoterResponse> controller) {
        this.controller = controller;
    }

    @Override
    public ApiKey api() {
        return ApiKey.UPDATE_RAFT_VOTER;
    }

    @Override
    public Declaration declaration() {
        return new Declaration(Access.cluster(Operation.CLUSTER_ACTION), Cost.HIGH, Ordering.ONE_AT_A_TIME);
    }

    @Override
    public CompletionStage<UpdateRaftVoterResponse> handle(RequestContext context, UpdateRaftVoterRequest request) {
        return controller.ask(context, request);
    }

    @Override
    public UpdateRaftVoterResponse failure(RequestContext context, UpdateRaftVoterRequest request, ErrorCode error) {
        return new UpdateRaftVoterResponse().errorCode(error.code());
    }
}
