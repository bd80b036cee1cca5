package io.barnabas.broker.security.sasl.oauth;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

import javax.net.ssl.SSLContext;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.barnabas.broker.client.security.KeyStores;
import io.barnabas.broker.client.security.SecuritySettings;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.lang.JoseException;

import static java.nio.charset.StandardCharsets.UTF_8;

/** An HTTP server on loopback whose response a test sets. The JVM allows its URL until it is closed. */
final class Provider implements AutoCloseable {
    static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
    static final String PREFIX = "sasl.oauthbearer.";

    private static final InetSocketAddress LOOPBACK = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    final List<Request> requests = new CopyOnWriteArrayList<>();
    private final HttpServer server;
    private volatile Map.Entry<Integer, String> response = Map.entry(503, "");

    record Request(String authorization, String body) {}

    private Provider(HttpServer server) {
        this.server = server;
        server.createContext("/", this::serve);
        server.start();
        System.setProperty(ALLOWED_URLS, url());
    }

    static Provider http() throws IOException {
        return new Provider(HttpServer.create(LOOPBACK, 0));
    }

    static Provider https(Map<String, String> keys) throws IOException, GeneralSecurityException {
        var context = SSLContext.getInstance("TLS");
        context.init(KeyStores.keyManagers(SecuritySettings.of(keys)), null, null);
        var server = HttpsServer.create(LOOPBACK, 0);
        server.setHttpsConfigurator(new HttpsConfigurator(context));
        return new Provider(server);
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            var now = response;
            var body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            requests.add(new Request(exchange.getRequestHeaders().getFirst("Authorization"), body));
            exchange.getResponseHeaders().add("Location", url());
            exchange.sendResponseHeaders(now.getKey(), 0);
            exchange.getResponseBody().write(now.getValue().getBytes(UTF_8));
        }
    }

    String url() {
        return (server instanceof HttpsServer ? "https" : "http") + "://127.0.0.1:"
                + server.getAddress().getPort() + "/oauth";
    }

    void respond(int status, String body) {
        response = Map.entry(status, body);
    }

    void publish(PublicJsonWebKey... keys) {
        respond(200, new JsonWebKeySet(keys).toJson());
    }

    /** The settings of a listener that accepts the tokens of {@link #token}. The caller may change them. */
    static Map<String, String> listenerSettings(String jwksUrl) {
        return new HashMap<>(Map.of(
                PREFIX + "jwks.endpoint.url", jwksUrl,
                PREFIX + "expected.issuer", "provider",
                PREFIX + "expected.audience", "first, kafka"));
    }

    static PublicJsonWebKey key(String id) {
        try {
            var key = EcJwkGenerator.generateJwk(EllipticCurves.P256);
            key.setKeyId(id);
            return key;
        } catch (JoseException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The claims of alice, valid for an hour. */
    static JwtClaims claims() {
        var claims = new JwtClaims();
        claims.setSubject("alice");
        claims.setIssuer("provider");
        claims.setAudience("kafka");
        claims.setIssuedAtToNow();
        claims.setExpirationTimeMinutesInTheFuture(60);
        return claims;
    }

    static String token(PublicJsonWebKey key, Consumer<JwtClaims> change) {
        var claims = claims();
        change.accept(claims);
        var signature = new JsonWebSignature();
        signature.setPayload(claims.toJson());
        signature.setKey(key.getPrivateKey());
        signature.setKeyIdHeaderValue(key.getKeyId());
        signature.setAlgorithmHeaderValue("ES256");
        try {
            return signature.getCompactSerialization();
        } catch (JoseException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        server.stop(0);
        System.clearProperty(ALLOWED_URLS);
    }
}
