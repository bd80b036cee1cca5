package io.barnabas.broker.security.sasl.oauth;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;

import io.barnabas.broker.client.security.JaasLookup;
import io.barnabas.broker.client.security.SecuritySettings;
import io.barnabas.broker.client.security.SettingsException;
import io.barnabas.broker.config.Listener;
import io.barnabas.broker.config.SecurityProtocol;
import io.barnabas.broker.security.sasl.mechanism.ServerMechanism;
import io.barnabas.broker.security.sasl.mechanism.ServerMechanism.Challenge;
import io.barnabas.broker.security.sasl.mechanism.ServerMechanism.Refusal;
import io.barnabas.broker.security.sasl.mechanism.ServerMechanism.Success;
import io.barnabas.broker.testing.TestAuthority;
import io.barnabas.broker.testing.TestAuthority.Format;
import io.barnabas.storage.runtime.Clock;
import io.barnabas.storage.testing.Wait;
import org.jose4j.jwe.JsonWebEncryption;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.OctJwkGenerator;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.broker.security.sasl.oauth.Provider.PREFIX;
import static io.barnabas.broker.security.sasl.oauth.Provider.token;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class OAuthServerTest {
    private static final String OWN = "listener.name.sso.oauthbearer.";
    private static final String HANDLER = OWN + "sasl.server.callback.handler.class";
    private static final String INVALID = "{\"status\":\"invalid_token\"}";
    private static final String ALICE = "User:alice";
    private static final PublicJsonWebKey KEY = Provider.key("one");
    private static final String GOOD = token(KEY, claims -> {});

    @TempDir
    private Path folder;

    private Provider provider;
    private Map<String, String> settings;

    @BeforeEach
    void startProvider() throws IOException {
        provider = Provider.http();
        provider.publish(KEY);
        settings = Provider.listenerSettings(provider.url());
    }

    @AfterEach
    void stopProvider() {
        provider.close();
    }

    @Test
    void aGoodTokenGivesItsSubjectUntilItExpires() {
        settings.put(OWN + PREFIX + "sub.claim.name", "client");
        try (var server = server("")) {
            var token = token(KEY, claims -> {
                claims.setClaim("client", " orders ");
                claims.setClaim("exp", 4_000_000_000L);
            });
            var step = server.begin().accept(bytes("n,a=orders,|trace=1|auth=bearer  " + token + "||"));
            var success = assertInstanceOf(Success.class, step);
            assertEquals("User:orders", success.principal().text());
            assertEquals(4_000_000_000_000L, success.expiresAtMs());
        }
    }

    @Test
    void everyClaimIsChecked() {
        long now = System.currentTimeMillis() / 1000;
        List<Consumer<JwtClaims>> flaws = List.of(
                claims -> claims.setClaim("exp", now - 31),
                claims -> claims.setClaim("exp", "tomorrow"),
                claims -> claims.setClaim("nbf", now + 3600),
                claims -> claims.setClaim("sub", " "),
                claims -> claims.setClaim("sub", 7),
                claims -> claims.setClaim("scope", List.of("a", "a")),
                claims -> claims.setIssuer("other"),
                claims -> claims.setAudience("other"));
        try (var server = server("")) {
            flaws.forEach(flaw -> assertEquals(INVALID, outcome(server, token(KEY, flaw))));
            for (var name : List.of("exp", "iat", "sub", "iss", "aud")) {
                assertEquals(INVALID, outcome(server, token(KEY, claims -> claims.unsetClaim(name))), name);
            }
        }
    }

    @Test
    void onlyASignatureByAPublishedPublicKeyCounts() throws Exception {
        var secret = OctJwkGenerator.generateJwk(256);
        provider.respond(200, new JsonWebKeySet(KEY, secret).toJson(JsonWebKey.OutputControlLevel.INCLUDE_SYMMETRIC));
        var hmac = new JsonWebSignature();
        hmac.setPayload(Provider.claims().toJson());
        hmac.setAlgorithmHeaderValue("HS256");
        hmac.setKey(secret.getKey());
        var encrypted = new JsonWebEncryption();
        encrypted.setPayload(GOOD);
        encrypted.setAlgorithmHeaderValue("dir");
        encrypted.setEncryptionMethodHeaderParameter("A256GCM");
        encrypted.setKey(secret.getKey());
        encrypted.enableDefaultCompression();
        var unsigned = unsigned(Provider.claims().toJson());
        var deep = "[".repeat(20_000) + "]".repeat(20_000);

        try (var server = server("")) {
            for (var token : List.of(
                    token(Provider.key("one"), claims -> {}),
                    hmac.getCompactSerialization(),
                    encrypted.getCompactSerialization(),
                    unsigned,
                    unsigned + "AAAA",
                    GOOD.substring(0, GOOD.lastIndexOf('.') + 1) + "A".repeat(86),
                    encode("{\"alg\":\"ES256\",\"kid\":" + deep + "}") + ".e30.AAAA",
                    encode("{\"alg\":\"ES256\",\"crit\":" + deep + "}") + ".e30.AAAA",
                    encode("{\"alg\":\"ES256\"}") + "." + encode("{\"aud\":" + deep + "}") + ".AAAA")) {
                assertEquals(INVALID, outcome(server, token));
            }
        }
    }

    @Test
    void aClientCannotActAsAnotherOrTryTwice() {
        try (var server = server("")) {
            var step = server.begin().accept(bytes("n,a=admin,|auth=Bearer " + GOOD + "||"));
            assertEquals(
                    "Authentication failed: Client requested an authorization id (admin) that is different from the"
                            + " token's principal name (alice)",
                    assertInstanceOf(Refusal.class, step).message());

            var dialog = server.begin();
            assertInstanceOf(Challenge.class, dialog.accept(message("bad")));
            assertInstanceOf(Refusal.class, dialog.accept(message(GOOD)));
        }
    }

    @Test
    void aNameHasALimit() {
        var name = "a".repeat(4096);
        try (var server = server("")) {
            assertEquals("User:" + name, outcome(server, token(KEY, claims -> claims.setSubject(name))));
            var step = server.begin().accept(message(token(KEY, claims -> claims.setSubject(name + "a"))));
            assertEquals(Refusal.invalid("the name has more than 4096 characters"), step);
        }
    }

    @Test
    void noDamagedMessageThrowsOrGivesAnotherUser() {
        var random = new Random(1);
        var good = message(GOOD);
        try (var server = server("")) {
            for (int i = 0; i < 300; i++) {
                var bytes = Arrays.copyOf(good, i % 5 == 0 ? random.nextInt(good.length) : good.length);
                random.ints(2, 0, good.length).filter(at -> at < bytes.length).forEach(at -> bytes[at] ^= 0x15);
                if (server.begin().accept(bytes) instanceof Success success) {
                    assertEquals(ALICE, success.principal().text());
                }
            }
            for (var text :
                    List.of("", "|", "n,,||", "n,a=" + "a".repeat(100_000), "n,,|" + "a=b|".repeat(30_000) + "|")) {
                assertInstanceOf(Refusal.class, server.begin().accept(bytes(text)));
            }
            assertInstanceOf(Refusal.class, server.begin().accept(message("a".repeat(FirstMessage.MAX_BYTES))));
        }
    }

    @Test
    void issuerAndAudienceMustBeSetOrWaived() {
        for (var claim : List.of("issuer", "audience")) {
            settings.remove(PREFIX + "expected." + claim);
            assertRefusesToStart(PREFIX + "allow.unverified." + claim + "=true");
            settings.put(PREFIX + "allow.unverified." + claim, "true");
        }
        try (var server = server("")) {
            assertEquals(ALICE, outcome(server, token(KEY, claims -> claims.setAudience("other"))));
            assertEquals(ALICE, outcome(server, token(KEY, claims -> claims.setIssuer("other"))));
        }
    }

    @Test
    void aListenerThatCannotVerifyDoesNotStart() {
        provider.respond(302, "");
        assertRefusesToStart("HTTP status 302");
        provider.respond(200, "<html>");
        assertRefusesToStart("is no JSON Web Key Set");
        provider.respond(200, " ".repeat((1 << 20) + 1));
        assertRefusesToStart("more than 1048576 bytes");
        System.setProperty(Provider.ALLOWED_URLS, provider.url() + "/");
        assertRefusesToStart("-D" + Provider.ALLOWED_URLS);
        assertEquals(3, provider.requests.size());

        settings.put(HANDLER, "io.strimzi.kafka.oauth.server.JaasServerOauthValidatorCallbackHandler");
        assertRefusesToStart(HANDLER + " names the class io.strimzi");
        settings.put(
                HANDLER, "org.apache.kafka.common.security.oauthbearer.secured.OAuthBearerValidatorCallbackHandler");
        settings.remove(SigningKeys.URL);
        assertRefusesToStart("needs " + SigningKeys.URL);
        settings.put(PREFIX + "jwt.validator.class", "org.apache.kafka.common.security.oauthbearer.ClientJwtValidator");
        assertRefusesToStart("ClientJwtValidator, which Barnabas cannot run");
    }

    @Test
    void unsignedTokensPassOnlyOnLoopback() {
        settings = new HashMap<>(Map.of(
                OWN + "sasl.jaas.config",
                JaasLookup.OAUTH_MODULE + " required unsecuredValidatorRequiredScope=\"a b\";"));
        assertRefusesToStart("would believe unsigned tokens");
        assertThrows(SettingsException.class, () -> server("0.0.0.0"));
        try (var server = server("127.0.0.1")) {
            var claims = Provider.claims();
            assertEquals(
                    "{\"status\":\"insufficient_scope\", \"scope\":\"[a, b]\"}",
                    outcome(server, unsigned(claims.toJson())));
            claims.setClaim("scope", List.of("b", "a"));
            assertEquals(ALICE, outcome(server, unsigned(claims.toJson())));
            claims.setClaim("exp", 1);
            assertEquals(INVALID, outcome(server, unsigned(claims.toJson())));
            assertEquals(INVALID, outcome(server, GOOD));
        }
    }

    @Test
    @Tag("slow")
    void anUnknownKeyIsFetchedButNotForEachLoginAndTheOldOnesOutliveTheProvider() {
        var next = Provider.key("two");
        var token = token(next, claims -> {});
        try (var server = server("")) {
            provider.publish(next);
            Wait.until(() -> outcome(server, token).equals(ALICE));
            assertEquals(2, provider.requests.size());

            provider.respond(503, "");
            assertEquals(INVALID, outcome(server, GOOD));
            Wait.until(() -> provider.requests.size() > 3);
            assertEquals(ALICE, outcome(server, token));
        }
    }

    @Test
    @Tag("slow")
    void aKeyThatLeavesTheFileNoLongerCounts() throws IOException {
        var file = Files.writeString(folder.resolve("my keys.json"), new JsonWebKeySet(KEY).toJson());
        System.setProperty(Provider.ALLOWED_URLS, "file:/other, " + file.toUri());
        settings.put(SigningKeys.URL, file.toUri().toString());
        try (var server = server("")) {
            assertEquals(ALICE, outcome(server, GOOD));
            Files.writeString(file, "{\"keys\": []}");
            Wait.until(() -> outcome(server, GOOD).equals(INVALID));
        }
    }

    @Test
    @Tag("slow")
    void httpsTrustsWhomTheJaasOptionsName() throws Exception {
        var authority = new TestAuthority(folder);
        try (var secure = Provider.https(authority.node("CN=provider").keys(Format.PEM))) {
            secure.publish(KEY);
            settings.put(SigningKeys.URL, secure.url());
            assertRefusesToStart("SSLHandshakeException");

            var jaas = new StringBuilder(JaasLookup.OAUTH_MODULE + " required");
            authority.trust(Format.PEM).forEach((key, value) -> jaas.append(" " + key + "=\"" + value + "\""));
            settings.put(OWN + "sasl.jaas.config", jaas + ";");
            try (var server = server("")) {
                assertEquals(ALICE, outcome(server, GOOD));
            }
        }
    }

    private ServerMechanism server(String host) {
        var listener = new Listener("SSO", host, 0, SecurityProtocol.SASL_SSL);
        return OAuthServer.of(SecuritySettings.of(settings).ofListener("SSO"), listener, Clock.SYSTEM);
    }

    private void assertRefusesToStart(String words) {
        var message = assertThrows(SettingsException.class, () -> server("")).getMessage();
        assertTrue(message.contains(words), message);
    }

    /** The principal, or the text of the refusal. */
    private static String outcome(ServerMechanism server, String token) {
        var dialog = server.begin();
        var step = dialog.accept(message(token));
        if (step instanceof Success success) {
            return success.principal().text();
        }
        var json = UTF_8.decode(assertInstanceOf(Challenge.class, step).bytes()).toString();
        var refusal = assertInstanceOf(Refusal.class, dialog.accept(bytes("|")));
        assertEquals(json, refusal.message());
        assertFalse(refusal.reason().contains("eyJ"), refusal.reason());
        return json;
    }

    private static String unsigned(String claims) {
        return encode("{\"alg\":\"none\"}") + "." + encode(claims) + ".";
    }

    private static String encode(String json) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(json.getBytes(UTF_8));
    }

    private static byte[] message(String token) {
        return bytes("n,,|auth=Bearer " + token + "||");
    }

    private static byte[] bytes(String text) {
        return text.replace('|', '\1').getBytes(UTF_8);
    }
}
