package io.barnabas.broker.security.sasl.oauth;

import java.io.IOException;
import java.util.List;

import io.barnabas.broker.client.security.CredentialRenewal;
import io.barnabas.broker.client.security.JaasEntry;
import io.barnabas.broker.client.security.OAuthUrl;
import io.barnabas.broker.client.security.SecuritySettings;
import io.barnabas.broker.client.security.SettingsException;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.lang.JoseException;

/**
 * The public keys of the provider (JWKS). They are read at the start and then in the background, never by a login. The
 * last ones stay in use while the provider is away. Any thread.
 */
final class SigningKeys implements AutoCloseable {
    static final String URL = "sasl.oauthbearer.jwks.endpoint.url";

    /** Strangers can name unknown keys, so they must not be able to cause more requests than this. */
    private static final long MISS_DISTANCE_MS = 2000;

    private static final long LEAST_PERIOD_MS = 1000;

    private final CredentialRenewal<List<JsonWebKey>> renewal;

    private SigningKeys(CredentialRenewal<List<JsonWebKey>> renewal) {
        this.renewal = renewal;
    }

    static SigningKeys of(SecuritySettings settings, JaasEntry jaas) {
        var url = new OAuthUrl(settings, URL, jaas);
        long configuredMs = settings.number("sasl.oauthbearer.jwks.endpoint.refresh.ms", 3_600_000);
        long periodMs = url.isFile() ? LEAST_PERIOD_MS : Math.max(LEAST_PERIOD_MS, configuredMs);
        var renewal = new CredentialRenewal<>(
                "the OAuth provider's keys",
                () -> new CredentialRenewal.Lease<>(read(url), periodMs, Long.MAX_VALUE),
                CredentialRenewal.backoff(settings, "sasl.oauthbearer.jwks.endpoint"));
        try {
            renewal.get();
        } catch (IOException e) {
            throw new SettingsException(settings.nameOf(URL) + " gives no keys. " + e.getMessage(), e);
        }
        return new SigningKeys(renewal);
    }

    private static List<JsonWebKey> read(OAuthUrl url) throws IOException {
        var json = url.read();
        try {
            return new JsonWebKeySet(json)
                    .getJsonWebKeys().stream()
                            .filter(PublicJsonWebKey.class::isInstance)
                            .toList();
        } catch (JoseException | RuntimeException quotesTheText) {
            throw new IOException("The content of " + url + " is no JSON Web Key Set.");
        }
    }

    List<JsonWebKey> current() {
        try {
            return renewal.get();
        } catch (IOException e) {
            throw new IllegalStateException("keys never expire", e);
        }
    }

    /** A token names a key that is not here. The provider may have a new one. */
    void missed() {
        renewal.renewEarly(MISS_DISTANCE_MS);
    }

    @Override
    public void close() {
        renewal.close();
    }
}
