package io.barnabas.broker.security.token;

import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.HexFormat;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

import io.barnabas.broker.config.BrokerConfig;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Derives the HMAC of a delegation token, which is its password, from the token's id. Thread-safe. */
public final class TokenSecret {
    public static final String KEY = "delegation.token.secret.key";

    private static final String ALGORITHM = "HmacSHA512";
    private static final int FINGERPRINT_BYTES = 4;

    private final SecretKeySpec key;

    public TokenSecret(String secret) {
        key = new SecretKeySpec(secret.getBytes(UTF_8), ALGORITHM);
    }

    /** The secret of a node; null if it has none, which turns delegation tokens off. */
    public static TokenSecret of(BrokerConfig config) {
        String secret = config.text(KEY).orElse("");
        return secret.isEmpty() ? null : new TokenSecret(secret);
    }

    public byte[] hmac(String tokenId) {
        try {
            var mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            return mac.doFinal(tokenId.getBytes(UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("This Java runtime has no " + ALGORITHM, e);
        }
    }

    /** Tells this secret from others, and is too short to be the password of a token. */
    public String fingerprint() {
        return HexFormat.of().formatHex(hmac("fingerprint of the secret"), 0, FINGERPRINT_BYTES);
    }

    /** The password with which the holder of a token logs in over SCRAM. */
    public String password(String tokenId) {
        return Base64.getEncoder().encodeToString(hmac(tokenId));
    }
}
