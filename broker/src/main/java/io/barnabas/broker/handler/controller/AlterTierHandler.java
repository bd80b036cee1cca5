package io.barnabas.broker.handler.controller;

import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.ControllerCall;
import io.barnabas.broker.request.ControllerCallHandler;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.AlterTierRequest;
import io.barnabas.protocol.message.AlterTierResponse;
import io.barnabas.protocol.message.ApiKey;

/** API 1015 · AlterTier · v0, which is our own. Leaders commit which of their records the object store has. */
public final class AlterTierHandler extends ControllerCallHandler<AlterTierRequest, AlterTierResponse> {
    public AlterTierHandler(ControllerCall<AlterTierRequest, AlterTierResponse> controller) {
        super(
                ApiKey.ALTER_TIER,
                Access.cluster(AclOperation.CLUSTER_ACTION),
                Cost.PER_ENTRY,
                Ordering.ONE_AT_A_TIME,
                controller);
    }

    @Override
    public AlterTierResponse failure(RequestContext context, AlterTierRequest request, ErrorCode error) {
        return new AlterTierResponse().errorCode(error.code());
    }
}
