package io.barnabas.broker.registry.endpoint;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.barnabas.broker.Broker;
import io.barnabas.broker.BrokerStartException;
import io.barnabas.broker.client.security.KeyStores;
import io.barnabas.broker.client.security.SecuritySettings;
import io.barnabas.broker.testing.TestAuthority;
import io.barnabas.broker.testing.TestAuthority.Format;
import io.barnabas.broker.testing.TestBroker;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jose4j.base64url.Base64Url;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The registry of a broker with TLS, logins and ACLs. Each user may write the topic of the same name. */
@Tag("slow")
class SecuredRegistryIT {
    private static final String LOGIN = "Authorization";

    private static TestAuthority authority;
    private static TestBroker broker;
    private static HttpClient http;
    private static Admin admin;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        authority = new TestAuthority(dir);
        var keys = new HashMap<>(authority.node("CN=node", "localhost").settings(Format.PEM));
        keys.putAll(Map.of(
                "listeners", "PLAINTEXT://127.0.0.1:0,CLIENTS://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CLIENTS:SASL_SSL,CONTROLLER:PLAINTEXT",
                "sasl.enabled.mechanisms", "SCRAM-SHA-256,SCRAM-SHA-512,PLAIN,OAUTHBEARER",
                "listener.name.clients.plain.sasl.jaas.config",
                        "org.apache.kafka.common.security.plain.PlainLoginModule required user_plain=secret;",
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users", "User:ANONYMOUS",
                "ssl.principal.mapping.rules", "RULE:^CN=(\\w+)$/$1/",
                "listener.name.registry.ssl.client.auth", "requested",
                "schema.registry.listeners", "https://localhost:0"));
        broker = TestBroker.start(dir.resolve("data"), keys);
        http = client(authority.trust(Format.PEM));
        admin = Admin.create(broker.clientSettings());
        var acls = new ArrayList<>(List.of(mayWrite("plain", "elsewhere", "192.0.2.7")));
        Stream.of("plain", "scram", "token", "certified").forEach(user -> acls.add(mayWrite(user, user, "127.0.0.1")));
        admin.createAcls(acls).all().get();
    }

    @AfterAll
    static void stop() {
        admin.close();
        broker.close();
    }

    private static AclBinding mayWrite(String user, String topic, String host) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry("User:" + user, host, AclOperation.WRITE, AclPermissionType.ALLOW));
    }

    private static HttpClient client(Map<String, String> keys) throws Exception {
        return HttpClient.newBuilder()
                .sslContext(KeyStores.httpsContext(SecuritySettings.of(keys)))
                .build();
    }

    private static String basic(String login) {
        return "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8));
    }

    private static String bearer(long expiresAtS) {
        return "Bearer " + Base64Url.encodeUtf8ByteRepresentation("{\"alg\":\"none\"}") + "."
                + Base64Url.encodeUtf8ByteRepresentation("{\"sub\":\"token\",\"exp\":" + expiresAtS + "}") + ".";
    }

    /** The schema is larger than a TLS record. */
    private static int register(HttpClient client, String topic, String... headers) throws Exception {
        var schema = "{\\\"type\\\":\\\"string\\\",\\\"note\\\":\\\"" + "x".repeat(40_000) + "\\\"}";
        var request = HttpRequest.newBuilder(
                        URI.create(broker.broker().schemaRegistryUrl() + "/subjects/" + topic + "-value/versions"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{\"schema\":\"" + schema + "\"}"));
        return client.send(
                        (headers.length == 0 ? request : request.headers(headers)).build(),
                        HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    @Test
    void anonymousClientsAreRefusedEvenIfTheyAreSuperUsers() throws Exception {
        assertEquals(401, register(http, "plain"));
    }

    @Test
    void aclsSeeTheUserAndTheAddress() throws Exception {
        assertEquals(200, register(http, "plain", LOGIN, basic("plain:secret")));
        assertEquals(403, register(http, "scram", LOGIN, basic("plain:secret")));
        assertEquals(403, register(http, "elsewhere", LOGIN, basic("plain:secret"), "X-Forwarded-For", "192.0.2.7"));
        assertEquals(401, register(http, "plain", LOGIN, basic("plain:wrong")));
    }

    @Test
    void aChangedOrDeletedPasswordEndsAtOnce() throws Exception {
        var mechanism = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
        alter(new UserScramCredentialUpsertion("scram", mechanism, "first"));
        assertEquals(200, register(http, "scram", LOGIN, basic("scram:first")));
        alter(new UserScramCredentialUpsertion("scram", mechanism, "sec:ond"));
        assertEquals(401, register(http, "scram", LOGIN, basic("scram:first")));
        assertEquals(200, register(http, "scram", LOGIN, basic("scram:sec:ond")));
        alter(new UserScramCredentialDeletion("scram", mechanism.mechanism()));
        assertEquals(401, register(http, "scram", LOGIN, basic("scram:sec:ond")));
    }

    private static void alter(UserScramCredentialAlteration change) throws Exception {
        admin.alterUserScramCredentials(List.of(change)).all().get();
    }

    @Test
    void aTokenMustBeValidAndIfUnsignedLocal() throws Exception {
        var valid = bearer(9_999_999_999L);
        assertEquals(200, register(http, "token", LOGIN, valid));
        assertEquals(403, register(http, "plain", LOGIN, valid));
        assertEquals(401, register(http, "token", LOGIN, valid, "Via", "1.1 proxy"));
        assertEquals(401, register(http, "token", LOGIN, bearer(1_000)));
        assertEquals(401, register(http, "token", LOGIN, "Bearer not a token"));
    }

    @Test
    void aCertificateCountsUnlessThereIsAPassword() throws Exception {
        var certified = client(authority.client("CN=certified").settings(Format.PEM));
        assertEquals(200, register(certified, "certified"));
        assertEquals(403, register(certified, "certified", LOGIN, basic("plain:secret")));
        assertEquals(401, register(client(authority.client("O=without a rule").settings(Format.PEM)), "certified"));
    }

    @Test
    void aTakenPortStopsTheStartBeforeTheDiskIsTouched(@TempDir Path dir) {
        var taken = Map.of(
                "schema.registry.listeners",
                broker.broker().schemaRegistryUrl().replace("https", "http"),
                "log.dirs",
                dir.resolve("data").toString());
        var failure = assertThrows(BrokerStartException.class, () -> Broker.start(TestBroker.config(taken), () -> {}));
        assertTrue(failure.getMessage().contains("change schema.registry.listeners"), failure.getMessage());
        assertFalse(Files.exists(dir.resolve("data")));
    }
}
