package io.barnabas.broker.handler.cluster;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

import io.barnabas.broker.request.AbstractHandler;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.DescribeMirrorRequest;
import io.barnabas.protocol.message.DescribeMirrorResponse;

/**
 * API 1009 · DescribeMirror · v0, which is our own. Returns the state of the mirror, and the progress of the partitions
 * that this broker leads. ApiVersions does not list the API, so that clients only see Kafka's APIs.
 */
public final class DescribeMirrorHandler extends AbstractHandler<DescribeMirrorRequest> {
    private final Function<Boolean, DescribeMirrorResponse> mirror;

    /** @param mirror describes the mirror, with its notes if it gets true */
    public DescribeMirrorHandler(Function<Boolean, DescribeMirrorResponse> mirror) {
        super(ApiKey.DESCRIBE_MIRROR, Access.cluster(AclOperation.DESCRIBE), Cost.HIGH, Ordering.ONE_AT_A_TIME);
        this.mirror = mirror;
    }

    @Override
    public CompletionStage<DescribeMirrorResponse> handle(RequestContext context, DescribeMirrorRequest request) {
        return CompletableFuture.completedFuture(mirror.apply(request.includeNotes()));
    }

    @Override
    public DescribeMirrorResponse failure(RequestContext context, DescribeMirrorRequest request, ErrorCode error) {
        return new DescribeMirrorResponse().errorCode(error.code()).errorMessage(error.message());
    }
}
