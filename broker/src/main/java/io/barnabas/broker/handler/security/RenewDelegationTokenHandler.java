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
import io.barnabas.protocol.message.RenewDelegationTokenRequest;
import io.barnabas.protocol.message.RenewDelegationTokenResponse;

/** API 39 · RenewDelegationToken · v1–2. Never allowed on a PLAINTEXT listener, as in Kafka. */
final class RenewDelegationTokenHandler implements Handler<RenewDelegationTokenRequest> {
    private static final long NONE = -1;

    @Override
    public ApiKey api() {
        return ApiKey.RENEW_DELEGATION_TOKEN;
    }

    @Override
    public Declaration declaration() {
        return new Declaration(Access.FOR_ALL, Cost.HIGH, Ordering.ONE_AT_A_TIME);
    }

    @Override
    public CompletionStage<RenewDelegationTokenResponse> handle(
            RequestContext context, RenewDelegationTokenRequest request) {
        return CompletableFuture.completedFuture(new RenewDelegationTokenResponse()
                .errorCode(ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED.code())
                .expiryTimestampMs(NONE));
    }
}
