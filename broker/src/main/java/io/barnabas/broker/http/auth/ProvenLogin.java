package io.barnabas.broker.http.auth;

import io.barnabas.broker.request.ClientPrincipal;

/**
 * Whom accepted credentials stand for.
 *
 * @param expiresAtMs by the wall clock; {@link Long#MAX_VALUE} for never
 */
record ProvenLogin(ClientPrincipal principal, long expiresAtMs) {}
