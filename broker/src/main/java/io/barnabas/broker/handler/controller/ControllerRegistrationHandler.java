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
import io.barnabas.protocol.message.ControllerRegistrationRequest;
import io.barnabas.protocol.message.ControllerRegistrationResponse;

/** API 70 · ControllerRegistration · v0. A controller registers its listeners. */
public final class ControllerRegistrationHandler
        extends ControllerCallHandler<ControllerRegistrationRequest, ControllerRegistrationResponse> {
    public ControllerRegistrationHandler(
            ControllerCall<ControllerRegistrationRequest, ControllerRegistrationResponse> controller) {
        super(
                ApiKey.CONTROLLER_REGISTRATION,
                Access.cluster(AclOperation.CLUSTER_ACTION),
                Cost.PER_ENTRY,
                Ordering.ONE_AT_A_TIME,
                controller);
    }

    @Override
    public ControllerRegistrationResponse failure(
            RequestContext context, ControllerRegistrationRequest request, ErrorCode error) {
        return new ControllerRegistrationResponse().errorCode(error.code()).errorMessage(error.message());
    }
}
