package io.barnabas.broker.handler.security;

import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.ControllerCall;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.AlterClientQuotasRequest;
import io.barnabas.protocol.message.AlterClientQuotasResponse;
import io.barnabas.protocol.message.AlterClientQuotasResponse.EntityData;
import io.barnabas.protocol.message.AlterClientQuotasResponse.EntryData;
import io.barnabas.protocol.message.ApiKey;

/** API 49 · AlterClientQuotas · v0–1. Sets and removes the quotas of users, client ids and addresses. */
final class AlterClientQuotasHandler extends ChangeHandler<AlterClientQuotasRequest, AlterClientQuotasResponse> {
    AlterClientQuotasHandler(ControllerCall<AlterClientQuotasRequest, AlterClientQuotasResponse> controller) {
        super(ApiKey.ALTER_CLIENT_QUOTAS, Access.cluster(AclOperation.ALTER_CONFIGS), controller);
    }

    @Override
    AlterClientQuotasResponse refusal(
            RequestContext context, AlterClientQuotasRequest request, ErrorCode error, String message) {
        var response = new AlterClientQuotasResponse();
        for (var entry : request.entries()) {
            var entity = entry.entity().stream()
                    .map(part -> new EntityData().entityType(part.entityType()).entityName(part.entityName()))
                    .toList();
            response.entries()
                    .add(new EntryData().entity(entity).errorCode(error.code()).errorMessage(message));
        }
        return response;
    }
}
