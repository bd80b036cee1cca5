package io.barnabas.broker.handler.security;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.request.AbstractHandler;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.ClientPrincipal;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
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
final class SaslHandshakeHandler extends AbstractHandler<SaslHandshakeRequest> {
    private final UnsupportedLog unsupported;

    SaslHandshakeHandler(UnsupportedLog unsupported) {
        super(ApiKey.SASL_HANDSHAKE, Access.FOR_ALL, Cost.HIGH, Ordering.ONE_AT_A_TIME);
        this.unsupported = unsupported;
    }

    @Override
    public CompletionStage<SaslHandshakeResponse> handle(RequestContext context, SaslHandshakeRequest request) {
        if (context.principal().proof() == ClientPrincipal.Proof.NONE) {
            unsupported.sasl(context, request.mechanism());
        }
        return CompletableFuture.completedFuture(failure(context, request, ErrorCode.ILLEGAL_SASL_STATE));
    }

    @Override
    public SaslHandshakeResponse failure(RequestContext context, SaslHandshakeRequest request, ErrorCode error) {
        return new SaslHandshakeResponse().errorCode(error.code());
    }
}
