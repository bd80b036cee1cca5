package io.barnabas.metadata.controller.security;

import io.barnabas.metadata.image.TokensImage;
import io.barnabas.protocol.metadata.DelegationTokenRecord;

/** What the controller needs from its node to issue delegation tokens. Only the thread "controller" calls it. */
public interface TokenRules {
    /** The time in ms since 1970. */
    long nowMs();

    /** {@code delegation.token.max.lifetime.ms}: no renewal keeps a token alive for longer. */
    long maxLifetimeMs();

    /** {@code delegation.token.expiry.time.ms}: a token expires unless it is renewed within this time. */
    long renewalMs();

    byte[] hmac(String tokenId);

    /** The token that has this HMAC; null if there is none. */
    DelegationTokenRecord find(TokensImage tokens, byte[] hmac);

    /** A text that differs between secrets. It is stored, so that nodes can tell whether they have the same secret. */
    String fingerprint();
}
