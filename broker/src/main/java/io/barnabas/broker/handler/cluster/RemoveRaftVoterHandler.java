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
import io.barnabas.protocol.message.RemoveRaftVoterRequest;
import io.barnabas.protocol.message.RemoveRaftVoterResponse;

/** API 81 · RemoveRaftVoter · v0. Removes a controller from the voters of the metadata quorum (KIP-853). */
public final class RemoveRaftVoterHandler
        extends ControllerCallHandler<RemoveRaftVoterRequest, RemoveRaftVoterResponse> {
    public RemoveRaftVoterHandler(ControllerCall<RemoveRaftVoterRequest, RemoveRaftVoterResponse> controller) {
        super(
                ApiKey.REMOVE_RAFT_VOTER,
                Access.cluster(AclOperation.ALTER),
                Cost.HIGH,
                Ordering.ONE_AT_A_TIME,
                controller);
    }

    @Override
    public RemoveRaftVoterResponse failure(RequestContext context, RemoveRaftVoterRequest request, ErrorCode error) {
        return new RemoveRaftVoterResponse().errorCode(error.code()).errorMessage(error.message());
    }
}
