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
import io.barnabas.protocol.message.DescribeQuorumRequest;
import io.barnabas.protocol.message.DescribeQuorumResponse;

/**
 * API 55 · DescribeQuorum · v0–2. v1: when replicas last fetched (KIP-836); v2: directory ids and listeners (KIP-853).
 * The controller answers with a {@link QuorumDescription}.
 */
public final class DescribeQuorumHandler extends ControllerCallHandler<DescribeQuorumRequest, DescribeQuorumResponse> {
    public DescribeQuorumHandler(ControllerCall<DescribeQuorumRequest, DescribeQuorumResponse> controller) {
        super(
                ApiKey.DESCRIBE_QUORUM,
                Access.cluster(AclOperation.DESCRIBE),
                Cost.HIGH,
                Ordering.ONE_AT_A_TIME,
                controller);
    }

    @Override
    public DescribeQuorumResponse failure(RequestContext context, DescribeQuorumRequest request, ErrorCode error) {
        return new DescribeQuorumResponse().errorCode(error.code()).errorMessage(error.message());
    }
}
