package io.barnabas.broker.handler.security;

import java.util.concurrent.CompletionStage;

import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.ControllerCall;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.CreateAclsRequest;
import io.barnabas.protocol.message.CreateAclsResponse;
import io.barnabas.protocol.message.CreateAclsResponse.AclCreationResult;

/** API 30 · CreateAcls · v1–3. SECURITY_DISABLED if the controller has no authorizer, as in Kafka. */
final class CreateAclsHandler extends ChangeHandler<CreateAclsRequest, CreateAclsResponse> {
    private final boolean enforcesAcls;

    CreateAclsHandler(ControllerCall<CreateAclsRequest, CreateAclsResponse> controller, boolean enforcesAcls) {
        super(ApiKey.CREATE_ACLS, Access.cluster(AclOperation.ALTER), controller);
        this.enforcesAcls = enforcesAcls;
    }

    @Override
    public CompletionStage<CreateAclsResponse> handle(RequestContext context, CreateAclsRequest request) {
        request.creations()
                .forEach(acl -> AclRequests.requireKnown(
                        acl.resourceType(), acl.resourcePatternType(), acl.operation(), acl.permissionType()));
        return super.handle(context, request).thenApply(response -> {
            response.results().stream()
                    .filter(result -> result.errorCode() == ErrorCode.SECURITY_DISABLED.code())
                    .forEach(result -> result.errorMessage(AclRequests.whyDisabled(enforcesAcls)));
            return response;
        });
    }

    @Override
    CreateAclsResponse refusal(RequestContext context, CreateAclsRequest request, ErrorCode error, String message) {
        return refusal(request, error, message);
    }

    static CreateAclsResponse refusal(CreateAclsRequest request, ErrorCode error, String message) {
        var response = new CreateAclsResponse();
        request.creations().forEach(acl -> response.results()
                .add(new AclCreationResult().errorCode(error.code()).errorMessage(message)));
        return response;
    }
}
