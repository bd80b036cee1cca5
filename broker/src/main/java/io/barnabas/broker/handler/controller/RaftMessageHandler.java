package io.barnabas.broker.handler.controller;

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
import io.barnabas.protocol.message.RaftMessageRequest;
import io.barnabas.protocol.message.RaftMessageResponse;

/**
 * API 1000 · RaftMessage · v0, which is our own. A message of the consensus protocol from another voter. A leader sends
 * the next entries before the last ones are confirmed, so the requests of a connection overlap.
 */
public final class RaftMessageHandler extends AbstractHandler<RaftMessageRequest> {
    private final ControllerCall<RaftMessageRequest, RaftMessageResponse> quorum;

    /** @param quorum this node's member of the metadata quorum */
    public RaftMessageHandler(ControllerCall<RaftMessageRequest, RaftMessageResponse> quorum) {
        super(ApiKey.RAFT_MESSAGE, Access.cluster(AclOperation.CLUSTER_ACTION), Cost.PER_BYTE, Ordering.OVERLAPPING);
        this.quorum = quorum;
    }

    @Override
    public CompletionStage<RaftMessageResponse> handle(RequestContext context, RaftMessageRequest request) {
        return quorum.ask(context, request);
    }

    @Override
    public RaftMessageResponse failure(RequestContext context, RaftMessageRequest request, ErrorCode error) {
        return new RaftMessageResponse().errorCode(error.code()).message(null);
    }
}
