package io.barnabas.broker.handler.security;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Declaration;
import io.barnabas.broker.request.Handler;
import io.barnabas.broker.request.Operation;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.DeleteAclsRequest;
import io.barnabas.protocol.message.DeleteAclsResponse;
import io.barnabas.protocol.message.DeleteAclsResponse.DeleteAclsFilterResult;

/** API 31 · DeleteAcls · v1–3. Always SECURITY_DISABLED, as in Kafka without an authorizer. */
final class DeleteAclsHandler implements Handler<DeleteAclsRequest> {
    @Override
    public ApiKey api() {
        return ApiKey.DELETE_ACLS;
    }

    @Override
    public Declaration declaration() {
        return new Declaration(Access.cluster(Operation.ALTER), Cost.HIGH, Ordering.ONE_AT_A_TIME);
    }

    @Override
    public CompletionStage<DeleteAclsResponse> handle(RequestContext context, DeleteAclsRequest request) {
        var response = new DeleteAclsResponse();
        request.filters().forEach(filter -> response.filterResults()
                .add(new DeleteAclsFilterResult()
                        .errorCode(ErrorCode.SECURITY_DISABLED.code())
                        .errorMessage(CreateAclsHandler.NO_AUTHORIZER)));
        return CompletableFuture.completedFuture(response);
    }

    @Override
    public DeleteAclsResponse failure(RequestContext context, DeleteAclsRequest request, ErrorCode error) {
        var response = new DeleteAclsResponse();
        request.filters().forEach(filter -> response.filterResults()
                .add(new DeleteAclsFilterResult().errorCode(error.code()).errorMessage(error.message())));
        return response;
    }
}
