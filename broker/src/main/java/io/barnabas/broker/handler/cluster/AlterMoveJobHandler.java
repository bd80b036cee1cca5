package io.barnabas.broker.handler.cluster;

import java.util.concurrent.CompletionStage;

import io.barnabas.broker.request.AbstractHandler;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.ControllerCall;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.AlterMoveJobRequest;
import io.barnabas.protocol.message.AlterMoveJobResponse;
import io.barnabas.protocol.message.ApiKey;

/**
 * API 1013 · AlterMoveJob · v0, which is our own. Like AlterPartitionReassignments, it needs no permission on topics.
 */
public final class AlterMoveJobHandler extends AbstractHandler<AlterMoveJobRequest> {
    private final ControllerCall<AlterMoveJobRequest, AlterMoveJobResponse> controller;

    public AlterMoveJobHandler(ControllerCall<AlterMoveJobRequest, AlterMoveJobResponse> controller) {
        super(ApiKey.ALTER_MOVE_JOB, Access.cluster(AclOperation.ALTER), Cost.HIGH, Ordering.ONE_AT_A_TIME);
        this.controller = controller;
    }

    @Override
    public CompletionStage<AlterMoveJobResponse> handle(RequestContext context, AlterMoveJobRequest request) {
        return controller.ask(context, request);
    }

    @Override
    public AlterMoveJobResponse failure(RequestContext context, AlterMoveJobRequest request, ErrorCode error) {
        return new AlterMoveJobResponse().errorCode(error.code());
    }
}
