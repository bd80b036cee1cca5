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
import io.barnabas.protocol.message.BrokerHeartbeatRequest;
import io.barnabas.protocol.message.BrokerHeartbeatResponse;

/**
 * API 63 · BrokerHeartbeat · v0–2. A broker reports that it is alive. The response says whether the broker is fenced,
 * and whether it may shut down.
 */
public final class BrokerHeartbeatHandler implements Handler<BrokerHeartbeatRequest> {
    private final ControllerCall<BrokerHeartbeatRequest, BrokerHeartbeatResponse> controller;

    public BrokerHeartbeatHandler(ControllerCall<BrokerHeartbeatRequest, BrokerHeartbeatResponse> controller) {
        this.controller = controller;
    }

    @Override
    public ApiKey api() {
        return ApiKey.BROKER_HEARTBEAT;
    }

    @Override
    public Declaration declaration() {
        return new Declaration(Access.cluster(Operation.CLUSTER_ACTION), Cost.PER_ENTRY, Ordering.ONE_AT_A_TIME);
    }

    @Override
    public CompletionStage<BrokerHeartbeatResponse> handle(RequestContext context, BrokerHeartbeatRequest request) {
        return controller.ask(context, request);
    }

    @Override
    public BrokerHeartbeatResponse failure(RequestContext context, BrokerHeartbeatRequest request, ErrorCode error) {
        return new BrokerHeartbeatResponse().errorCode(error.code());
    }
}
