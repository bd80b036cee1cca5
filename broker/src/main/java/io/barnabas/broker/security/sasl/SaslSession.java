package io.barnabas.broker.security.sasl;

import java.util.OptionalLong;

import io.barnabas.broker.request.ClientPrincipal;

/**
 * What a successful login gives a connection.
 *
 * @param endNanos when the client must have logged in again; empty for never
 */
public record SaslSession(String mechanism, ClientPrincipal principal, OptionalLong endNanos) {
    public boolean isOver(long nowNanos) {
        return endNanos.isPresent() && nowNanos - endNanos.getAsLong() >= 0;
    }
}
