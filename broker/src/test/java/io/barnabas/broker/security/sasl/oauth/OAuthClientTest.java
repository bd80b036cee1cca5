package io.barnabas.broker.security.sasl.oauth;

import java.io.IOException;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.client.security.ClientMechanism;
import io.barnabas.broker.client.security.JaasEntry;
import io.barnabas.broker.client.security.JaasLookup;
import io.barnabas.broker.client.security.OAuthClient;
import io.barnabas.broker.client.security.SecuritySettings;
import io.barnabas.broker.client.security.SettingsException;
import io.barnabas.storage.testing.Wait;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerClientInitialResponse;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.broker.security.sasl.oauth.Provider.PREFIX;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Kafka's own parser reads what the client sends. */
class OAuthClientTest {
    private static final String ALLOWED_FILES = "org.apache.kafka.sasl.oauthbearer.allowed.files";
    private static final String URL = PREFIX + "token.endpoint.url";
    private static final Map<String, String> CREDENTIALS = Map.of("clientId", "app", "clientSecret", "s:+t");

    @TempDir
    private Path folder;

    private final Map<String, String> settings = new HashMap<>();
    private Provider provider;

    @BeforeEach
    void startProvider() throws IOException {
        provider = Provider.http();
        provider.respond(200, "{\"access_token\": \"first\", \"expires_in\": 3600}");
        settings.put(URL, provider.url());
    }

    @AfterEach
    void stopProvider() {
        provider.close();
        System.clearProperty(ALLOWED_FILES);
    }

    @Test
    void oneTokenServesAllLoginsWithTheOldOptions() throws IOException {
        try (var client =
                client(Map.of("clientId", "app", "clientSecret", "s:+t", "scope", "a", "extension_pool", "p 1"))) {
            assertEquals(List.of(), provider.requests);
            assertEquals("first", sent(client).tokenValue());
            assertEquals(Map.of("pool", "p 1"), sent(client).extensions().map());
        }
        assertEquals(
                List.of(new Provider.Request(basic("app:s:+t"), "grant_type=client_credentials&scope=a")),
                provider.requests);
    }

    @Test
    void theNewKeysWinOverTheOptions() throws IOException {
        settings.putAll(Map.of(
                PREFIX + "client.credentials.client.id", "new",
                PREFIX + "client.credentials.client.secret", "a+b",
                PREFIX + "scope", "x y",
                PREFIX + "header.urlencode", "true"));
        try (var client = client(CREDENTIALS)) {
            sent(client);
        }
        assertEquals(
                List.of(new Provider.Request(basic("new:a%2Bb"), "grant_type=client_credentials&scope=x+y")),
                provider.requests);
    }

    @Test
    void aRefusalOfTheEndpointShowsOnlyItsCode() {
        provider.respond(401, "{\"error\": \"invalid_client\", \"error_description\": \"s:+t is wrong\"}");
        try (var client = client(CREDENTIALS)) {
            assertEquals(
                    provider.url() + " gives no token (HTTP status 401, invalid_client).",
                    assertThrows(IOException.class, () -> sent(client)).getMessage());
        }
    }

    @Test
    @Tag("slow")
    void theTokenIsRenewedInTheBackgroundThroughAnOutage() throws IOException {
        var first = Provider.token(Provider.key("one"), claims -> {});
        provider.respond(200, "{\"id_token\": \"" + first + "\"}");
        settings.putAll(Map.of(
                "sasl.login.refresh.window.factor", "0",
                "sasl.login.refresh.window.jitter", "0",
                "sasl.login.refresh.min.period.seconds", "0"));
        try (var client = client(CREDENTIALS)) {
            assertEquals(first, sent(client).tokenValue());
            provider.respond(503, "");
            Wait.until(() -> provider.requests.size() > 2);
            assertEquals(first, sent(client).tokenValue());

            provider.respond(200, "{\"access_token\": \"second\"}");
            Wait.until(() -> sent(client).tokenValue().equals("second"));
        }
    }

    @Test
    void aFileIsReadForEachLogin() throws IOException {
        var file = Files.writeString(folder.resolve("token"), "\uFEFFone\r\n");
        settings.put(URL, "file:" + file);
        assertThrows(SettingsException.class, () -> client(Map.of()));
        System.setProperty(Provider.ALLOWED_URLS, "file:" + file);
        try (var client = client(Map.of())) {
            assertEquals("one", sent(client).tokenValue());
            Files.writeString(file, "two");
            assertEquals("two", sent(client).tokenValue());
            Files.writeString(file, "two\1admin=true");
            assertThrows(IOException.class, () -> sent(client));
        }
    }

    @Test
    void anAssertionIsSignedOrComesFromAFile() throws Exception {
        var key = Provider.key("client");
        var encoded = Base64.getMimeEncoder().encodeToString(key.getPrivateKey().getEncoded());
        var pem = Files.writeString(
                folder.resolve("key"), "-----BEGIN PRIVATE KEY-----\n" + encoded + "\n-----END PRIVATE KEY-----\n");
        var template = Files.writeString(folder.resolve("template"), "{\"payload\": {\"sub\": \"app\"}}");
        var ready = Files.writeString(folder.resolve("ready"), "a.b.c\n");
        settings.putAll(Map.of(
                PREFIX + "assertion.algorithm",
                "ES256",
                PREFIX + "assertion.claim.iss",
                "me",
                PREFIX + "assertion.template.file",
                template.toString(),
                PREFIX + "assertion.private.key.file",
                pem.toString()));
        assertThrows(SettingsException.class, () -> client(Map.of()));
        System.setProperty(ALLOWED_FILES, pem + "," + template + "," + ready);

        var form = formOfLogin();
        var verifier = new JwtConsumerBuilder()
                .setVerificationKey(key.getPublicKey())
                .setExpectedIssuer("me")
                .setRequireExpirationTime();
        assertEquals(
                "app",
                verifier.build().processToClaims(form.get("client_assertion")).getSubject());
        assertEquals("client_credentials", form.get("grant_type"));

        settings.put(
                PREFIX + "jwt.retriever.class", "org.apache.kafka.common.security.oauthbearer.JwtBearerJwtRetriever");
        settings.put(PREFIX + "assertion.file", ready.toString());
        assertEquals(
                Map.of("grant_type", "urn:ietf:params:oauth:grant-type:jwt-bearer", "assertion", "a.b.c"),
                formOfLogin());
    }

    private Map<String, String> formOfLogin() throws IOException {
        try (var client = client(Map.of())) {
            sent(client);
        }
        var form = new HashMap<String, String>();
        for (var field : provider.requests.remove(0).body().split("&", -1)) {
            var parts = field.split("=", 2);
            form.put(parts[0], URLDecoder.decode(parts[1], UTF_8));
        }
        return form;
    }

    @Test
    void anUnsignedTokenHasTheClaimsOfTheOptions() throws IOException {
        var options = Map.of("unsecuredLoginStringClaim_sub", "a\"b", "unsecuredLoginListClaim_scope", "|x|y");
        var check = new UnsignedTokenCheck(new JaasEntry("", Map.of("unsecuredValidatorRequiredScope", "y")));
        try (var client = client(options)) {
            var verdict = check.check(sent(client).tokenValue(), System.currentTimeMillis() + 60_000);
            assertEquals("a\"b", ((TokenCheck.Accepted) verdict).subject());
        }
    }

    @Test
    void aRefusalOfTheBrokerIsAcknowledged() throws IOException {
        var client = OAuthClient.withToken("token");
        var accepted = client.begin("localhost");
        accepted.respond(new byte[0]);
        assertNull(accepted.respond(new byte[0]));

        var refused = client.begin("localhost");
        refused.respond(new byte[0]);
        assertArrayEquals(new byte[] {1}, refused.respond("{}".getBytes(UTF_8)));
        assertThrows(IOException.class, () -> refused.respond(new byte[0]));
    }

    @Test
    void incompleteSettingsSayWhatIsMissing() {
        assertRefused("the JAAS option clientSecret", Map.of("clientId", "app"));
        assertRefused("The extension auth", Map.of("extension_auth", "x"));
        settings.put(URL, "ftp://user:hunter@localhost/");
        assertRefused(URL + " must be a URL of the form", CREDENTIALS);
        settings.remove(URL);
        assertRefused("needs " + URL, CREDENTIALS);
        settings.put("sasl.login.callback.handler.class", "org.example.Own");
        assertRefused("names the class org.example.Own", CREDENTIALS);
    }

    private void assertRefused(String words, Map<String, String> options) {
        var message =
                assertThrows(SettingsException.class, () -> client(options)).getMessage();
        assertTrue(message.contains(words) && !message.contains("hunter"), message);
    }

    private ClientMechanism client(Map<String, String> options) {
        return OAuthClient.of(SecuritySettings.of(settings), new JaasEntry(JaasLookup.OAUTH_MODULE, options));
    }

    private static OAuthBearerClientInitialResponse sent(ClientMechanism client) throws IOException {
        return new OAuthBearerClientInitialResponse(client.begin("localhost").respond(new byte[0]));
    }

    private static String basic(String credentials) {
        return "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8));
    }
}
