package io.barnabas.compat.image;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Each of Bitnami's variables for security takes effect, or stops the start. */
@Tag("slow")
class BitnamiSecurityTest {
    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";
    private static final String PROTOCOLS = "KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=";
    private static final String CERTS = "/opt/bitnami/kafka/config/certs/";

    private ContainerSetUp container;

    @BeforeEach
    void create(@TempDir Path root) throws IOException {
        container = new ContainerSetUp(root);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "KAFKA_CLIENT_USERS=a",
                "KAFKA_CLIENT_PASSWORDS=secret",
                "KAFKA_CLIENT_PASSWORD=secret",
                "KAFKA_CLIENT_PASSWORDS_FILE=secret",
                "KAFKA_INTER_BROKER_PASSWORD=secret",
                "KAFKA_CONTROLLER_PASSWORD=secret",
                "KAFKA_CERTIFICATE_PASSWORD=secret",
                "KAFKA_TLS_TYPE=PEM",
                "KAFKA_TLS_TRUSTSTORE_FILE=a",
                "KAFKA_TLS_CLIENT_AUTH=required",
                "KAFKA_TLS_OUTER_CLIENT_AUTH=required",
                "ALLOW_PLAINTEXT_LISTENER=no"
            })
    void aVariableWithoutAListenerForItStopsTheStart(String variable) throws IOException {
        container.with(variable).assertRefused(variable.substring(0, variable.indexOf('=')));
    }

    @Test
    void quotesAroundPasswordsAreReported() throws IOException {
        container
                .with(
                        "KAFKA_CFG_ZOOKEEPER_CONNECT=zk",
                        "KAFKA_CFG_LISTENERS=SASL_PLAINTEXT://:9092",
                        "KAFKA_CLIENT_USERS=a,b",
                        "KAFKA_CLIENT_PASSWORDS=\"secret1,secret2\"")
                .keys();
        container.assertSaid("KAFKA_CLIENT_PASSWORDS is in quotes");
    }

    @Test
    void clientsGetPlainAndScramButNoDefaultPassword() throws IOException {
        container
                .with(PROTOCOLS + "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT")
                .assertRefused("no default password");
        container
                .file("/password", "se\"c\\ret\r\n")
                .with("KAFKA_CLIENT_USERS=a", "KAFKA_CLIENT_PASSWORDS_FILE=" + container.path("/password"));
        container.assertKeys("listener.name.plaintext.plain.sasl.jaas.config=" + PLAIN + " user_a=\"se\\\"c\\\\ret\";");
        assertEquals(
                List.of("SCRAM-SHA-256", "a", "se\"c\\ret", "SCRAM-SHA-512", "a", "se\"c\\ret"),
                Files.readAllLines(container.path("/scram-users")));
        container.with("KAFKA_CLIENT_USERS=a,b").assertRefused("one password for each user");
    }

    @Test
    void theControllersOfAClusterAdmitOnlyTheirOwnUser() throws IOException {
        container.with(
                PROTOCOLS + "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
                "KAFKA_CFG_CONTROLLER_QUORUM_VOTERS=1@a:1,2@b:1",
                "KAFKA_CLIENT_PASSWORDS=secret",
                "KAFKA_INTER_BROKER_USER=b",
                "KAFKA_INTER_BROKER_PASSWORD=secret");
        container.assertRefused("Set KAFKA_CONTROLLER_USER and KAFKA_CONTROLLER_PASSWORD");
        container.with("KAFKA_CONTROLLER_USER=c", "KAFKA_CONTROLLER_PASSWORD=p");
        container.assertKeys(
                "listener.name.controller.sasl.enabled.mechanisms=PLAIN",
                "listener.name.controller.plain.sasl.jaas.config=" + PLAIN
                        + " username=\"c\" password=\"p\" user_c=\"p\";");
    }

    @Test
    void tlsRequiresClientCertificatesByDefault() throws IOException {
        container
                .with(PROTOCOLS + "PLAINTEXT:SSL,CONTROLLER:PLAINTEXT", "KAFKA_CERTIFICATE_PASSWORD=secret")
                .assertRefused("no keystore");
        container.file(CERTS + "kafka.keystore.jks", "").assertRefused("no truststore");
        container.file(CERTS + "kafka.truststore.jks", "");
        container.assertKeys(
                "ssl.client.auth=required",
                "ssl.keystore.location=" + CERTS + "kafka.keystore.jks",
                "ssl.truststore.password=secret");
        container
                .with("KAFKA_TLS_CLIENT_AUTH=required", "KAFKA_CFG_SSL_CLIENT_AUTH=none")
                .assertRefused("KAFKA_TLS_CLIENT_AUTH takes effect only");
    }

    @Test
    void aListenerKeepsTheUnderscoreInItsName() throws IOException {
        container.with(
                "KAFKA_CFG_LISTENERS=SASL_SSL://:1",
                "KAFKA_CFG_LISTENER_NAME_SASL_SSL_SSL_CLIENT_AUTH=required",
                "KAFKA_TLS_TYPE=PEM",
                "KAFKA_CLIENT_PASSWORDS=secret");
        for (var name : List.of("keystore.key", "keystore.pem", "truststore.pem")) {
            container.file(CERTS + "kafka." + name, "a\r\nb\r\n");
        }
        container.assertKeys("listener.name.sasl_ssl.ssl.client.auth=required", "ssl.keystore.key=a\nb");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "KAFKA_TLS_CLIENT_AUTH=REQUIRED",
                "KAFKA_CFG_ZOOKEEPER_SSL_TRUSTSTORE_LOCATION=a",
                "KAFKA_CFG_LISTENER_NAME_CONTROLLER_SSL_TRUSTSTORE_LOCATION=a"
            })
    void noListenerTrustsThePublicAuthorities(String variable) throws IOException {
        container
                .file(CERTS + "kafka.keystore.jks", "")
                .with(PROTOCOLS + "PLAINTEXT:SSL,CONTROLLER:PLAINTEXT", variable);
        container.assertRefused("no truststore");
    }

    @Test
    void aDemandForCertificatesThatNamesNoListenerStopsANewNode() throws IOException {
        container.with(
                "KAFKA_LISTENERS=SSL_HOST://:1",
                "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=SSL_HOST:SSL",
                "KAFKA_LISTENER_NAME_SSL_HOST_SSL_CLIENT_AUTH=required");
        container.assertRefused("write KAFKA_LISTENER_NAME_SSL__HOST_SSL_CLIENT_AUTH");
        container.file("/var/lib/kafka/data/meta.properties", "").assertKeys("listeners=SSL_HOST://:1");
    }

    @Test
    void theBrokerLearnsThatNoScramUserIsLeft() throws IOException {
        container
                .with(PROTOCOLS + "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT", "KAFKA_CLIENT_PASSWORDS=secret")
                .keys();
        container.with("KAFKA_CFG_SASL_ENABLED_MECHANISMS=PLAIN").keys();
        assertEquals("", Files.readString(container.path("/scram-users")));
    }

    @Test
    void twoValuesForOneKeyStopTheStart() throws IOException {
        container
                .with("KAFKA_CFG_SUPER_USERS=User:a", "KAFKA_SUPER_USERS=User:b")
                .assertRefused("different values");
    }

    @Test
    void loginsThatAnOwnJaasConfigurationReplacesAreOnlyNamed() throws IOException {
        container
                .with(
                        PROTOCOLS + "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
                        "KAFKA_CFG_SASL_ENABLED_MECHANISMS=PLAIN",
                        "KAFKA_CFG_LISTENER_NAME_PLAINTEXT_PLAIN_SASL_JAAS_CONFIG=own;",
                        "KAFKA_CLIENT_PASSWORDS=secret",
                        "KAFKA_INTER_BROKER_PASSWORD=secret")
                .assertKeys("listener.name.plaintext.plain.sasl.jaas.config=own;");
        container.assertSaid("WARN KAFKA_CLIENT_PASSWORDS is ignored");
        container.assertSaid("WARN KAFKA_INTER_BROKER_PASSWORD is ignored");
        container
                .with(
                        "KAFKA_CFG_LISTENERS=PLAINTEXT://:1,OPEN://:2,CONTROLLER://:3",
                        PROTOCOLS + "PLAINTEXT:SASL_PLAINTEXT,OPEN:PLAINTEXT,CONTROLLER:PLAINTEXT")
                .assertRefused("KAFKA_CLIENT_PASSWORDS takes effect only");
    }

    @Test
    void aControllerOnLoopbackNeedsNoLogin() throws IOException {
        container
                .with(
                        PROTOCOLS + "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
                        "KAFKA_CLIENT_PASSWORDS=secret",
                        "KAFKA_CONTROLLER_PASSWORD=secret")
                .assertRefused("KAFKA_CONTROLLER_PASSWORD takes effect only");
        container
                .with("KAFKA_CFG_LISTENERS=PLAINTEXT://:9092,CONTROLLER://localhost:9093")
                .keys();
        container.assertSaid("WARN KAFKA_CONTROLLER_PASSWORD is ignored");
    }
}
