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
import io.barnabas.protocol.message.BrokerRegistrationRequest;
import io.barnabas.protocol.message.BrokerRegistrationResponse;

/** API 62 · BrokerRegistration · v0–4. A broker joins the cluster, or comes back after a restart. */
public final class BrokerRegistrationHandler
        extends ControllerCallHandler<BrokerRegistrationRequest, BrokerRegistrationResponse> {
    public BrokerRegistrationHandler(ControllerCall<BrokerRegistrationRequest, BrokerRegistrationResponse> controller) {
        super(
                ApiKey.BROKER_REGISTRATION,
                Access.cluster(AclOperation.CLUSTER_ACTION),
                Cost.PER_ENTRY,
                Ordering.ONE_AT_A_TIME,
                controller);
    }

    @Override
    public BrokerRegistrationResponse failure(
            RequestContext context, BrokerRegistrationRequest request, ErrorCode error) {
        return new BrokerRegistrationResponse().errorCode(error.code());
    }
}
