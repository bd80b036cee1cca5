package io.barnabas.broker.controlplane.channel;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

import io.barnabas.broker.request.Handler;
import io.barnabas.broker.request.HandlerRegistry;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.wire.ApiMessage;

/** Calls the handlers of the controller in this process directly. */
public final class LocalControllerChannel implements ControllerChannel {
    private final HandlerRegistry handlers;
    private final LongSupplier committedIndex;

    /**
     * @param handlers the handlers of the controller listeners
     * @param committedIndex the index of the newest committed metadata
     */
    public LocalControllerChannel(HandlerRegistry handlers, LongSupplier committedIndex) {
        this.handlers = handlers;
        this.committedIndex = committedIndex;
    }

    @Override
    public CompletionStage<Answer> ask(RequestContext context, ApiMessage request) {
        Handler<ApiMessage> handler = handlers.find(request.apiKey());
        if (handler == null) {
            return CompletableFuture.failedFuture(
                    new ApiException(ErrorCode.UNSUPPORTED_VERSION, "The controller has no API " + request.apiKey()));
        }
        CompletionStage<? extends ApiMessage> handled;
        try {
            handled = handlers.declaration(handler.api()).access().call(handler, context, request);
        } catch (ApiException e) {
            // A handler may throw, but the caller repeats the request only if the stage fails.
            return CompletableFuture.failedFuture(e);
        }
        return handled.thenApply(response -> new Answer(response, committedIndex.getAsLong()));
    }
}
