package io.barnabas.broker.request;

import java.util.Optional;

/**
 * What a principal builder has made. It is equal only to itself: two logins with one name may have different groups,
 * and a comparison must not run a plugin's code.
 */
public final class BuiltPrincipal {
    private final Object object;
    private final byte[] serialized;

    /** @param serialized null if the builder cannot serialize it */
    public BuiltPrincipal(Object object, byte[] serialized) {
        this.object = object;
        this.serialized = serialized;
    }

    /** The plugin's own {@code KafkaPrincipal}. */
    public Object object() {
        return object;
    }

    /** What goes to the controller with a forwarded request. Do not change it. */
    public Optional<byte[]> serialized() {
        return Optional.ofNullable(serialized);
    }
}
