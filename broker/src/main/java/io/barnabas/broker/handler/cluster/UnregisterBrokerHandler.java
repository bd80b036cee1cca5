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
import io.barnabas.protocol.message.UnregisterBrokerRequest;
import io.barnabas.protocol.message.UnregisterBrokerResponse;

/** API 64 · UnregisterBroker · v0. Deletes the registration of a broker that is gone for good. */
public final class UnregisterBrokerHandler implements Handler<UnregisterBrokerRequest> {
    private final ControllerCall<UnregisterBrokerRequest, UnregisterBrokerResponse> controller;

    public UnregisterBrokerHandler(ControllerCall<UnregisterBrokerRequest, UnregisterBrokerResponse> controller) {
        this.controller = controller;
    }

    @Override
    public ApiKey api() {
        return ApiKey.UNREGISTER_BROKER;
    }

    @Override
    public Declaration declaration() {
        return new Declaration(Access.cluster(Operation.ALTER), Cost.HIGH, Ordering.ONE_AT_A_TIME);
    }

    @Override
    public CompletionStage<UnregisterBrokerResponse> handle(RequestContext context, UnregisterBrokerRequest request) {
        return controller.ask(context, request);
    }

    @Override
    public UnregisterBrokerResponse failure(RequestContext context, UnregisterBrokerRequest request, ErrorCode error) {
        return new UnregisterBrokerResponse().errorCode(error.code()).errorMessage(error.message());
    }
}
