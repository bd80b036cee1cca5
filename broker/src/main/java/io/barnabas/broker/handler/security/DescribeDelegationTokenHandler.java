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
import io.barnabas.protocol.message.DescribeDelegationTokenRequest;
import io.barnabas.protocol.message.DescribeDelegationTokenResponse;

/** API 41 · DescribeDelegationToken · v1–3. Never allowed on a PLAINTEXT listener, as in Kafka. */
final class DescribeDelegationTokenHandler implements Handler<DescribeDelegationTokenRequest> {
    @Override
    public ApiKey api() {
        return ApiKey.DESCRIBE_DELEGATION_TOKEN;
    }

    @Override
    public Declaration declaration() {
        return new Declaration(Access.FOR_ALL, Cost.HIGH, Ordering.ONE_AT_A_TIME);
    }

    @Override
    public CompletionStage<DescribeDelegationTokenResponse> handle(
            RequestContext context, DescribeDelegationTokenRequest request) {
        return CompletableFuture.completedFuture(
                new DescribeDelegationTokenResponse().errorCode(ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED.code()));
    }
}
