package io.barnabas.junit;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

@WithBarnabas(
        nodes = 2,
        users = {"alice@example.org:a \"b\" \\c:d", "bob:secret"},
        acls = {"allow alice@example.org producer topic:orders-*", "deny * write topic:orders-old"})
@Tag("slow")
class UsersTest {
    private static final String ALICE = "alice@example.org";

    private static void send(Map<String, Object> config, String topic) throws Exception {
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(topic, "value")).get();
        }
    }

    private static Throwable failureOf(Map<String, Object> config, String topic) {
        return assertThrows(ExecutionException.class, () -> send(config, topic)).getCause();
    }

    @Test
    void usersMayDoWhatTheAclsAllow(Barnabas kafka) throws Exception {
        send(kafka.clientConfig(ALICE), "orders-new");
        send(kafka.adminConfig(), "orders-old");
        assertInstanceOf(TopicAuthorizationException.class, failureOf(kafka.clientConfig(ALICE), "orders-old"));
        assertInstanceOf(AuthorizationException.class, failureOf(kafka.clientConfig("bob"), "orders-new"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"SCRAM-SHA-256", "SCRAM-SHA-512"})
    void passwordsAlsoWorkWithScram(String mechanism, Barnabas kafka) throws Exception {
        var jaas = "org.apache.kafka.common.security.scram.ScramLoginModule required username=bob password=";
        var config = kafka.clientConfig("bob");
        config.put("sasl.mechanism", mechanism);
        config.put("sasl.jaas.config", jaas + "secret;");
        try (var admin = Admin.create(config)) {
            assertEquals(2, admin.describeCluster().nodes().get().size());
        }
        config.put("sasl.jaas.config", jaas + "wrong;");
        assertInstanceOf(SaslAuthenticationException.class, failureOf(config, "orders-new"));
    }

    @Test
    void withoutAclsEachUserMayDoEverything() throws Exception {
        try (var kafka = Barnabas.start(1, Map.of(), Map.of("bob", "secret"), List.of())) {
            send(kafka.clientConfig("bob"), "anything");
            var unknown = assertThrows(IllegalArgumentException.class, () -> kafka.clientConfig("alice"));
            assertEquals("There is no user alice. The users are [bob].", unknown.getMessage());
        }
    }

    @Test
    void aWrongAclIsExplained() {
        var wrong = assertThrows(
                IllegalArgumentException.class,
                () -> Barnabas.start(1, Map.of(), Map.of(), List.of("bob read orders")));
        assertTrue(wrong.getMessage().contains("allow USER OPERATION RESOURCE"), wrong::getMessage);
    }
}
