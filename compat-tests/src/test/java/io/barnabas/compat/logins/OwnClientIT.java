package io.barnabas.compat.logins;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.Topics;
import io.barnabas.broker.client.admin.TopicAdmin;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.client.consumer.PartitionReader;
import io.barnabas.broker.client.consumer.ReaderSettings;
import io.barnabas.broker.client.producer.RecordPartitioner;
import io.barnabas.broker.client.producer.TopicWriter;
import io.barnabas.broker.client.producer.WriterSettings;
import io.barnabas.broker.client.security.ClientSecurity;
import io.barnabas.broker.client.security.JaasLookup;
import io.barnabas.broker.client.security.SecuritySettings;
import io.barnabas.broker.testing.TestAuthority;
import io.barnabas.broker.testing.TestAuthority.Format;
import io.barnabas.compat.cluster.BrokerPair;
import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.Extras;
import io.barnabas.compat.cluster.SetUp;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.ListGroupsRequest;
import io.barnabas.protocol.record.Compression;
import io.barnabas.storage.testing.Wait;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The client of our tools with TLS and SASL, against Apache Kafka and against Barnabas. */
@Tag("long")
@Tag("suite-security")
class OwnClientIT {
    private static final String PASSWORD = "secret";
    private static final int SESSION_MS = 2_000;
    private static final int LONG_MS = 60_000;

    @TempDir
    static Path home;

    private static TestAuthority authority;
    private static BrokerPair brokers;

    @BeforeAll
    static void start() {
        authority = new TestAuthority(home.resolve("stores"));
        var settings = authority.node("CN=node").settings(Format.PKCS12);
        settings.put("listener.name.mutual.ssl.client.auth", "required");
        settings.putAll(TestAuthority.prefixed(
                "listener.name.expired.", authority.expired("CN=node").keys(Format.PKCS12)));
        settings.putAll(TestAuthority.prefixed(
                "listener.name.elsewhere.",
                authority.node("CN=node", "other.example").keys(Format.PKCS12)));
        settings.put("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-512");
        settings.put("connections.max.reauth.ms", Integer.toString(SESSION_MS));
        for (var listener : List.of("users", "open")) {
            var prefix = "listener.name." + listener;
            settings.put(
                    prefix + ".plain.sasl.jaas.config", JaasLookup.PLAIN_MODULE + " required user_bob=\"secret\";");
            settings.put(prefix + ".scram-sha-512.sasl.jaas.config", JaasLookup.SCRAM_MODULE + " required;");
        }
        var extras = Extras.NONE
                .withListener("USERS", "SASL_SSL")
                .withListener("OPEN", "SASL_PLAINTEXT")
                .withListener("MUTUAL", "SSL")
                .withListener("EXPIRED", "SSL")
                .withListener("ELSEWHERE", "SSL")
                .withScramUser("SCRAM-SHA-512", "alice", PASSWORD);
        brokers = BrokerPair.started(home, SetUp.ONE_NODE, settings, extras);
    }

    @AfterAll
    static void stop() {
        brokers.close();
    }

    private static Map<String, String> tls(String protocol) {
        var settings = new HashMap<>(authority.trust(Format.PEM));
        settings.put("security.protocol", protocol);
        return settings;
    }

    private static Map<String, String> login(String protocol, String mechanism, String user, String password) {
        var settings = tls(protocol);
        settings.put("sasl.mechanism", mechanism);
        settings.put(
                "sasl.jaas.config",
                (mechanism.equals("PLAIN") ? JaasLookup.PLAIN_MODULE : JaasLookup.SCRAM_MODULE)
                        + " required username=\"" + user + "\" password=\"" + password + "\";");
        return settings;
    }

    private static Map<String, String> scram() {
        return login("SASL_SSL", "SCRAM-SHA-512", "alice", PASSWORD);
    }

    private static Map<String, String> with(Map<String, String> settings, Map<String, String> changes) {
        settings.putAll(changes);
        return settings;
    }

    private static void use(
            ChildBroker broker, String listener, Map<String, String> settings, int connectMs, Consumer<Client> test) {
        var address = HostPort.parse(broker.bootstrapServers(listener));
        try (var security = ClientSecurity.of(SecuritySettings.of(settings));
                var client =
                        new Client(List.of(address), "test", Client.Limits.patient(connectMs, LONG_MS), security)) {
            test.accept(client);
        }
    }

    private static void onBoth(String listener, Map<String, String> settings, Consumer<Client> test) {
        for (var broker : List.of(brokers.kafka(), brokers.peer())) {
            use(broker, listener, settings, LONG_MS, test);
        }
    }

    /** Only a failure that the client does not retry has one of these codes. */
    private static void isRefused(String listener, Map<String, String> settings, ErrorCode error, String why) {
        onBoth(listener, settings, client -> fails(client, error, why));
    }

    private static void fails(Client client, ErrorCode error, String why) {
        var failure = assertThrows(ApiException.class, client::brokers);
        assertTrue(failure.getMessage().contains(why), failure.getMessage());
        assertEquals(error, failure.error());
    }

    @Test
    void largeRecordsTravelOverBothVersionsOfTlsWithScram() {
        var value = new byte[900_000];
        new Random(1).nextBytes(value);
        for (var version : List.of("TLSv1.2", "TLSv1.3")) {
            onBoth("USERS", with(scram(), Map.of("ssl.enabled.protocols", version)), client -> {
                new TopicAdmin(client).create(version, 1, 1, List.of(), Map.of());
                var topics = new Topics(client);
                topics.ready(version, false);
                write(client, topics, version, value, WriterSettings.ACKS_ALL);
                write(client, topics, version, value, 0);
                var reader = new PartitionReader(client, topics, ReaderSettings.of(false));
                reader.seek(new TopicPartition(version, 0), 0);
                var equal = new ArrayList<Boolean>();
                Wait.until(() -> {
                    reader.poll(
                            50,
                            (partition, record, type) ->
                                    equal.add(record.value().equals(ByteBuffer.wrap(value))));
                    return equal.size() == 2;
                });
                assertEquals(List.of(true, true), equal);
            });
        }
    }

    private static void write(Client client, Topics topics, String topic, byte[] value, int acks) {
        var settings = new WriterSettings(
                acks,
                false,
                Compression.NONE,
                0,
                RecordPartitioner.only(0),
                new WriterSettings.Sizes(1 << 20, 1 << 20, 1 << 20),
                new WriterSettings.Retries(100, 100, LONG_MS, LONG_MS, LONG_MS));
        var writer = new TopicWriter(client, topics, topic, settings, (numbers, cause) -> {
            throw cause;
        });
        writer.add(0, null, ByteBuffer.wrap(value), List.of());
        writer.flush();
    }

    @Test
    void plainAndCertificatesLogIn() {
        Consumer<Client> works = client -> assertEquals(1, client.brokers().size());
        onBoth("OPEN", login("SASL_PLAINTEXT", "PLAIN", "bob", PASSWORD), works);
        for (var format : Format.values()) {
            onBoth("MUTUAL", with(tls("SSL"), authority.client("CN=alice").keys(format)), works);
        }
        onBoth("ELSEWHERE", with(tls("SSL"), Map.of("ssl.endpoint.identification.algorithm", "")), works);
    }

    /** A request for one node is not repeated, so a connection that the broker closes would show. */
    @Test
    void aConnectionOutlastsItsSessions() {
        brokers.both(broker -> {
            use(broker, "USERS", scram(), LONG_MS, client -> {
                client.ask(1, new ListGroupsRequest());
                var end = client.clock().deadlineIn(2 * SESSION_MS);
                Wait.until(() -> {
                    boolean isOver = end.hasPassed();
                    client.ask(1, new ListGroupsRequest());
                    return isOver;
                });
            });
            return broker;
        });
    }

    @Test
    void aWrongLoginFailsAtOnce() {
        var failed = ErrorCode.SASL_AUTHENTICATION_FAILED;
        isRefused("USERS", login("SASL_SSL", "SCRAM-SHA-512", "alice", "wrong"), failed, "refuses the login");
        isRefused("USERS", login("SASL_SSL", "SCRAM-SHA-512", "no=bo,dy", PASSWORD), failed, "refuses the login");
        isRefused("USERS", login("SASL_SSL", "PLAIN", "bob", "wrong"), failed, "Invalid username or password");
        isRefused(
                "USERS",
                login("SASL_SSL", "SCRAM-SHA-256", "alice", PASSWORD),
                ErrorCode.UNSUPPORTED_SASL_MECHANISM,
                "it has not enabled SCRAM-SHA-256 (it offers PLAIN, SCRAM-SHA-512)");
    }

    @Test
    void aBadCertificateFailsAtOnce() {
        var foreign = new TestAuthority(home.resolve("stores"), "CN=Foreign");
        var error = ErrorCode.INVALID_CONFIG;
        isRefused("USERS", with(scram(), foreign.trust(Format.PEM)), error, "its certificate is not trusted");
        isRefused("EXPIRED", tls("SSL"), error, "its certificate has expired");
        isRefused("ELSEWHERE", tls("SSL"), error, "is not made out to the host 127.0.0.1");
        for (var version : List.of("TLSv1.2", "TLSv1.3")) {
            for (var keys : List.of(
                    Map.<String, String>of(),
                    foreign.client("CN=alice").keys(Format.PEM),
                    authority.expired("CN=alice").keys(Format.PEM))) {
                var settings = with(with(tls("SSL"), keys), Map.of("ssl.enabled.protocols", version));
                isRefused("MUTUAL", settings, error, "requires a certificate");
            }
        }
    }

    @Test
    void aWrongProtocolIsNamed() {
        var error = ErrorCode.INVALID_CONFIG;
        isRefused("OPEN", Map.of(), error, "it requires a login with SASL (it offers PLAIN, SCRAM-SHA-512)");
        isRefused("USERS", tls("SSL"), error, "it requires a login with SASL");
        isRefused("PLAINTEXT", login("SASL_PLAINTEXT", "PLAIN", "bob", PASSWORD), error, "has no SASL");
        use(brokers.kafka(), "USERS", Map.of(), 0, client -> fails(client, error, "it requires TLS"));
        var silent = ErrorCode.BROKER_NOT_AVAILABLE;
        use(brokers.peer(), "USERS", Map.of(), 0, client -> fails(client, silent, "if this port uses TLS"));
        for (var broker : List.of(brokers.kafka(), brokers.peer())) {
            use(broker, "PLAINTEXT", tls("SSL"), 0, client -> fails(client, silent, "if this port has no TLS"));
        }
    }
}
