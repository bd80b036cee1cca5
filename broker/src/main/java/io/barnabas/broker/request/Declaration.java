package io.barnabas.broker.request;

import java.util.Objects;

/** The properties of an API that the broker must know before it calls the handler. */
public record Declaration(Access access, Cost cost, Ordering ordering) {
    public Declaration {
        Objects.requireNonNull(access, "access");
        Objects.requireNonNull(cost, "cost");
        Objects.requireNonNull(ordering, "ordering");
    }

    public Declaration with(Ordering other) {
        return ordering == other ? this : new Declaration(access, cost, other);
    }
}
