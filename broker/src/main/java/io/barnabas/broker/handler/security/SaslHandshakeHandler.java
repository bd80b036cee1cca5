package io.barnabas.broker.handler.security;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Declaration;
import io.barnabas.broker.request.Handler;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.request.UnsupportedLog;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.SaslHandshakeRequest;
import io.barnabas.protocol.message.SaslHandshakeResponse;

/**
 * API 17 · SaslHandshake · v0–1. Always ILLEGAL_SASL_STATE, as in Kafka on a PLAINTEXT listener. A client that wants to
 * log in sends this request first, so this handler logs a line for the operator.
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
        unsupported.sasl(context, request.mechanism());
        return CompletableFuture.completedFuture(
                new SaslHandshakeResponse().errorCode(ErrorCode.ILLEGAL_SASL_STATE.code()));
    }
}
