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
import io.barnabas.protocol.message.SaslAuthenticateRequest;
import io.barnabas.protocol.message.SaslAuthenticateResponse;

/** API 36 · SaslAuthenticate · v0–2. Only requests outside a login get here, so the answer is ILLEGAL_SASL_STATE. */
final class SaslAuthenticateHandler implements Handler<SaslAuthenticateRequest> {
    @Override
    public ApiKey api() {
        return ApiKey.SASL_AUTHENTICATE;
    }

    @Override
    public Declaration declaration() {
        return new Declaration(Access.FOR_ALL, Cost.HIGH, Ordering.ONE_AT_A_TIME);
    }

    @Override
    public CompletionStage<SaslAuthenticateResponse> handle(RequestContext context, SaslAuthenticateRequest request) {
        return CompletableFuture.completedFuture(new SaslAuthenticateResponse()
                .errorCode(ErrorCode.ILLEGAL_SASL_STATE.code())
                .errorMessage("SaslAuthenticate request received after successful authentication"));
    }
}
