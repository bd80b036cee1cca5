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
import io.barnabas.protocol.message.StopMirrorRequest;
import io.barnabas.protocol.message.StopMirrorResponse;

/**
 * API 1010 · StopMirror · v0, which is our own. The leader of a mirrored partition has found that copying more would be
 * wrong.
 */
public final class StopMirrorHandler extends ControllerCallHandler<StopMirrorRequest, StopMirrorResponse> {
    public StopMirrorHandler(ControllerCall<StopMirrorRequest, StopMirrorResponse> controller) {
        super(
                ApiKey.STOP_MIRROR,
                Access.cluster(AclOperation.CLUSTER_ACTION),
                Cost.PER_ENTRY,
                Ordering.ONE_AT_A_TIME,
                controller);
    }

    @Override
    public StopMirrorResponse failure(RequestContext context, StopMirrorRequest request, ErrorCode error) {
        return new StopMirrorResponse().errorCode(error.code());
    }
}
