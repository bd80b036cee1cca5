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
import io.barnabas.protocol.message.MetadataFeedRequest;
import io.barnabas.protocol.message.MetadataFeedResponse;

/**
 * API 1002 · MetadataFeed · v0, which is our own. A node that is not a voter fetches the committed metadata that it
 * does not have yet.
 */
public final class MetadataFeedHandler extends AbstractHandler<MetadataFeedRequest> {
    private final ControllerCall<MetadataFeedRequest, MetadataFeedResponse> feed;

    public MetadataFeedHandler(ControllerCall<MetadataFeedRequest, MetadataFeedResponse> feed) {
        super(ApiKey.METADATA_FEED, Access.cluster(AclOperation.CLUSTER_ACTION), Cost.PER_BYTE, Ordering.ONE_AT_A_TIME);
        this.feed = feed;
    }

    @Override
    public CompletionStage<MetadataFeedResponse> handle(RequestContext context, MetadataFeedRequest request) {
        return feed.ask(context, request);
    }

    @Override
    public MetadataFeedResponse failure(RequestContext context, MetadataFeedRequest request, ErrorCode error) {
        return new MetadataFeedResponse().errorCode(error.code());
    }
}
