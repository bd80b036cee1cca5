package io.barnabas.broker.objectstore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import io.barnabas.storage.remote.ObjectStore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.broker.objectstore.Stores.assertFails;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Which credentials sign a request. The SDK takes a system property in place of each of its variables. The source
 * {@code instance} has no test, because a mistake would send requests to a real metadata service.
 */
class S3CredentialsTest {
    private final Set<String> properties = new HashSet<>();

    @TempDir
    Path directory;

    private ScriptedServer s3;

    /** Other sources have credentials too, and the files of profiles would fail whoever reads them. */
    @BeforeEach
    void startServer() throws IOException {
        s3 = new ScriptedServer(exchange -> exchange.answer(200, "", "ETag: \"1\""));
        setProperty("aws.accessKeyId", "searched");
        setProperty("aws.secretAccessKey", "searched");
        setProperty("aws.disableEc2Metadata", "true");
        setProperty("aws.configFile", Files.writeString(directory.resolve("config"), "[broken"));
        setProperty("aws.sharedCredentialsFile", Files.writeString(directory.resolve("credentials"), "[broken"));
    }

    @AfterEach
    void stopServer() throws IOException {
        properties.forEach(System::clearProperty);
        s3.close();
    }

    @Test
    @Tag("slow")
    void keysComeFromTheConfiguration() throws IOException {
        setProperty("aws.region", "ap-south-1");
        setProperty("aws.useFipsEndpoint", "true");
        try (var store = Stores.open(s3.settings(), Map.of("AWS_SESSION_TOKEN", "searched"))) {
            store.put("a", new byte[1]);
        }

        assertSignedBy("access");
        assertTrue(head().contains("/eu-west-1/s3/"), head());
    }

    @Test
    void theEnvironmentMayHaveASessionToken() throws IOException {
        put(
                "environment",
                Map.of("AWS_ACCESS_KEY_ID", "id", "AWS_SECRET_ACCESS_KEY", "s", "AWS_SESSION_TOKEN", "session"));

        assertSignedBy("id");
        assertTrue(head().contains("X-Amz-Security-Token: session"), head());
    }

    @Test
    void onlyTheNamedProfileCounts() throws IOException {
        Files.writeString(directory.resolve("config"), "");
        Files.writeString(directory.resolve("credentials"), """
                [default]
                aws_access_key_id = usual
                aws_secret_access_key = s
                [Tier]
                aws_access_key_id = named
                aws_secret_access_key = s
                """);
        setProperty("aws.profile", "Tier");

        put("profile", Map.of());
        assertSignedBy("usual");
        put("profile:Tier", Map.of());
        assertSignedBy("named");
        assertFails(() -> put("profile:other", Map.of()), "remote.store.credentials names has given no credentials");
        assertEquals(2, s3.exchanges().size());
    }

    @Test
    @Tag("slow")
    void aProfileMayBeUntidyAndMayChange() throws IOException {
        Files.delete(directory.resolve("config"));
        var text = "\uFEFF[default]\r\nAWS_ACCESS_KEY_ID = \"First\"\r\nAWS_SECRET_ACCESS_KEY='s'\r\n";
        Files.writeString(directory.resolve("credentials"), text);
        try (var store = open("profile", Map.of())) {
            store.put("a", new byte[1]);
            assertSignedBy("First");
            Files.writeString(directory.resolve("credentials"), text.replace("First", "Second"), UTF_16LE);
            store.put("a", new byte[1]);
            assertSignedBy("Second");
        }
    }

    @Test
    void aWebIdentityIsExchangedForKeys() throws IOException {
        var request = new CompletableFuture<String>();
        try (var tokenService = new ScriptedServer(exchange -> {
            request.complete(new String(exchange.readBody(), UTF_8));
            exchange.reply(200, """
                    <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
                      <AccessKeyId>assumed</AccessKeyId><SecretAccessKey>s</SecretAccessKey>
                      <SessionToken>session</SessionToken><Expiration>2999-01-01T00:00:00Z</Expiration>
                    </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>""");
        })) {
            put("web-identity", webIdentity(tokenService));
        }

        assertTrue(request.join().contains("WebIdentityToken=token-of-the-pod"), request.join());
        assertSignedBy("assumed");
    }

    @Test
    void aRefusedWebIdentityIsNoMissingPermissionOfTheBucket() throws IOException {
        try (var tokenService = new ScriptedServer(exchange -> exchange.answer(
                403,
                "<ErrorResponse><Error><Code>AccessDenied</Code><Message>Not you</Message></Error></ErrorResponse>"))) {
            var environment = webIdentity(tokenService);

            var message = assertFails(() -> put("web-identity", environment), "has given no credentials", "Not you");

            assertFalse(message.contains("token-of-the-pod"), message);
        }
    }

    @Test
    void aContainerAsksItsAgent() throws IOException {
        try (var agent = new ScriptedServer(exchange -> exchange.answer(200, """
                {"AccessKeyId": "of-agent", "SecretAccessKey": "s", "Token": "t", "Expiration": "2999-01-01T00:00:00Z"}"""))) {
            // A relative URI from the machine's variables would win, and lead to the real agent.
            setProperty("aws.containerServiceEndpoint", agent.endpoint());
            setProperty("aws.containerCredentialsFullUri", agent.endpoint());

            put("container", Map.of("AWS_CONTAINER_CREDENTIALS_FULL_URI", agent.endpoint()));
        }

        assertSignedBy("of-agent");
    }

    private Map<String, String> webIdentity(ScriptedServer tokenService) throws IOException {
        var token = Files.writeString(directory.resolve("token"), "token-of-the-pod");
        return Map.of(
                "AWS_ROLE_ARN", "arn:aws:iam::1:role/broker",
                "AWS_WEB_IDENTITY_TOKEN_FILE", token.toString(),
                "AWS_ENDPOINT_URL_STS", tokenService.endpoint());
    }

    private void put(String source, Map<String, String> environment) throws IOException {
        try (var store = open(source, environment)) {
            store.put("a", new byte[1]);
        }
    }

    private ObjectStore open(String source, Map<String, String> environment) throws IOException {
        var settings = Stores.with(s3.settings(), StoreKeys.CREDENTIALS, source);
        settings.remove(StoreKeys.ACCESS_KEY);
        settings.remove(StoreKeys.SECRET_KEY);
        return Stores.open(settings, environment);
    }

    private void assertSignedBy(String accessKey) {
        assertTrue(head().contains("Credential=" + accessKey + "/"), head());
        assertFalse(head().contains("searched"), head());
    }

    private String head() {
        return s3.exchanges().get(s3.exchanges().size() - 1).head();
    }

    private void setProperty(String name, Object value) {
        properties.add(name);
        System.setProperty(name, value.toString());
    }
}
