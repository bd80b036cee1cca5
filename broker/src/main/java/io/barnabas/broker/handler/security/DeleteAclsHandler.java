package io.barnabas.broker.handler.security;

import java.util.concurrent.CompletionStage;

import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.ControllerCall;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.DeleteAclsRequest;
import io.barnabas.protocol.message.DeleteAclsResponse;
import io.barnabas.protocol.message.DeleteAclsResponse.DeleteAclsFilterResult;

/** API 31 · DeleteAcls · v1–3. SECURITY_DISABLED if the controller has no authorizer, as in Kafka. */
final class DeleteAclsHandler extends ChangeHandler<DeleteAclsRequest, DeleteAclsResponse> {
    private final boolean enforcesAcls;

    DeleteAclsHandler(ControllerCall<DeleteAclsRequest, DeleteAclsResponse> controller, boolean enforcesAcls) {
        super(ApiKey.DELETE_ACLS, Access.cluster(AclOperation.ALTER), controller);
        this.enforcesAcls = enforcesAcls;
    }

    @Override
    public CompletionStage<DeleteAclsResponse> handle(RequestContext context, DeleteAclsRequest request) {
        request.filters()
                .forEach(filter -> AclRequests.requireKnown(
                        filter.resourceTypeFilter(),
                        filter.patternTypeFilter(),
                        filter.operation(),
                        filter.permissionType()));
        return super.handle(context, request).thenApply(response -> {
            response.filterResults().stream()
                    .filter(result -> result.errorCode() == ErrorCode.SECURITY_DISABLED.code())
                    .forEach(result -> result.errorMessage(AclRequests.whyDisabled(enforcesAcls)));
            return response;
        });
    }

    @Override
    DeleteAclsResponse refusal(RequestContext context, DeleteAclsRequest request, ErrorCode error, String message) {
        return refusal(request, error, message);
    }

    static DeleteAclsResponse refusal(DeleteAclsRequest request, ErrorCode error, String message) {
        var response = new DeleteAclsResponse();
        request.filters().forEach(filter -> response.filterResults()
                .add(new DeleteAclsFilterResult().errorCode(error.code()).errorMessage(message)));
        return response;
    }
}
