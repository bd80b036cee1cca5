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
import io.barnabas.protocol.message.AssignReplicasToDirsRequest;
import io.barnabas.protocol.message.AssignReplicasToDirsResponse;

/** API 73 · AssignReplicasToDirs · v0. A broker reports which log directories hold its replicas (KIP-858). */
public final class AssignReplicasToDirsHandler
        extends ControllerCallHandler<AssignReplicasToDirsRequest, AssignReplicasToDirsResponse> {
    public AssignReplicasToDirsHandler(
            ControllerCall<AssignReplicasToDirsRequest, AssignReplicasToDirsResponse> controller) {
        super(
                ApiKey.ASSIGN_REPLICAS_TO_DIRS,
                Access.cluster(AclOperation.CLUSTER_ACTION),
                Cost.PER_ENTRY,
                Ordering.ONE_AT_A_TIME,
                controller);
    }

    @Override
    public AssignReplicasToDirsResponse failure(
            RequestContext context, AssignReplicasToDirsRequest request, ErrorCode error) {
        return new AssignReplicasToDirsResponse().errorCode(error.code());
    }
}
