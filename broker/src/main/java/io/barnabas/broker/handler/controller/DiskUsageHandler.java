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
import io.barnabas.protocol.message.DiskUsageRequest;
import io.barnabas.protocol.message.DiskUsageResponse;

/**
 * API 1007 · DiskUsage · v0, which is our own. A broker reports its free space and the sizes of its replicas, for the
 * automatic balance.
 */
public final class DiskUsageHandler implements Handler<DiskUsageRequest> {
    private final ControllerCall<DiskUsageRequest, DiskUsageResponse> controller;

    public DiskUsageHandler(ControllerCall<DiskUsageRequest, DiskUsageResponse> controller) {
        this.controller = controller;
    }

    @Override
    public ApiKey api() {
        return ApiKey.DISK_USAGE;
    }

    @Override
    public Declaration declaration() {
        return new Declaration(Access.cluster(Operation.CLUSTER_ACTION), Cost.PER_ENTRY, Ordering.ONE_AT_A_TIME);
    }

    @Override
    public CompletionStage<DiskUsageResponse> handle(RequestContext context, DiskUsageRequest request) {
        return controller.ask(context, request);
    }

    @Override
    public DiskUsageResponse failure(RequestContext context, DiskUsageRequest request, ErrorCode error) {
        return new DiskUsageResponse().errorCode(error.code());
    }
}
