package io.barnabas.broker.request;

import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.wire.ApiMessage;

/** A handler that states its API and its {@link Declaration} when it is created. */
public abstract class AbstractHandler<Q extends ApiMessage> implements Handler<Q> {
    private final ApiKey api;
    private final Declaration declaration;

    protected AbstractHandler(ApiKey api, Access access, Cost cost, Ordering ordering) {
        this.api = api;
        this.declaration = new Declaration(access, cost, ordering);
    }

    @Override
    public final ApiKey api() {
        return api;
    }

    @Override
    public final Declaration declaration() {
        return declaration;
    }
}
