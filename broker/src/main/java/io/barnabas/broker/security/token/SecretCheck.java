package io.barnabas.broker.security.token;

import java.util.Objects;
import java.util.Optional;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.TokenFingerprint;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns if this node's secret is not the one with which the newest delegation token was issued. Logins with that token
 * would fail here like those with a wrong password, and nothing else would say why.
 */
public final class SecretCheck {
    private static final Logger LOG = LoggerFactory.getLogger(SecretCheck.class);

    private final TokenSecret secret;

    public SecretCheck(BrokerConfig config) {
        secret = TokenSecret.of(config);
    }

    /** Compares the secrets at the start, and whenever a token was issued with another secret than the one before. */
    public void apply(MetadataChange change) {
        warning(change).ifPresent(LOG::warn);
    }

    Optional<String> warning(MetadataChange change) {
        if (change.after().tokens().isEmpty()) {
            return Optional.empty();
        }
        var issued = TokenFingerprint.of(change.after());
        boolean isNew =
                change.before().tokens().isEmpty() || !Objects.equals(issued, TokenFingerprint.of(change.before()));
        if (!isNew || (secret != null && (issued == null || issued.equals(secret.fingerprint())))) {
            return Optional.empty();
        }
        return Optional.of(
                TokenSecret.KEY
                        + (secret == null
                                ? " is not set"
                                : " is not the one with which the newest delegation token was issued")
                        + ", so tokens of this cluster do not work on this node. All brokers and controllers need the same value");
    }
}
