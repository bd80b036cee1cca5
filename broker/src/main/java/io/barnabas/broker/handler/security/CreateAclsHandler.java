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
import io.barnabas.protocol.message.CreateAclsRequest;
import io.barnabas.protocol.message.CreateAclsResponse;
import io.barnabas.protocol.message.CreateAclsResponse.AclCreationResult;

/** API 30 · CreateAcls · v1–3. Always SECURITY_DISABLED, as in Kafka without an authorizer. */
final class CreateAclsHandler implements Handler<CreateAclsRequest> {
    static final String NO_AUTHORIZER = "No Authorizer is configured.";

    @Override
    public ApiKey api() {
        return ApiKey.CREATE_ACLS;
    }

    @Override
    public Declaration declaration() {
        return new Declaration(Access.cluster(Operation.ALTER), Cost.HIGH, Ordering.ONE_AT_A_TIME);
    }

    @Override
    public CompletionStage<CreateAclsResponse> handle(RequestContext context, CreateAclsRequest request) {
        var response = new CreateAclsResponse();
        request.creations().forEach(acl -> response.results()
                .add(new AclCreationResult()
                        .errorCode(ErrorCode.SECURITY_DISABLED.code())
                        .errorMessage(NO_AUTHORIZER)));
        return CompletableFuture.completedFuture(response);
    }

    @Override
    public CreateAclsResponse failure(RequestContext context, CreateAclsRequest request, ErrorCode error) {
        var response = new CreateAclsResponse();
        request.creations().forEach(acl -> response.results()
                .add(new AclCreationResult().errorCode(error.code()).errorMessage(error.message())));
        return response;
    }
}
