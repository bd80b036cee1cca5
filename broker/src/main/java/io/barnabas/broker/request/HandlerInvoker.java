package io.barnabas.broker.request;

import java.util.concurrent.CompletionStage;

import io.barnabas.protocol.wire.ApiMessage;

/** Passes a client's request to its handler. Only a broker with fault rules has another one than {@link #DIRECT}. */
@FunctionalInterface
public interface HandlerInvoker {
    HandlerInvoker DIRECT = Access::call;

    /** See {@link Access#call(Handler, RequestContext, ApiMessage, long)}. */
    CompletionStage<? extends ApiMessage> invoke(
            Access access, Handler<ApiMessage> handler, RequestContext context, ApiMessage request, long retainedBytes);
}
