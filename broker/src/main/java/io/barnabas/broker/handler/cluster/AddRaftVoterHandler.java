package io.barnabas.broker.handler.cluster;

import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.ControllerCall;
import io.barnabas.broker.request.ControllerCallHandler;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.AddRaftVoterRequest;
import io.barnabas.protocol.message.AddRaftVoterResponse;
import io.barnabas.protocol.message.ApiKey;

/** API 80 · AddRaftVoter · v0–1. Adds a running controller to the voters of the metadata quorum (KIP-853). */
public final class AddRaftVoterHandler extends ControllerCallHandler<AddRaftVoterRequest, AddRaftVoterResponse> {
    public AddRaftVoterHandler(ControllerCall<AddRaftVoterRequest, AddRaftVoterResponse> controller) {
        super(ApiKey.ADD_RAFT_VOTER, Access.cluster(AclOperation.ALTER), Cost.HIGH, Ordering.ONE_AT_A_TIME, controller);
    }

    @Override
    public AddRaftVoterResponse failure(RequestContext context, AddRaftVoterRequest request, ErrorCode error) {
        return new AddRaftVoterResponse().errorCode(error.code()).errorMessage(error.message());
    }
}
