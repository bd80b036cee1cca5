package io.barnabas.broker.security.token;

import java.security.MessageDigest;
import java.util.HashMap;
import java.util.Map;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.metadata.controller.security.TokenRules;
import io.barnabas.metadata.image.TokensImage;
import io.barnabas.protocol.metadata.DelegationTokenRecord;
import io.barnabas.storage.runtime.Clock;

/** Gives the controller the secret, the clock and the lifetimes for delegation tokens. Not thread-safe. */
public final class TokenIssuer implements TokenRules {
    private final BrokerConfig config;
    private final TokenSecret secret;
    private final Clock clock;

    /** The HMACs by token id. Without them, each renewal would derive those of all tokens. */
    private final Map<String, byte[]> hmacs = new HashMap<>();

    public TokenIssuer(BrokerConfig config, TokenSecret secret, Clock clock) {
        this.config = config;
        this.secret = secret;
        this.clock = clock;
    }

    @Override
    public long nowMs() {
        return clock.nowMs();
    }

    @Override
    public long maxLifetimeMs() {
        return config.longValue("delegation.token.max.lifetime.ms");
    }

    @Override
    public long renewalMs() {
        return config.longValue("delegation.token.expiry.time.ms");
    }

    @Override
    public byte[] hmac(String tokenId) {
        return secret.hmac(tokenId);
    }

    @Override
    public DelegationTokenRecord find(TokensImage tokens, byte[] hmac) {
        if (hmacs.size() > 2 * tokens.all().size()) {
            hmacs.keySet().removeIf(id -> tokens.byId(id) == null);
        }
        for (var token : tokens.all()) {
            if (MessageDigest.isEqual(hmacs.computeIfAbsent(token.tokenId(), secret::hmac), hmac)) {
                return token;
            }
        }
        return null;
    }

    @Override
    public String fingerprint() {
        return secret.fingerprint();
    }
}
