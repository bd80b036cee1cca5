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
import io.barnabas.protocol.message.UpdateFeaturesRequest;
import io.barnabas.protocol.message.UpdateFeaturesResponse;

/** API 57 · UpdateFeatures · v0–2. Either all updates are made or none. */
public final class UpdateFeaturesHandler implements Handler<UpdateFeaturesRequest> {
    private final ControllerCall<UpdateFeaturesRequest, UpdateFeaturesResponse> controller;

    public UpdateFeaturesHandler(ControllerCall<UpdateFeaturesRequest, UpdateFeaturesResponse> controller) {
        this.controller = controller;
    }

    @Override
    public ApiKey api() {
        return ApiKey.UPDATE_FEATURES;
    }

    @Override
    public Declaration declaration() {
        return new Declaration(Access.cluster(Operation.ALTER), Cost.HIGH, Ordering.ONE_AT_A_TIME);
    }

    @Override
    public CompletionStage<UpdateFeaturesResponse> handle(RequestContext context, UpdateFeaturesRequest request) {
        return controller.ask(context, request);
    }

    @Override
    public UpdateFeaturesResponse failure(RequestContext context, UpdateFeaturesRequest request, ErrorCode error) {
        return new UpdateFeaturesResponse().errorCode(error.code()).errorMessage(error.message());
    }
}
