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
import io.barnabas.protocol.message.RemoveRaftVoterRequest;
import io.barnabas.protocol.message.RemoveRaftVoterResponse;

/** API 81 · RemoveRaftVoter · v0. Removes a controller from the voters of the metadata quorum (KIP-853). */
public final class RemoveRaftVoterHandler implements Handler<RemoveRaftVoterRequest> {
    private final ControllerCall<RemoveRaftVoterRequest, RemoveRaftVoterResponse> controller;

    public RemoveRaftVoterHandler(ControllerCall<RemoveRaftVoterRequest, RemoveRaftVoterResponse> controller) {
        this.controller = controller;
    }

    @Override
    public ApiKey api() {
        return ApiKey.REMOVE_RAFT_VOTER;
    }

    @Override
    public Declaration declaration() {
        return new Declaration(Access.cluster(Operation.ALTER), Cost.HIGH, Ordering.ONE_AT_A_TIME);
    }

    @Override
    public CompletionStage<RemoveRaftVoterResponse> handle(RequestContext context, RemoveRaftVoterRequest request) {
        return controller.ask(context, request);
    }

    @Override
    public RemoveRaftVoterResponse failure(RequestContext context, RemoveRaftVoterRequest request, ErrorCode error) {
        return new RemoveRaftVoterResponse().errorCode(error.code()).errorMessage(error.message());
    }
}
