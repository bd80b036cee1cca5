package io.barnabas.broker.network.peer;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.client.connection.SystemClientClock;
import io.barnabas.broker.client.security.JaasLookup;
import io.barnabas.broker.network.ConnectionLimits;
import io.barnabas.broker.network.IoThreads;
import io.barnabas.broker.peer.Lane;
import io.barnabas.broker.peer.PeerException;
import io.barnabas.broker.peer.Peers;
import io.barnabas.broker.peer.SourceAccess;
import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.broker.testing.TestAuthority;
import io.barnabas.broker.testing.TestAuthority.Format;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.harness.FreePorts;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.message.MetadataRequest;
import io.barnabas.protocol.message.MetadataResponse;
import io.barnabas.storage.testing.Wait;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Connections to a source that has a listener for each protocol. */
@Timeout(120)
@Tag("slow")
class SourceConnectionsIT {
    private static final long LONG_MS = 60_000;
    private static final int SESSION_MS = 1_500;
    private static final int BOOTSTRAP = -1;
    private static final String SECRET = "s3cret-word";
    private static final String SCRAM = "SCRAM-SHA-512";

    private static TestAuthority authority;
    private static TestBroker source;
    private static int adminPort;
    private static String clusterId;

    @TempDir
    Path dir;

    private final IoThreads threads = new IoThreads("io", 1);
    private volatile Path file;
    private Peers peers;

    @BeforeAll
    static void startSource(@TempDir Path home) throws Exception {
        authority = new TestAuthority(home.resolve("stores"));
        var settings = new HashMap<>(authority.node("CN=source").settings(Format.PEM));
        settings.put(
                "listeners",
                "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0,SSL://127.0.0.1:0,SASL_SSL://127.0.0.1:0,"
                        + "SASL_PLAINTEXT://127.0.0.1:0");
        settings.put(
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SSL:SSL,SASL_SSL:SASL_SSL,SASL_PLAINTEXT:SASL_PLAINTEXT");
        settings.put("listener.name.ssl.ssl.client.auth", "required");
        settings.put("listener.name.sasl_ssl.sasl.enabled.mechanisms", SCRAM);
        settings.put("listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config", JaasLookup.SCRAM_MODULE + " required;");
        settings.put("listener.name.sasl_plaintext.sasl.enabled.mechanisms", "PLAIN,OAUTHBEARER");
        settings.put(
                "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                JaasLookup.PLAIN_MODULE + " required user_ann=\"" + SECRET + "\";");
        settings.put(
                "listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config",
                JaasLookup.OAUTH_MODULE + " required unsecuredLoginStringClaim_sub=\"source\";");
        settings.put("connections.max.reauth.ms", Integer.toString(SESSION_MS));
        adminPort = FreePorts.take(1).get(0);
        settings.put("admin.listeners", "127.0.0.1:" + adminPort);
        source = TestBroker.start(home.resolve("logs"), settings);
        try (var admin = Admin.create(source.clientSettings())) {
            clusterId = admin.describeCluster().clusterId().get();
        }
        setPassword("ann", SECRET);
    }

    private static void setPassword(String user, String password) throws Exception {
        var info = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4_096);
        try (var admin = Admin.create(source.clientSettings())) {
            admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(user, info, password)))
                    .all()
                    .get();
        }
    }

    @AfterAll
    static void stopSource() {
        source.close();
    }

    @AfterEach
    void stop() {
        peers.close();
        threads.close();
    }

    @Test
    void aSourceWithoutSecurityNeedsNoFileAndIgnoresOne() throws Exception {
        file = dir.resolve("left-over.properties");
        connect("PLAINTEXT", clusterId, false);
        assertReached();
    }

    @ParameterizedTest
    @EnumSource(Format.class)
    void aCertificateOpensTheSource(Format format) throws Exception {
        write("SSL", authority.client("CN=mirror").settings(format));
        connect("SSL");
        assertReached();
    }

    @Test
    void theKeysOfProducersAndOfBrokersAreIgnored() throws Exception {
        var settings = scram("ann", SECRET);
        settings.putAll(Map.of(
                "acks", "all",
                "value.serializer", "com.example.Serializer",
                "ssl.client.auth", "true",
                "ssl.protocol", "TLS",
                "ssl.enabled.protocols", "TLSv1.2,TLSv1.1,TLSv1"));
        write("SASL_SSL", settings);
        connect("SASL_SSL");
        assertReached();
    }

    @Test
    void aTokenOpensTheSource() throws Exception {
        var jaas = JaasLookup.OAUTH_MODULE + " required unsecuredLoginStringClaim_sub=\"ann\";";
        write("SASL_PLAINTEXT", Map.of("sasl.mechanism", "OAUTHBEARER", "sasl.jaas.config", jaas));
        connect("SASL_PLAINTEXT");
        assertReached();
    }

    @Test
    void aConnectionOutlivesItsSessionsAndItsFile() throws Exception {
        write("SASL_PLAINTEXT", plain(SECRET));
        connect("SASL_PLAINTEXT");
        ask(BOOTSTRAP);
        // A new connection would fail.
        Files.delete(file);
        for (int session = 0; session < 2; session++) {
            // A request near the end of a session could arrive after it, and the source would close the connection.
            Wait.until(new SystemClientClock(() -> false).deadlineIn(SESSION_MS)::hasPassed);
            ask(BOOTSTRAP);
        }
    }

    /** After a stall the request comes later, which needs a new authentication all the more. So no stall fails this. */
    @Test
    void aSessionIsRenewedBeforeItEnds() throws Exception {
        write("SASL_PLAINTEXT", plain(SECRET));
        connect("SASL_PLAINTEXT");
        double before = reauthentications();
        ask(BOOTSTRAP);
        Wait.until(new SystemClientClock(() -> false).deadlineIn(SESSION_MS * 4 / 5)::hasPassed);
        ask(BOOTSTRAP);
        assertTrue(reauthentications() > before);
    }

    private static double reauthentications() throws IOException {
        try (var metrics =
                URI.create("http://127.0.0.1:" + adminPort + "/metrics").toURL().openStream()) {
            return new String(metrics.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#") && line.contains("successful_reauthentication_total"))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                    .sum();
        }
    }

    @Test
    void aNewPasswordNeedsNoRestartAndNoneIsShown() throws Exception {
        setPassword("bob", SECRET + "-new");
        write("SASL_SSL", scram("bob", SECRET + "-old"));
        connect("SASL_SSL");
        try (var log = CapturedLog.of(PeerConnection.class.getName())) {
            assertFails(BOOTSTRAP, "it refuses the login with SCRAM-SHA-512", "Check the credentials");
            assertFalse(log.lines().toString().contains(SECRET));
        }
        write("SASL_SSL", scram("bob", SECRET + "-new"));
        assertReached();
    }

    @Test
    void aNewStoreAtTheSamePathNeedsNoRestart() throws Exception {
        var trusted = dir.resolve("ca.pem");
        Files.writeString(trusted, new TestAuthority(dir, "CN=Other").certificatePem());
        var settings = scram("ann", SECRET);
        settings.put("ssl.truststore.location", trusted.toString());
        write("SASL_SSL", settings);
        connect("SASL_SSL");
        assertFails(BOOTSTRAP, "its certificate is not trusted");
        Files.writeString(trusted, authority.certificatePem());
        assertReached();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anotherClusterIsRefused(boolean secured) throws Exception {
        write("SASL_PLAINTEXT", plain(SECRET));
        connect(secured ? "SASL_PLAINTEXT" : "PLAINTEXT", "AAAAAAAAAAAAAAAAAAAAAg", secured);
        assertFails(BOOTSTRAP, "the address leads to another cluster, " + clusterId);
        assertFails(1, "broker 1 of the source", "the address leads to another cluster");
    }

    @Test
    void wrongPortsAreNamed() {
        connect("CONTROLLER", clusterId, false);
        assertFails(BOOTSTRAP, "this port is for controllers");
        peers.close();
        connect("SASL_PLAINTEXT", clusterId, false);
        assertFails(BOOTSTRAP, "requires a login with SASL");
    }

    @Test
    void aSourceThatIsTooOldIsRefused() throws Exception {
        try (var old = new FakePeer()) {
            old.newestVersion = 10;
            var address = new HostPort("127.0.0.1", old.port());
            connect(address.toString(), address, clusterId, false);
            assertFails(BOOTSTRAP, "Kafka 2.8 or later");
        }
    }

    @Test
    void onlyAFetchWithoutTopicIdsGoesInAVersionWithNames() throws Exception {
        try (var fake = new FakePeer()) {
            var address = new HostPort("127.0.0.1", fake.port());
            connect(address.toString(), address, clusterId, false);
            var versions = new ArrayList<Short>();
            for (var id : List.of(Uuid.ZERO, Uuid.random())) {
                var topic = new FetchRequest.FetchTopic().topic("t").topicId(id);
                var answer = peers.send(1, Lane.BULK, new FetchRequest().topics(List.of(topic)), LONG_MS);
                if (versions.isEmpty()) {
                    fake.requests.take().answer(new MetadataResponse().clusterId(clusterId));
                }
                var fetch = fake.requests.take();
                versions.add(fetch.version());
                fetch.answer(new FetchResponse());
                answer.toCompletableFuture().get();
            }
            assertEquals(List.of((short) 12, ApiKey.FETCH.highestVersion()), versions);
        }
    }

    @Test
    void withoutTheRightFileASecuredSourceGetsNoConnection() throws Exception {
        try (var stranger = new FakePeer()) {
            var address = new HostPort("127.0.0.1", stranger.port());
            connect(address.toString(), address, clusterId, true);
            assertFails(BOOTSTRAP, "set mirror.source.config");
            file = dir.resolve("missing");
            assertOnlyTheLogSays(address, "There is no file");
            file = dir;
            assertOnlyTheLogSays(address, "not a regular file");
            file = Files.writeString(dir.resolve("file"), "security.protocol=SSL");
            assertOnlyTheLogSays(address, "It has no bootstrap.servers");
            Files.writeString(file, "bootstrap.servers=\"PLAINTEXT://" + address + "\"");
            assertFails(BOOTSTRAP, "Remove the quotes");
            Files.writeString(file, "bootstrap.servers=" + address);
            assertFails(BOOTSTRAP, "Set security.protocol");
            Files.writeString(file, "\0\0\nsecurity.protocol=SSL\nbootstrap.servers=" + address);
            assertOnlyTheLogSays(address, "it is no text");
            write("SASL_PLAINTEXT", plain(SECRET));
            assertFails(1, "Add " + address + " to its bootstrap.servers");

            peers.close();
            connect(address + "," + addressOf("SASL_PLAINTEXT"), address, clusterId, true);
            assertFails(BOOTSTRAP, "Add " + address + " to its bootstrap.servers");
            assertFails(1, "Add " + address + " to its bootstrap.servers");
            assertEquals(0, stranger.connections());
        }
    }

    @Test
    void theFileMayNameMoreServersThanTheMirror() throws Exception {
        write("SASL_PLAINTEXT", plain(SECRET));
        var servers = "bootstrap.servers=" + addressOf("SSL") + "," + addressOf("SASL_PLAINTEXT");
        Files.writeString(file, servers, StandardOpenOption.APPEND);
        connect("SASL_PLAINTEXT");
        assertReached();
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 65_536})
    void aBrokerWithAnImpossiblePortIsNamed(int port) {
        connect(addressOf("PLAINTEXT").toString(), new HostPort("127.0.0.1", port), clusterId, false);
        assertFails(1, "the port is not between 0 and 65535");
    }

    @Test
    void aMirrorMayEndOnTheThreadOfItsConnection() throws Exception {
        write("SASL_PLAINTEXT", plain(SECRET));
        connect("SASL_PLAINTEXT");
        ask(BOOTSTRAP);
        try (var log = CapturedLog.of(PeerConnections.class.getName())) {
            CompletableFuture.runAsync(peers::close, threads.group()).get();
            assertEquals(List.of(), log.lines());
        }
        assertFails(BOOTSTRAP, "shutting down");
    }

    private static Map<String, String> plain(String password) {
        var jaas = JaasLookup.PLAIN_MODULE + " required username=\"ann\" password=\"" + password + "\";";
        return Map.of("sasl.mechanism", "PLAIN", "sasl.jaas.config", jaas);
    }

    private static Map<String, String> scram(String user, String password) {
        var settings = new HashMap<>(authority.trust(Format.PEM));
        settings.put("sasl.mechanism", SCRAM);
        settings.put(
                "sasl.jaas.config",
                JaasLookup.SCRAM_MODULE + " required username=\"" + user + "\" password=\"" + password + "\";");
        return settings;
    }

    /** Each listener has the name of its protocol. */
    private void write(String protocol, Map<String, String> settings) throws IOException {
        var properties = new Properties();
        properties.putAll(settings);
        properties.setProperty("security.protocol", protocol);
        properties.setProperty("bootstrap.servers", addressOf(protocol).toString());
        file = dir.resolve("source.properties");
        try (var out = Files.newOutputStream(file)) {
            properties.store(out, null);
        }
    }

    private static HostPort addressOf(String listener) {
        return new HostPort("127.0.0.1", source.broker().port(listener));
    }

    private void connect(String listener) {
        connect(listener, clusterId, true);
    }

    private void connect(String listener, String id, boolean secured) {
        connect(addressOf(listener).toString(), addressOf(listener), id, secured);
    }

    private void connect(String servers, HostPort address, String id, boolean secured) {
        peers = new SourceConnections(
                threads,
                new ConnectionLimits(Integer.MAX_VALUE, System::nanoTime),
                PeerSettings.of("test", "1.0"),
                new SourceAccess(servers, id, secured, () -> Optional.ofNullable(file)),
                node -> address);
    }

    private MetadataResponse ask(int node) throws Exception {
        return peers.<MetadataResponse>send(node, Lane.CONTROL, new MetadataRequest(), LONG_MS)
                .toCompletableFuture()
                .get();
    }

    private void assertReached() throws Exception {
        assertEquals(clusterId, ask(ask(BOOTSTRAP).brokers().get(0).nodeId()).clusterId());
    }

    /** Whoever may change a config must not learn which files the node has. */
    private void assertOnlyTheLogSays(HostPort source, String cause) {
        try (var log = CapturedLog.of(SourceCredentials.class.getName())) {
            assertFails(
                    BOOTSTRAP,
                    "cannot be used. It must be a readable text file with the line bootstrap.servers=" + source
                            + ". The broker's log says what is wrong");
            assertEquals(1, log.lines(cause).size(), log.lines()::toString);
        }
    }

    private void assertFails(int node, String... parts) {
        var cause = assertThrows(ExecutionException.class, () -> ask(node)).getCause();
        var message = assertInstanceOf(PeerException.class, cause).getMessage();
        for (var part : parts) {
            assertTrue(message.contains(part), message);
        }
        assertFalse(message.contains(SECRET), message);
    }
}
