package io.barnabas.broker.handler.security;

import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.job.CompletableFutures;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.ControllerCall;
import io.barnabas.broker.request.ControllerCallHandler;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.wire.ApiMessage;

/** Handles a request that only the active controller can serve. */
abstract class ChangeHandler<Q extends ApiMessage, R extends ApiMessage> extends ControllerCallHandler<Q, R> {
    static final String OLD_CONTROLLER = "The active controller runs an earlier release of Barnabas, which cannot serve"
            + " this request. Send it again when all controllers have been upgraded.";

    ChangeHandler(ApiKey api, Access access, ControllerCall<Q, R> controller) {
        super(api, access, Cost.HIGH, Ordering.ONE_AT_A_TIME, controller);
    }

    /** The response that refuses the whole request. The message is dropped if the API has no field for it. */
    abstract R refusal(RequestContext context, Q request, ErrorCode error, String message);

    @Override
    public CompletionStage<R> handle(RequestContext context, Q request) {
        return super.handle(context, request).exceptionally(failure -> {
            var cause = CompletableFutures.unwrap(failure);
            if (isOfOldController(cause)) {
                return refusal(context, request, ErrorCode.UNSUPPORTED_VERSION, OLD_CONTROLLER);
            }
            throw new CompletionException(cause);
        });
    }

    /**
     * Earlier releases know no principal but User:ANONYMOUS, and fail without a reason of their own on a forwarded
     * request for which they have no handler.
     */
    private static boolean isOfOldController(Throwable failure) {
        return failure instanceof ApiException refusal
                && (refusal.error() == ErrorCode.PRINCIPAL_DESERIALIZATION_FAILURE
                        || refusal.error() == ErrorCode.UNKNOWN_SERVER_ERROR)
                && refusal.error().message().equals(refusal.getMessage());
    }

    @Override
    public final R failure(RequestContext context, Q request, ErrorCode error) {
        return refusal(context, request, error, error.message());
    }
}
