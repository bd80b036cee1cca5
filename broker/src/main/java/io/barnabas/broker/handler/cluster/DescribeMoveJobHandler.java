package io.barnabas.broker.handler.cluster;

import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.ControllerCall;
import io.barnabas.broker.request.ControllerCallHandler;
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
public final class DescribeMoveJobHandler
        extends ControllerCallHandler<DescribeMoveJobRequest, DescribeMoveJobResponse> {
    public DescribeMoveJobHandler(ControllerCall<DescribeMoveJobRequest, DescribeMoveJobResponse> controller) {
        super(
                ApiKey.DESCRIBE_MOVE_JOB,
                Access.cluster(AclOperation.DESCRIBE),
                Cost.HIGH,
                Ordering.ONE_AT_A_TIME,
                controller);
    }

    @Override
    public DescribeMoveJobResponse failure(RequestContext context, DescribeMoveJobRequest request, ErrorCode error) {
        return new DescribeMoveJobResponse().errorCode(error.code());
    }
}
