package io.barnabas.broker.handler.controller;

import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.ControllerCall;
import io.barnabas.broker.request.ControllerCallHandler;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.AllocateProducerIdsRequest;
import io.barnabas.protocol.message.AllocateProducerIdsResponse;
import io.barnabas.protocol.message.ApiKey;

/** API 67 · AllocateProducerIds · v0. A broker requests a block of producer ids. */
public final class AllocateProducerIdsHandler
        extends ControllerCallHandler<AllocateProducerIdsRequest, AllocateProducerIdsResponse> {
    public AllocateProducerIdsHandler(
            ControllerCall<AllocateProducerIdsRequest, AllocateProducerIdsResponse> controller) {
        super(
                ApiKey.ALLOCATE_PRODUCER_IDS,
                Access.cluster(AclOperation.CLUSTER_ACTION),
                Cost.PER_ENTRY,
                Ordering.ONE_AT_A_TIME,
                controller);
    }

    @Override
    public AllocateProducerIdsResponse failure(
            RequestContext context, AllocateProducerIdsRequest request, ErrorCode error) {
        return new AllocateProducerIdsResponse().errorCode(error.code());
    }
}
