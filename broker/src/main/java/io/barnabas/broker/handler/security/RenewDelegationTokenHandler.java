package io.barnabas.broker.handler.security;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.ControllerCall;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.RenewDelegationTokenRequest;
import io.barnabas.protocol.message.RenewDelegationTokenResponse;

/** API 39 · RenewDelegationToken · v1–2. Only the owner and the renewers of a token may send it. */
final class RenewDelegationTokenHandler
        extends ChangeHandler<RenewDelegationTokenRequest, RenewDelegationTokenResponse> {
    RenewDelegationTokenHandler(ControllerCall<RenewDelegationTokenRequest, RenewDelegationTokenResponse> controller) {
        super(ApiKey.RENEW_DELEGATION_TOKEN, Access.FOR_ALL, controller);
    }

    @Override
    public CompletionStage<RenewDelegationTokenResponse> handle(
            RequestContext context, RenewDelegationTokenRequest request) {
        return TokenRequests.areAllowed(context)
                ? super.handle(context, request)
                : CompletableFuture.completedFuture(
                        failure(context, request, ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED));
    }

    @Override
    RenewDelegationTokenResponse refusal(
            RequestContext context, RenewDelegationTokenRequest request, ErrorCode error, String message) {
        return new RenewDelegationTokenResponse().errorCode(error.code()).expiryTimestampMs(TokenRequests.NO_TIME);
    }
}
