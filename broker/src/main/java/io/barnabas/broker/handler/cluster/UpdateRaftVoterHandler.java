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
import io.barnabas.protocol.message.UpdateRaftVoterRequest;
import io.barnabas.protocol.message.UpdateRaftVoterResponse;

/**
 * API 82 · UpdateRaftVoter · v0. A voter of the metadata quorum has new listeners (KIP-853). Our own controllers send
 * ControllerRegistration instead.
 */
public final class UpdateRaftVoterHandler
        extends ControllerCallHandler<UpdateRaftVoterRequest, UpdateRaftVoterResponse> {
    public UpdateRaftVoterHandler(ControllerCall<UpdateRaftVoterRequest, UpdateRaftVoterResponse> controller) {
        super(
                ApiKey.UPDATE_RAFT_VOTER,
                Access.cluster(AclOperation.CLUSTER_ACTION),
                Cost.HIGH,
                Ordering.ONE_AT_A_TIME,
                controller);
    }

    @Override
    public UpdateRaftVoterResponse failure(RequestContext context, UpdateRaftVoterRequest request, ErrorCode error) {
        return new UpdateRaftVoterResponse().errorCode(error.code());
    }
}
