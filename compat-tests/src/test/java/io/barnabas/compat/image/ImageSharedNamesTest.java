package io.barnabas.compat.image;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

/** Bitnami's variables for SASL and TLS have names that people also use for their own purposes. */
@Tag("slow")
class ImageSharedNamesTest {
    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";
    private static final String JAAS_KEY = "listener.name.app.plain.sasl.jaas.config";
    private static final String JAAS_FILE = "-Djava.security.auth.login.config=/etc/users.conf";

    private ContainerSetUp container;

    @BeforeEach
    void create(@TempDir Path root) throws IOException {
        container = new ContainerSetUp(root)
                .with(
                        "KAFKA_PROCESS_ROLES=broker,controller",
                        "KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER",
                        "KAFKA_LISTENERS=APP://:9092,CONTROLLER://:9093",
                        "KAFKA_INTER_BROKER_LISTENER_NAME=APP",
                        "KAFKA_SASL_ENABLED_MECHANISMS=PLAIN");
    }

    private ContainerSetUp withProtocol(String protocol) {
        return container.with("KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:PLAINTEXT,APP:" + protocol);
    }

    /** The variable only sets the key of its name, like any other. */
    private void assertChangesNothing(String variable) throws IOException {
        var before = container.keys();
        var after = container.with(variable).keys();
        assertEquals(before.size() + 1, after.size(), after::toString);
        after.keySet().retainAll(before.keySet());
        assertEquals(before, after);
        assertFalse(Files.exists(container.path("/scram-users")));
        container.assertSaid("image apache/kafka");
        container.assertSaid(variable.substring(0, variable.indexOf('=')));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "KAFKA_CLIENT_USER=a",
                "KAFKA_CLIENT_PASSWORD=secret",
                "KAFKA_CLIENT_PASSWORDS_FILE=/none",
                "KAFKA_BROKER_PASSWORD=secret",
                "KAFKA_INTER_BROKER_PASSWORD=secret",
                "KAFKA_CONTROLLER_USER=a",
                "KAFKA_CERTIFICATE_PASSWORD=secret",
                "KAFKA_TLS_TYPE=PEM",
                "KAFKA_TLS_TRUSTSTORE_FILE=/other.jks",
                "KAFKA_TLS_CLIENT_AUTH=required",
                "KAFKA_TLS_OUTER_CLIENT_AUTH=required"
            })
    void aCompleteSetUpIsNotChanged(String variable) throws IOException {
        withProtocol("SASL_SSL")
                .with(
                        "KAFKA_OPTS=" + JAAS_FILE,
                        "KAFKA_SSL_KEYSTORE_LOCATION=/own.jks",
                        "KAFKA_SSL_KEYSTORE_PASSWORD=own",
                        "KAFKA_SSL_TRUSTSTORE_LOCATION=/trusted.jks");
        assertChangesNothing(variable);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "KAFKA_OPTS=" + JAAS_FILE,
                "EXTRA_ARGS=" + JAAS_FILE,
                "JAVA_TOOL_OPTIONS=" + JAAS_FILE,
                "KAFKA_LISTENER_NAME_APP_PLAIN_SASL_JAAS_CONFIG=own;"
            })
    void anOwnJaasConfigurationGetsNoFurtherUser(String jaas) throws IOException {
        withProtocol("SASL_PLAINTEXT").with(jaas, "KAFKA_SASL_ENABLED_MECHANISMS=PLAIN,SCRAM-SHA-256");
        assertChangesNothing("KAFKA_CLIENT_PASSWORD=secret");
    }

    @Test
    void aJaasFileAlsoCountsWithOurDefaults() throws IOException {
        withProtocol("SASL_PLAINTEXT").with("KAFKA_PROCESS_ROLES=", "KAFKA_OPTS=" + JAAS_FILE);
        assertChangesNothing("KAFKA_CLIENT_PASSWORD=secret");
    }

    @Test
    void aSetUpWithoutSaslStarts() throws IOException {
        withProtocol("PLAINTEXT");
        assertChangesNothing("KAFKA_CLIENT_PASSWORD=secret");
    }

    @Test
    void aListenerWithoutUsersGetsThem() throws IOException {
        withProtocol("SASL_PLAINTEXT")
                .with("KAFKA_CLIENT_USERS=a", "KAFKA_CLIENT_PASSWORDS=secret")
                .assertKeys(JAAS_KEY + "=" + PLAIN + " user_a=\"secret\";");
        container
                .with(
                        "KAFKA_SASL_ENABLED_MECHANISMS=OAUTHBEARER,PLAIN",
                        "KAFKA_LISTENER_NAME_APP_OAUTHBEARER_SASL_JAAS_CONFIG=own;")
                .assertKeys(JAAS_KEY + "=" + PLAIN + " user_a=\"secret\";");
    }

    @Test
    void aJaasFileForTheToolsHasNoUsers() throws IOException {
        withProtocol("SASL_PLAINTEXT")
                .file("/tools.conf", "KafkaClient { " + PLAIN + "; };")
                .with(
                        "KAFKA_OPTS=-Djava.security.auth.login.config=" + container.path("/tools.conf"),
                        "KAFKA_CLIENT_PASSWORD=secret")
                .assertKeys(JAAS_KEY + "=" + PLAIN + " user_user=\"secret\";");
    }

    @Test
    void tlsGetsWhatItLacks() throws IOException {
        withProtocol("SSL")
                .with(
                        "KAFKA_SSL_KEYSTORE_LOCATION=/own.jks",
                        "KAFKA_CERTIFICATE_PASSWORD=secret",
                        "KAFKA_TLS_TRUSTSTORE_FILE=/trusted.jks",
                        "KAFKA_TLS_CLIENT_AUTH=required")
                .assertKeys(
                        "ssl.keystore.password=secret",
                        "ssl.truststore.location=/trusted.jks",
                        "ssl.client.auth=required");
    }

    @Test
    void aVariableForTlsDoesNotReplaceTheJaasFile() throws IOException {
        withProtocol("SASL_SSL")
                .with(
                        "KAFKA_OPTS=" + JAAS_FILE,
                        "KAFKA_CLIENT_PASSWORD=secret",
                        "KAFKA_SSL_KEYSTORE_LOCATION=/own.jks",
                        "KAFKA_CERTIFICATE_PASSWORD=secret")
                .assertKeys("ssl.keystore.password=secret");
        assertNull(container.keys().get(JAAS_KEY));
    }

    @ParameterizedTest
    @ValueSource(strings = {"KAFKA_CFG_NUM_PARTITIONS=2", "BARNABAS_IMAGE_FAMILY=bitnami"})
    void aJaasFileThatIsPassedOverIsNamed(String sign) throws IOException {
        withProtocol("SASL_PLAINTEXT")
                .with(sign, "KAFKA_OPTS=-Da=b " + JAAS_FILE + " -Dc=d", "KAFKA_CLIENT_PASSWORD=secret")
                .assertKeys(JAAS_KEY + "=" + PLAIN + " user_user=\"secret\";");
        container.assertSaid("JAAS file /etc/users.conf ");
        container.file("/bitnami/kafka/config/kafka_jaas.conf", "").keys();
        container.assertSaid("JAAS file /bitnami/kafka/config/kafka_jaas.conf ");
    }
}
