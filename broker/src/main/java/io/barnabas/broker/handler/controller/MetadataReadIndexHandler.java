package io.barnabas.broker.handler.controller;

import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

import io.barnabas.broker.request.AbstractHandler;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.quorum.Quorum;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.MetadataReadIndexRequest;
import io.barnabas.protocol.message.MetadataReadIndexResponse;

/** API 1028 · MetadataReadIndex · v0, which is our own. Unlike DescribeQuorum, a deposed controller never answers it. */
public final class MetadataReadIndexHandler extends AbstractHandler<MetadataReadIndexRequest> {
    private final Quorum quorum;
    private final Supplier<MetadataImage> committed;

    public MetadataReadIndexHandler(Quorum quorum, Supplier<MetadataImage> committed) {
        super(
                ApiKey.METADATA_READ_INDEX,
                Access.cluster(AclOperation.CLUSTER_ACTION),
                Cost.PER_ENTRY,
                Ordering.ONE_AT_A_TIME);
        this.quorum = quorum;
        this.committed = committed;
    }

    @Override
    public CompletionStage<MetadataReadIndexResponse> handle(RequestContext context, MetadataReadIndexRequest request) {
        return quorum.confirmLead().handle((confirmed, failure) -> {
            if (failure != null) {
                throw new ApiException(ErrorCode.NOT_CONTROLLER, "No controller is active.");
            }
            return new MetadataReadIndexResponse().index(committed.get().index());
        });
    }

    @Override
    public MetadataReadIndexResponse failure(
            RequestContext context, MetadataReadIndexRequest request, ErrorCode error) {
        return new MetadataReadIndexResponse().errorCode(error.code());
    }
}
