package io.barnabas.containers;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;

import io.barnabas.harness.TestProcesses;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.images.builder.Transferable;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Secures a container with the variables, the secrets and the set-up scripts that people use with {@code apache/kafka}. */
class SecuredImageIT {
    private static final String SECRETS = "/etc/kafka/secrets/";
    private static final String PASSWORD = "store-secret";
    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required ";
    private static final int READABLE = 0100644;

    @TempDir
    Path dir;

    @Test
    void clientsLogInOverTlsAndGetTheRightsFromTheScripts() throws Exception {
        var store = createStore();
        var container = new GenericContainer<>(Images.barnabas());
        try (container) {
            container
                    .withEnv(variables())
                    .withCopyToContainer(Transferable.of(Files.readAllBytes(store), READABLE), SECRETS + "kafka.jks")
                    .withCopyToContainer(Transferable.of(PASSWORD + "\n"), SECRETS + "creds")
                    .withCopyToContainer(
                            Transferable.of("KafkaServer { " + PLAIN
                                    + "username=admin password=admin-secret user_admin=admin-secret; };"),
                            SECRETS + "jaas.conf")
                    .withCopyToContainer(Transferable.of(fileOfAdmin()), SECRETS + "admin.properties")
                    // BoringSSL must load even if the temporary directory allows no programs.
                    .withTmpFs(Map.of("/tmp", "noexec"))
                    .waitingFor(Wait.forLogMessage(".*Transitioning from RECOVERY to RUNNING.*", 1))
                    .setPortBindings(List.of("9092:9092"));
            container.start();
            for (var script : List.of(
                    "kafka-configs.sh --alter --entity-type users --entity-name shop"
                            + " --add-config 'SCRAM-SHA-512=[password=shop-secret]'",
                    "kafka-acls.sh --add --allow-principal User:shop --producer --topic orders")) {
                var result = container.execInContainer(
                        "bash",
                        "-c",
                        script + " --bootstrap-server localhost:9092 --command-config " + SECRETS + "admin.properties");
                assertEquals(0, result.getExitCode(), result::getStderr);
            }

            try (var producer = new KafkaProducer<>(ofShop(store), new StringSerializer(), new StringSerializer())) {
                assertEquals(
                        0,
                        producer.send(new ProducerRecord<>("orders", "a")).get().offset());
                var refused = producer.send(new ProducerRecord<>("salaries", "a"));
                assertInstanceOf(
                        TopicAuthorizationException.class,
                        assertThrows(ExecutionException.class, refused::get).getCause());
            }
            assertEquals(
                    0, container.execInContainer("/etc/kafka/docker/healthy").getExitCode());
            var log = container.getLogs();
            assertTrue(log.contains("with BoringSSL"), log);
            assertFalse(log.contains("-secret") || log.contains("Unknown configuration"), log);
        }
    }

    /** A certificate that signs itself, so that one file is keystore and truststore. */
    private Path createStore() throws Exception {
        var store = dir.resolve("kafka.jks");
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(), "-keystore", store.toString()));
        command.addAll(List.of(("-genkeypair -keyalg EC -dname CN=kafka -ext san=dns:localhost -storepass " + PASSWORD)
                .split(" ", -1)));
        TestProcesses.succeed(new ProcessBuilder(command));
        return store;
    }

    private static Map<String, String> variables() {
        return """
                KAFKA_NODE_ID=1
                KAFKA_PROCESS_ROLES=broker,controller
                KAFKA_LISTENERS=SASL_SSL://:9092,CONTROLLER://localhost:9093
                KAFKA_ADVERTISED_LISTENERS=SASL_SSL://localhost:9092
                KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=SASL_SSL:SASL_SSL,CONTROLLER:SASL_PLAINTEXT
                KAFKA_INTER_BROKER_LISTENER_NAME=SASL_SSL
                KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER
                KAFKA_CONTROLLER_QUORUM_VOTERS=1@localhost:9093
                KAFKA_LOG_DIRS=/var/lib/kafka/data
                KAFKA_SASL_ENABLED_MECHANISMS=PLAIN,SCRAM-SHA-512
                KAFKA_SASL_MECHANISM_INTER_BROKER_PROTOCOL=PLAIN
                KAFKA_SASL_MECHANISM_CONTROLLER_PROTOCOL=PLAIN
                KAFKA_OPTS=-Djava.security.auth.login.config=/etc/kafka/secrets/jaas.conf
                KAFKA_SSL_KEYSTORE_FILENAME=kafka.jks
                KAFKA_SSL_KEYSTORE_CREDENTIALS=creds
                KAFKA_SSL_KEY_CREDENTIALS=creds
                KAFKA_SSL_TRUSTSTORE_FILENAME=kafka.jks
                KAFKA_SSL_TRUSTSTORE_CREDENTIALS=creds
                KAFKA_AUTHORIZER_CLASS_NAME=org.apache.kafka.metadata.authorizer.StandardAuthorizer
                KAFKA_SUPER_USERS=User:admin
                """.lines().map(line -> line.split("=", 2)).collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }

    private static String fileOfAdmin() {
        return String.join(
                "\n",
                "security.protocol=SASL_SSL",
                "sasl.mechanism=PLAIN",
                "sasl.jaas.config=" + PLAIN + "username=admin password=admin-secret;",
                "ssl.truststore.location=" + SECRETS + "kafka.jks",
                "ssl.truststore.password=" + PASSWORD);
    }

    private static Map<String, Object> ofShop(Path store) {
        return Map.of(
                "bootstrap.servers", "localhost:9092",
                "security.protocol", "SASL_SSL",
                "sasl.mechanism", "SCRAM-SHA-512",
                "sasl.jaas.config",
                        "org.apache.kafka.common.security.scram.ScramLoginModule required username=shop password=\"shop-secret\";",
                "ssl.truststore.location", store.toString(),
                "ssl.truststore.password", PASSWORD);
    }
}
