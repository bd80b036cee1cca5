package io.barnabas.broker.handler.controller;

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
import io.barnabas.protocol.message.AllocateProducerIdsRequest;
import io.barnabas.protocol.message.AllocateProducerIdsResponse;
import io.barnabas.protocol.message.ApiKey;

/** API 67 · AllocateProducerIds · v0. A broker requests a block of producer ids. */
public final class AllocateProducerIdsHandler implements Handler<AllocateProducerIdsRequest> {
    private final ControllerCall<AllocateProducerIdsRequest, AllocateProducerIdsResponse> controller;

    public AllocateProducerIdsHandler(
            ControllerCall<AllocateProducerIdsRequest, AllocateProducerIdsResponse> controller) {
        this.controller = controller;
    }

    @Override
    public ApiKey api() {
        return ApiKey.ALLOCATE_PRODUCER_IDS;
    }

    @Override
    public Declaration declaration() {
        return new Declaration(Access.cluster(Operation.CLUSTER_ACTION), Cost.PER_ENTRY, Ordering.ONE_AT_A_TIME);
    }

    @Override
    public CompletionStage<AllocateProducerIdsResponse> handle(
            RequestContext context, AllocateProducerIdsRequest request) {
        return controller.ask(context, request);
    }

    @Override
    public AllocateProducerIdsResponse failure(
            RequestContext context, AllocateProducerIdsRequest request, ErrorCode error) {
        return new AllocateProducerIdsResponse().errorCode(error.code());
    }
}
