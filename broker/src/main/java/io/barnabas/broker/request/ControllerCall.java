package io.barnabas.broker.request;

import java.util.concurrent.CompletionStage;

import io.barnabas.protocol.wire.ApiMessage;

/**
 * Gets the response to a client's request from the controller. On a controller, it calls that controller directly; on a
 * broker, it forwards the request to the active controller. The same handler class can therefore be used on both.
 */
@FunctionalInterface
public interface ControllerCall<Q extends ApiMessage, R extends ApiMessage> {
    /** @param context the context of the client's request, with its principal and address */
    CompletionStage<R> ask(RequestContext context, Q request);
}
