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
import io.barnabas.protocol.message.BrokerRegistrationRequest;
import io.barnabas.protocol.message.BrokerRegistrationResponse;

/** API 62 · BrokerRegistration · v0–4. A broker joins the cluster, or comes back after a restart. */
public final class BrokerRegistrationHandler implements Handler<BrokerRegistrationRequest> {
    private final ControllerCall<BrokerRegistrationRequest, BrokerRegistrationResponse> controller;

    public BrokerRegistrationHandler(ControllerCall<BrokerRegistrationRequest, BrokerRegistrationResponse> controller) {
        this.controller = controller;
    }

    @Override
    public ApiKey api() {
        return ApiKey.BROKER_REGISTRATION;
    }

    @Override
    public Declaration declaration() {
        return new Declaration(Access.cluster(Operation.CLUSTER_ACTION), Cost.PER_ENTRY, Ordering.ONE_AT_A_TIME);
    }

    @Override
    public CompletionStage<BrokerRegistrationResponse> handle(
            RequestContext context, BrokerRegistrationRequest request) {
        return controller.ask(context, request);
    }

    @Override
    public BrokerRegistrationResponse failure(
            RequestContext context, BrokerRegistrationRequest request, ErrorCode error) {
        return new BrokerRegistrationResponse().errorCode(error.code());
    }
}
