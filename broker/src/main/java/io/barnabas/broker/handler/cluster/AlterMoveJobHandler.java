package io.barnabas.broker.handler.cluster;

import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.ControllerCall;
import io.barnabas.broker.request.ControllerCallHandler;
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
public final class AlterMoveJobHandler extends ControllerCallHandler<AlterMoveJobRequest, AlterMoveJobResponse> {
    public AlterMoveJobHandler(ControllerCall<AlterMoveJobRequest, AlterMoveJobResponse> controller) {
        super(ApiKey.ALTER_MOVE_JOB, Access.cluster(AclOperation.ALTER), Cost.HIGH, Ordering.ONE_AT_A_TIME, controller);
    }

    @Override
    public AlterMoveJobResponse failure(RequestContext context, AlterMoveJobRequest request, ErrorCode error) {
        return new AlterMoveJobResponse().errorCode(error.code());
    }
}
