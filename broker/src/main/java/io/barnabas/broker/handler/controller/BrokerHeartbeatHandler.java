package io.barnabas.broker.handler.controller;

import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.ControllerCall;
import io.barnabas.broker.request.ControllerCallHandler;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.BrokerHeartbeatRequest;
import io.barnabas.protocol.message.BrokerHeartbeatResponse;

/**
 * API 63 · BrokerHeartbeat · v0–2. A broker reports that it is alive. The response says whether the broker is fenced,
 * and whether it may shut down.
 */
public final class BrokerHeartbeatHandler
        extends ControllerCallHandler<BrokerHeartbeatRequest, BrokerHeartbeatResponse> {
    public BrokerHeartbeatHandler(ControllerCall<BrokerHeartbeatRequest, BrokerHeartbeatResponse> controller) {
        super(
                ApiKey.BROKER_HEARTBEAT,
                Access.cluster(AclOperation.CLUSTER_ACTION),
                Cost.PER_ENTRY,
                Ordering.ONE_AT_A_TIME,
                controller);
    }

    @Override
    public BrokerHeartbeatResponse failure(RequestContext context, BrokerHeartbeatRequest request, ErrorCode error) {
        return new BrokerHeartbeatResponse().errorCode(error.code());
    }
}
