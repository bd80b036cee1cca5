package io.barnabas.broker.request;

import java.util.concurrent.CompletionStage;

import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.wire.ApiMessage;

/** A handler that passes its requests to the active controller, and returns the controller's response. */
public abstract class ControllerCallHandler<Q extends ApiMessage, R extends ApiMessage> extends AbstractHandler<Q> {
    private final ControllerCall<Q, R> controller;

    protected ControllerCallHandler(
            ApiKey api, Access access, Cost cost, Ordering ordering, ControllerCall<Q, R> controller) {
        super(api, access, cost, ordering);
        this.controller = controller;
    }

    @Override
    public CompletionStage<R> handle(RequestContext context, Q request) {
        return controller.ask(context, request);
    }
}
