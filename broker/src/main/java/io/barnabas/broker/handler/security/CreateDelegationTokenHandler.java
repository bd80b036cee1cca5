package io.barnabas.broker.handler.security;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Declaration;
import io.barnabas.broker.request.Handler;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.CreateDelegationTokenRequest;
import io.barnabas.protocol.message.CreateDelegationTokenResponse;

/** API 38 · CreateDelegationToken · v1–3. Never allowed on a PLAINTEXT listener, as in Kafka. */
final class CreateDelegationTokenHandler implements Handler<CreateDelegationTokenRequest> {
    private static final short FIRST_VERSION_WITH_REQUESTER = 3;
    private static final long NONE = -1;
    /** The principal type of every client, because this broker has no authentication. */
    private static final String TYPE = "User";

    private static final String NAME = "ANONYMOUS";

    @Override
    public ApiKey api() {
        return ApiKey.CREATE_DELEGATION_TOKEN;
    }

    @Override
    public Declaration declaration() {
        return new Declaration(Access.FOR_ALL, Cost.HIGH, Ordering.ONE_AT_A_TIME);
    }

    @Override
    public CompletionStage<CreateDelegationTokenResponse> handle(
            RequestContext context, CreateDelegationTokenRequest request) {
        var response = new CreateDelegationTokenResponse()
                .errorCode(ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED.code())
                .principalType(TYPE)
                .principalName(NAME)
                .issueTimestampMs(NONE)
                .expiryTimestampMs(NONE)
                .maxTimestampMs(NONE);
        if (context.apiVersion() >= FIRST_VERSION_WITH_REQUESTER) {
            response.tokenRequesterPrincipalType(TYPE).tokenRequesterPrincipalName(NAME);
        }
        return CompletableFuture.completedFuture(response);
    }
}
