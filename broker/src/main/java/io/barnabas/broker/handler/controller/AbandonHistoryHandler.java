package io.barnabas.broker.handler.controller;

import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.ControllerCall;
import io.barnabas.broker.request.ControllerCallHandler;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.AbandonHistoryRequest;
import io.barnabas.protocol.message.AbandonHistoryResponse;
import io.barnabas.protocol.message.ApiKey;

/**
 * API 1005 · AbandonHistory · v0, which is our own. A broker whose logs are newer than restored metadata makes the
 * controller skip leader epochs and producer ids.
 */
public final class AbandonHistoryHandler extends ControllerCallHandler<AbandonHistoryRequest, AbandonHistoryResponse> {
    public AbandonHistoryHandler(ControllerCall<AbandonHistoryRequest, AbandonHistoryResponse> controller) {
        super(
                ApiKey.ABANDON_HISTORY,
                Access.cluster(AclOperation.CLUSTER_ACTION),
                Cost.PER_ENTRY,
                Ordering.ONE_AT_A_TIME,
                controller);
    }

    @Override
    public AbandonHistoryResponse failure(RequestContext context, AbandonHistoryRequest request, ErrorCode error) {
        return new AbandonHistoryResponse().errorCode(error.code());
    }
}
