package io.barnabas.broker.security.sasl;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

import io.barnabas.broker.client.security.JaasLookup;
import io.barnabas.broker.security.token.TokenSecret;
import io.barnabas.broker.testing.TestAuthority;
import io.barnabas.broker.testing.TestAuthority.Format;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.storage.testing.Wait;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Kafka's own client logs in at a broker, over TLS. */
@Tag("slow")
class SaslAuthenticatorIT {
    private static final String SCRAM = "SCRAM-SHA-512";
    /** Two logins of a connection must be a second apart, and the client begins the next one at 85 % of this. */
    private static final int SESSION_MS = 1_500;

    private static TestAuthority authority;
    private static TestBroker broker;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        authority = new TestAuthority(directory);
        var settings = new HashMap<>(authority.node("CN=broker").settings(Format.PEM));
        settings.put("listeners", "PLAINTEXT://127.0.0.1:0,SASL://127.0.0.1:0,CONTROLLER://127.0.0.1:0");
        settings.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,SASL:SASL_SSL,CONTROLLER:PLAINTEXT");
        settings.put("sasl.enabled.mechanisms", "PLAIN," + SCRAM);
        settings.put(
                "listener.name.sasl.plain.sasl.jaas.config", JaasLookup.PLAIN_MODULE + " required user_alice=secret;");
        settings.put("listener.name.sasl.plain.connections.max.reauth.ms", String.valueOf(SESSION_MS));
        settings.put(TokenSecret.KEY, "key");
        broker = TestBroker.start(directory.resolve("data"), settings);
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @Test
    void aWrongPasswordFailsAtOnce() {
        var failure = assertThrows(ExecutionException.class, () -> logIn(settings("PLAIN", "alice", "guess", "")));
        assertEquals(
                "Authentication failed: Invalid username or password",
                assertInstanceOf(SaslAuthenticationException.class, failure.getCause())
                        .getMessage());
    }

    @Test
    void aNewUserLogsInAndSoDoesItsToken() throws Exception {
        try (var admin = Admin.create(broker.clientSettings())) {
            var info = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4_096);
            admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion("a=b,c", info, "pencil")))
                    .all()
                    .get();
        }
        var ofUser = settings(SCRAM, "a=b,c", "pencil", "");
        Wait.until(() -> mayLogIn(ofUser));
        try (var admin = Admin.create(ofUser)) {
            var token = admin.createDelegationToken().delegationToken().get();
            assertEquals("a=b,c", token.tokenInfo().owner().getName());
            var id = token.tokenInfo().tokenId();
            Wait.until(() -> mayLogIn(settings(SCRAM, id, token.hmacAsBase64String(), "tokenauth=true")));
        }
    }

    @Test
    void aProducerLogsInAgainWhileItsRequestsAreInFlight() throws Exception {
        var settings = settings("PLAIN", "alice", "secret", "");
        settings.put("linger.ms", 0);
        settings.put("batch.size", 0);
        var sent = new ArrayList<Future<RecordMetadata>>();
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            Wait.until(() -> {
                for (int i = 0; i < 200; i++) {
                    sent.add(producer.send(new ProducerRecord<>("t", new byte[10])));
                }
                return producer.metrics().entrySet().stream()
                        .filter(metric -> metric.getKey().name().equals("successful-reauthentication-total"))
                        .anyMatch(metric -> (Double) metric.getValue().metricValue() > 0);
            });
        }
        assertTrue(sent.size() > 200);
        for (int i = 0; i < sent.size(); i++) {
            assertEquals(i, sent.get(i).get().offset());
        }
    }

    private static boolean mayLogIn(Map<String, Object> settings) throws InterruptedException {
        try {
            logIn(settings);
            return true;
        } catch (ExecutionException e) {
            assertInstanceOf(SaslAuthenticationException.class, e.getCause());
            return false;
        }
    }

    private static void logIn(Map<String, Object> settings) throws ExecutionException, InterruptedException {
        try (var admin = Admin.create(settings)) {
            assertEquals(1, admin.describeCluster().nodes().get().size());
        }
    }

    private static Map<String, Object> settings(String mechanism, String user, String password, String option) {
        var module = mechanism.equals(SCRAM) ? JaasLookup.SCRAM_MODULE : JaasLookup.PLAIN_MODULE;
        var settings = new HashMap<String, Object>(authority.trust(Format.PEM));
        settings.put("bootstrap.servers", "127.0.0.1:" + broker.broker().port("SASL"));
        settings.put("security.protocol", "SASL_SSL");
        settings.put("sasl.mechanism", mechanism);
        settings.put(
                "sasl.jaas.config",
                module + " required username=\"" + user + "\" password=\"" + password + "\" " + option + ";");
        return settings;
    }
}
