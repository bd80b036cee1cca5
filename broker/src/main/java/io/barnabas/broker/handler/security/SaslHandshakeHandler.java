package io.barnabas.broker.handler.security;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Declaration;
import io.barnabas.broker.request.Handler;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.Principal;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.request.UnsupportedLog;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.SaslHandshakeRequest;
import io.barnabas.protocol.message.SaslHandshakeResponse;

/**
 * API 17 · SaslHandshake · v0–1. Only requests that begin no login get here, so the answer is ILLEGAL_SASL_STATE: the
 * listener has no SASL, which the log tells the operator, or the client may not log in again now.
 */
final class SaslHandshakeHandler implements Handler<SaslHandshakeRequest> {
    private final UnsupportedLog unsupported;

    SaslHandshakeHandler(UnsupportedLog unsupported) {
        this.unsupported = unsupported;
    }

    @Override
    public ApiKey api() {
        return ApiKey.SASL_HANDSHAKE;
    }

    @Override
    public Declaration declaration() {
        return new Declaration(Access.FOR_ALL, Cost.HIGH, Ordering.ONE_AT_A_TIME);
    }

    @Override
    public CompletionStage<SaslHandshakeResponse> handle(RequestContext context, SaslHandshakeRequest request) {
        if (context.principal().proof() == Principal.Proof.NONE) {
            unsupported.sasl(context, request.mechanism());
        }
        return CompletableFuture.completedFuture(failure(context, request, ErrorCode.ILLEGAL_SASL_STATE));
    }

    @Override
    public SaslHandshakeResponse failure(RequestContext context, SaslHandshakeRequest request, ErrorCode error) {
        return new SaslHandshakeResponse().errorCode(error.code());
    }
}
