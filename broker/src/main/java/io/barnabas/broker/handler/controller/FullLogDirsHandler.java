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
import io.barnabas.protocol.message.FullLogDirsRequest;
import io.barnabas.protocol.message.FullLogDirsResponse;

/**
 * API 1004 · FullLogDirs · v0, which is our own. A broker reports the log directories whose disks are full, so that other
 * brokers lead their partitions.
 */
public final class FullLogDirsHandler implements Handler<FullLogDirsRequest> {
    private final ControllerCall<FullLogDirsRequest, FullLogDirsResponse> controller;

    public FullLogDirsHandler(ControllerCall<FullLogDirsRequest, FullLogDirsResponse> controller) {
        this.controller = controller;
    }

    @Override
    public ApiKey api() {
        return ApiKey.FULL_LOG_DIRS;
    }

    @Override
    public Declaration declaration() {
        return new Declaration(Access.cluster(Operation.CLUSTER_ACTION), Cost.PER_ENTRY, Ordering.ONE_AT_A_TIME);
    }

    @Override
    public CompletionStage<FullLogDirsResponse> handle(RequestContext context, FullLogDirsRequest request) {
        return controller.ask(context, request);
    }

    @Override
    public FullLogDirsResponse failure(RequestContext context, FullLogDirsRequest request, ErrorCode error) {
        return new FullLogDirsResponse().errorCode(error.code());
    }
}
