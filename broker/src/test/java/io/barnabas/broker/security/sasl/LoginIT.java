package io.barnabas.broker.security.sasl;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ExecutionException;

import io.barnabas.broker.client.security.Jaas;
import io.barnabas.broker.testing.TestBroker;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

/** Kafka's own client logs in at a broker. */
class LoginIT {
    private static TestBroker broker;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        broker = TestBroker.start(
                directory,
                Map.of(
                        "listeners", "PLAINTEXT://127.0.0.1:0,SASL://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                        "listener.security.protocol.map",
                                "PLAINTEXT:PLAINTEXT,SASL:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
                        "sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512",
                        "listener.name.sasl.plain.sasl.jaas.config",
                                Jaas.PLAIN_MODULE + " required user_alice=\"secret\";"));
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @Test
    void logsInWithPlain() throws Exception {
        assertEquals(1, nodesSeenBy("PLAIN", "alice", "secret"));
    }

    @Test
    void aWrongPasswordFailsAtOnce() {
        var failure = assertThrows(ExecutionException.class, () -> nodesSeenBy("PLAIN", "alice", "guess"));
        assertEquals(
                "Authentication failed: Invalid username or password",
                assertInstanceOf(SaslAuthenticationException.class, failure.getCause())
                        .getMessage());
    }

    private static int nodesSeenBy(String mechanism, String user, String password) throws Exception {
        try (var admin = Admin.create(settings(mechanism, user, password))) {
            return admin.describeCluster().nodes().get().size();
        }
    }

    private static Map<String, Object> settings(String mechanism, String user, String password) {
        var module = mechanism.equals("PLAIN") ? Jaas.PLAIN_MODULE : Jaas.SCRAM_MODULE;
        return Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + broker.broker().port("SASL"),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                mechanism,
                "sasl.jaas.config",
                module + " required username=\"" + user + "\" password=\"" + password + "\";");
    }
}
