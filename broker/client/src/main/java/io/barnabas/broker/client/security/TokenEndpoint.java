package io.barnabas.broker.client.security;

import java.io.IOException;
import java.net.URLEncoder;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.barnabas.broker.client.http.ReceivedResponse;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Gets tokens from an OAuth server, and keeps one for all connections until it is time to renew it. */
final class TokenEndpoint implements TokenSource {
    private static final String CLIENT_ID = "sasl.oauthbearer.client.credentials.client.id";
    private static final String CLIENT_SECRET = "sasl.oauthbearer.client.credentials.client.secret";
    private static final String CLIENT_CREDENTIALS = "grant_type=client_credentials";
    private static final long LEAST_RENEWAL_MS = 1000;
    private static final long DISTANCE_AFTER_REFUSAL_MS = 5000;

    private final OAuthUrl url;
    private final Request request;
    private final RenewalWindow window;
    private final long minPeriodMs;
    private final long bufferMs;
    private final CredentialRenewal<String> renewal;

    private interface Request {
        ReceivedResponse send() throws IOException;
    }

    /** @param assertionIsGrant whether to use the grant jwt-bearer in place of client_credentials */
    TokenEndpoint(OAuthUrl url, SecuritySettings settings, JaasEntry jaas, boolean assertionIsGrant) {
        this.url = url;
        var scope = settings.text("sasl.oauthbearer.scope").or(() -> jaas.text("scope"));
        var id = settings.text(CLIENT_ID).or(() -> jaas.text("clientId"));
        if (assertionIsGrant) {
            var grant = "grant_type=" + encode("urn:ietf:params:oauth:grant-type:jwt-bearer");
            request = withAssertion(settings, grant + field("scope", scope), "assertion");
        } else if (ClientAssertions.areConfigured(settings)) {
            var type = "&client_assertion_type=" + encode("urn:ietf:params:oauth:client-assertion-type:jwt-bearer");
            var form = CLIENT_CREDENTIALS + field("client_id", id) + field("scope", scope) + type;
            request = withAssertion(settings, form, "client_assertion");
        } else {
            var secret = settings.text(CLIENT_SECRET).or(() -> jaas.text("clientSecret"));
            request = withSecret(
                    id.orElseThrow(() -> missing(CLIENT_ID, "clientId")),
                    secret.orElseThrow(() -> missing(CLIENT_SECRET, "clientSecret")),
                    scope,
                    settings.flag("sasl.oauthbearer.header.urlencode", false));
        }
        window = RenewalWindow.of(settings, "sasl.login.refresh.window.factor", "sasl.login.refresh.window.jitter");
        minPeriodMs = 1000 * settings.number("sasl.login.refresh.min.period.seconds", 60);
        bufferMs = 1000 * settings.number("sasl.login.refresh.buffer.seconds", 300);
        renewal = new CredentialRenewal<>(
                "the OAuth token", this::fetch, CredentialRenewal.backoff(settings, "sasl.login"));
    }

    private static SettingsException missing(String key, String option) {
        return new SettingsException("The token endpoint needs " + key + ", or the JAAS option " + option + ".");
    }

    private Request withAssertion(SecuritySettings settings, String form, String field) {
        var assertions = new ClientAssertions(settings);
        return () -> url.post(Map.of(), form + "&" + field + "=" + encode(assertions.next()));
    }

    /** Kafka encodes nothing here unless it is told to, and people's secrets and scopes are written to fit that. */
    private Request withSecret(String id, String secret, Optional<String> scope, boolean encodes) {
        var credentials = encodes ? encode(id) + ":" + encode(secret) : id + ":" + secret;
        var headers =
                Map.of("Authorization", "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8)));
        var form = CLIENT_CREDENTIALS
                + scope.map(text -> "&scope=" + (encodes ? encode(text) : text)).orElse("");
        return () -> url.post(headers, form);
    }

    private static String field(String name, Optional<String> value) {
        return value.map(text -> "&" + name + "=" + encode(text)).orElse("");
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, UTF_8);
    }

    private CredentialRenewal.Lease<String> fetch() throws IOException {
        var response = request.send();
        var members = JsonWebTokens.object(response.text()).orElse(Map.of());
        if (response.status() / 100 != 2) {
            // Only the code is shown, because a server's description can repeat the request.
            var code = members.get("error") instanceof String text && text.matches("[a-z_]{1,40}") ? ", " + text : "";
            throw new IOException(url + " gives no token (HTTP status " + response.status() + code + ").");
        }
        var token = Stream.of("access_token", "id_token")
                .map(name -> members.get(name) instanceof String text ? text.trim() : "")
                .filter(text -> !text.isEmpty())
                .findFirst()
                .orElseThrow(() -> new IOException("The response of " + url + " has no access_token."));
        long now = System.currentTimeMillis();
        long lifetimeMs = JsonWebTokens.expiresAtMs(token)
                .filter(end -> end > now)
                .map(end -> end - now)
                .or(() -> JsonWebTokens.millis(members.get("expires_in")))
                .filter(ms -> ms > 0)
                .map(ms -> Math.min(ms, Long.MAX_VALUE - now))
                .orElse(minPeriodMs);
        return new CredentialRenewal.Lease<>(
                token, Math.max(LEAST_RENEWAL_MS, renewInMs(lifetimeMs)), now + lifetimeMs);
    }

    private long renewInMs(long lifetimeMs) {
        long proposed = window.pointIn(lifetimeMs);
        boolean hasRoom = minPeriodMs + bufferMs <= lifetimeMs;
        return hasRoom ? Math.max(minPeriodMs, Math.min(proposed, lifetimeMs - bufferMs)) : proposed;
    }

    @Override
    public String token() throws IOException {
        return renewal.get();
    }

    /** The provider may have withdrawn the key that signed it. */
    @Override
    public void refused() {
        renewal.renewEarly(DISTANCE_AFTER_REFUSAL_MS);
    }

    @Override
    public void close() {
        renewal.close();
    }
}
