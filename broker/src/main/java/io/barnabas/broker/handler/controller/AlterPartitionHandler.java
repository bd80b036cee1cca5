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
import io.barnabas.protocol.message.AlterPartitionRequest;
import io.barnabas.protocol.message.AlterPartitionResponse;
import io.barnabas.protocol.message.ApiKey;

/** API 56 · AlterPartition · v2–3. The leader of a partition proposes another set of in-sync replicas. */
public final class AlterPartitionHandler implements Handler<AlterPartitionRequest> {
    private final ControllerCall<AlterPartitionRequest, AlterPartitionResponse> controller;

    public AlterPartitionHandler(ControllerCall<AlterPartitionRequest, AlterPartitionResponse> controller) {
        this.controller = controller;
    }

    @Override
    public ApiKey api() {
        return ApiKey.ALTER_PARTITION;
    }

    @Override
    public Declaration declaration() {
        return new Declaration(Access.cluster(Operation.CLUSTER_ACTION), Cost.PER_ENTRY, Ordering.ONE_AT_A_TIME);
    }

    @Override
    public CompletionStage<AlterPartitionResponse> handle(RequestContext context, AlterPartitionRequest request) {
        return controller.ask(context, request);
    }

    @Override
    public AlterPartitionResponse failure(RequestContext context, AlterPartitionRequest request, ErrorCode error) {
        return new AlterPartitionResponse().errorCode(error.code());
    }
}
