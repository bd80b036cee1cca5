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
import io.barnabas.protocol.message.DescribeAclsRequest;
import io.barnabas.protocol.message.DescribeAclsResponse;

/** API 29 · DescribeAcls · v1–3. Always SECURITY_DISABLED, as in Kafka without an authorizer. */
final class DescribeAclsHandler implements Handler<DescribeAclsRequest> {
    @Override
    public ApiKey api() {
        return ApiKey.DESCRIBE_ACLS;
    }

    @Override
    public Declaration declaration() {
        return new Declaration(Access.cluster(Operation.DESCRIBE), Cost.HIGH, Ordering.ONE_AT_A_TIME);
    }

    @Override
    public CompletionStage<DescribeAclsResponse> handle(RequestContext context, DescribeAclsRequest request) {
        return CompletableFuture.completedFuture(new DescribeAclsResponse()
                .errorCode(ErrorCode.SECURITY_DISABLED.code())
                .errorMessage("No Authorizer is configured on the broker"));
    }

    @Override
    public DescribeAclsResponse failure(RequestContext context, DescribeAclsRequest request, ErrorCode error) {
        return new DescribeAclsResponse().errorCode(error.code()).errorMessage(error.message());
    }
}
