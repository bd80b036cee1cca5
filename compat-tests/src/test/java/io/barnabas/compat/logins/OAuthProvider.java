package io.barnabas.compat.logins;

import java.net.InetAddress;
import java.util.Map;

import no.nav.security.mock.oauth2.MockOAuth2Server;

/** An OAuth server on loopback. With client credentials, it issues tokens for the client's id and scope. */
final class OAuthProvider implements AutoCloseable {
    static final String AUDIENCE = "kafka";
    static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
    static final String CLASSES = "org.apache.kafka.common.security.oauthbearer.";

    private static final String ISSUER = "company";
    private static final long HOUR_SECONDS = 3600;

    private final MockOAuth2Server server = new MockOAuth2Server();

    OAuthProvider() {
        server.start(InetAddress.getLoopbackAddress(), 0);
    }

    String tokenUrl() {
        return server.tokenEndpointUrl(ISSUER).toString();
    }

    String jvmOption() {
        return "-D" + ALLOWED_URLS + "=" + tokenUrl() + "," + server.jwksUrl(ISSUER);
    }

    /** The keys with which a listener checks tokens, without a prefix. */
    Map<String, String> verification() {
        return Map.of(
                "sasl.server.callback.handler.class",
                CLASSES + "OAuthBearerValidatorCallbackHandler",
                "sasl.oauthbearer.jwks.endpoint.url",
                server.jwksUrl(ISSUER).toString(),
                "sasl.oauthbearer.expected.issuer",
                server.issuerUrl(ISSUER).toString(),
                "sasl.oauthbearer.expected.audience",
                AUDIENCE);
    }

    String token() {
        return token(ISSUER, AUDIENCE, HOUR_SECONDS);
    }

    String expiredToken() {
        return token(ISSUER, AUDIENCE, -HOUR_SECONDS);
    }

    /** Each issuer of the server has a key of its own. */
    String foreignToken() {
        return token("stranger", AUDIENCE, HOUR_SECONDS);
    }

    String tokenForAnotherService() {
        return token(ISSUER, "payroll", HOUR_SECONDS);
    }

    private String token(String issuer, String audience, long lifetimeSeconds) {
        return server.issueToken(issuer, "alice", audience, Map.of(), lifetimeSeconds)
                .serialize();
    }

    @Override
    public void close() {
        server.shutdown();
    }
}
