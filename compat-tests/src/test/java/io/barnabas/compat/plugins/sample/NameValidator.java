package io.barnabas.compat.plugins.sample;

import java.util.Set;
import java.util.concurrent.TimeUnit;

import org.apache.kafka.common.security.oauthbearer.JwtValidator;
import org.apache.kafka.common.security.oauthbearer.JwtValidatorException;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.internals.secured.BasicOAuthBearerToken;

/** Takes a token for the name of its user. */
public final class NameValidator implements JwtValidator {
    @Override
    public OAuthBearerToken validate(String token) {
        if (token.equals("unknown")) {
            throw new JwtValidatorException("hidden detail");
        }
        return new BasicOAuthBearerToken(
                token, Set.of(), System.currentTimeMillis() + TimeUnit.HOURS.toMillis(1), token, null);
    }
}
