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
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ControllerRegistrationRequest;
import io.barnabas.protocol.message.ControllerRegistrationResponse;

/** API 70 · ControllerRegistration · v0. A controller registers its listeners. */
public final class ControllerRegistrationHandler implements Handler<ControllerRegistrationRequest> {
    private final ControllerCall<ControllerRegistrationRequest, ControllerRegistrationResponse> controller;

    public ControllerRegistrationHandler(
            ControllerCall<ControllerRegistrationRequest, ControllerRegistrationResponse> controller) {
        this.controller = controller;
    }

    @Override
    public ApiKey api() {
        return ApiKey.CONTROLLER_REGISTRATION;
    }

    @Override
    public Declaration declaration() {
        return new Declaration(Access.cluster(Operation.CLUSTER_ACTION), Cost.PER_ENTRY, Ordering.ONE_AT_A_TIME);
    }

    @Override
    public CompletionStage<ControllerRegistrationResponse> handle(
            RequestContext context, ControllerRegistrationRequest request) {
        return controller.ask(context, request);
    }

    @Override
    public ControllerRegistrationResponse failure(
            RequestContext context, ControllerRegistrationRequest request, ErrorCode error) {
        return new ControllerRegistrationResponse().errorCode(error.code()).errorMessage(error.message());
    }
}
