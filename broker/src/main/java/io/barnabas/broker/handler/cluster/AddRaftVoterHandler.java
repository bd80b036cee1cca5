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
import io.barnabas.protocol.message.AddRaftVoterRequest;
import io.barnabas.protocol.message.AddRaftVoterResponse;
import io.barnabas.protocol.message.ApiKey;

/** API 80 · AddRaftVoter · v0–1. Adds a running controller to the voters of the metadata quorum (KIP-853). */
public final class AddRaftVoterHandler implements Handler<AddRaftVoterRequest> {
    private final ControllerCall<AddRaftVoterRequest, AddRaftVoterResponse> controller;

    public AddRaftVoterHandler(ControllerCall<AddRaftVoterRequest, AddRaftVoterResponse> controller) {
        this.controller = controller;
    }

    @Override
    public ApiKey api() {
        return ApiKey.ADD_RAFT_VOTER;
    }

    @Override
    public Declaration declaration() {
        return new Declaration(Access.cluster(Operation.ALTER), Cost.HIGH, Ordering.ONE_AT_A_TIME);
    }

    @Override
    public CompletionStage<AddRaftVoterResponse> handle(RequestContext context, AddRaftVoterRequest request) {
        return controller.ask(context, request);
    }

    @Override
    public AddRaftVoterResponse failure(RequestContext context, AddRaftVoterRequest request, ErrorCode error) {
        return new AddRaftVoterResponse().errorCode(error.code()).errorMessage(error.message());
    }
}
