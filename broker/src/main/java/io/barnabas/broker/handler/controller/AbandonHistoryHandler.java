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
import io.barnabas.protocol.message.AbandonHistoryRequest;
import io.barnabas.protocol.message.AbandonHistoryResponse;
import io.barnabas.protocol.message.ApiKey;

/**
 * API 1005 · AbandonHistory · v0, which is our own. A broker whose logs are newer than restored metadata makes the
 * controller skip leader epochs and producer ids.
 */
public final class AbandonHistoryHandler implements Handler<AbandonHistoryRequest> {
    private final ControllerCall<AbandonHistoryRequest, AbandonHistoryResponse> controller;

    public AbandonHistoryHandler(ControllerCall<AbandonHistoryRequest, AbandonHistoryResponse> controller) {
        this.controller = controller;
    }

    @Override
    public ApiKey api() {
        return ApiKey.ABANDON_HISTORY;
    }

    @Override
    public Declaration declaration() {
        return new Declaration(Access.cluster(Operation.CLUSTER_ACTION), Cost.PER_ENTRY, Ordering.ONE_AT_A_TIME);
    }

    @Override
    public CompletionStage<AbandonHistoryResponse> handle(RequestContext context, AbandonHistoryRequest request) {
        return controller.ask(context, request);
    }

    @Override
    public AbandonHistoryResponse failure(RequestContext context, AbandonHistoryRequest request, ErrorCode error) {
        return new AbandonHistoryResponse().errorCode(error.code());
    }
}
