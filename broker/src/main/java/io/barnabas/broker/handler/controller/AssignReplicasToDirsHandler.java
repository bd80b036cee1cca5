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
import io.barnabas.protocol.message.AssignReplicasToDirsRequest;
import io.barnabas.protocol.message.AssignReplicasToDirsResponse;

/** API 73 · AssignReplicasToDirs · v0. A broker reports which log directories hold its replicas (KIP-858). */
public final class AssignReplicasToDirsHandler implements Handler<AssignReplicasToDirsRequest> {
    private final ControllerCall<AssignReplicasToDirsRequest, AssignReplicasToDirsResponse> controller;

    public AssignReplicasToDirsHandler(
            ControllerCall<AssignReplicasToDirsRequest, AssignReplicasToDirsResponse> controller) {
        this.controller = controller;
    }

    @Override
    public ApiKey api() {
        return ApiKey.ASSIGN_REPLICAS_TO_DIRS;
    }

    @Override
    public Declaration declaration() {
        return new Declaration(Access.cluster(Operation.CLUSTER_ACTION), Cost.PER_ENTRY, Ordering.ONE_AT_A_TIME);
    }

    @Override
    public CompletionStage<AssignReplicasToDirsResponse> handle(
            RequestContext context, AssignReplicasToDirsRequest request) {
        return controller.ask(context, request);
    }

    @Override
    public AssignReplicasToDirsResponse failure(
            RequestContext context, AssignReplicasToDirsRequest request, ErrorCode error) {
        return new AssignReplicasToDirsResponse().errorCode(error.code());
    }
}
