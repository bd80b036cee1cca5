package io.barnabas.broker.handler.controller;

import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.ControllerCall;
import io.barnabas.broker.request.ControllerCallHandler;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.AlterPartitionRequest;
import io.barnabas.protocol.message.AlterPartitionResponse;
import io.barnabas.protocol.message.ApiKey;

/** API 56 · AlterPartition · v2–3. The leader of a partition proposes another set of in-sync replicas. */
public final class AlterPartitionHandler extends ControllerCallHandler<AlterPartitionRequest, AlterPartitionResponse> {
    public AlterPartitionHandler(ControllerCall<AlterPartitionRequest, AlterPartitionResponse> controller) {
        super(
                ApiKey.ALTER_PARTITION,
                Access.cluster(AclOperation.CLUSTER_ACTION),
                Cost.PER_ENTRY,
                Ordering.ONE_AT_A_TIME,
                controller);
    }

    @Override
    public AlterPartitionResponse failure(RequestContext context, AlterPartitionRequest request, ErrorCode error) {
        return new AlterPartitionResponse().errorCode(error.code());
    }
}
