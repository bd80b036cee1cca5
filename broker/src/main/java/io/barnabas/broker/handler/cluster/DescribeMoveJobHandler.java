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
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.DescribeMoveJobRequest;
import io.barnabas.protocol.message.DescribeMoveJobResponse;

/**
 * API 1014 · DescribeMoveJob · v0, which is our own. Like ListPartitionReassignments, it names topics to all who may
 * describe the cluster.
 */
public final class DescribeMoveJobHandler extends AbstractHandler<DescribeMoveJobRequest> {
    private final ControllerCall<DescribeMoveJobRequest, DescribeMoveJobResponse> controller;

    public DescribeMoveJobHandler(ControllerCall<DescribeMoveJobRequest, DescribeMoveJobResponse> controller) {
        super(ApiKey.DESCRIBE_MOVE_JOB, Access.cluster(AclOperation.DESCRIBE), Cost.HIGH, Ordering.ONE_AT_A_TIME);
        this.controller = controller;
    }

    @Override
    public CompletionStage<DescribeMoveJobResponse> handle(RequestContext context, DescribeMoveJobRequest request) {
        return controller.ask(context, request);
    }

    @Override
    public DescribeMoveJobResponse failure(RequestContext context, DescribeMoveJobRequest request, ErrorCode error) {
        return new DescribeMoveJobResponse().errorCode(error.code());
    }
}
