package io.barnabas.compat.logins;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.Topics;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.client.security.ClientSecurity;
import io.barnabas.broker.client.security.SecuritySettings;
import io.barnabas.compat.clients.OtherClient;
import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.logins.ClientLibrary.Visit;
import io.barnabas.compat.programs.InThisJvm;
import io.barnabas.compat.programs.KafkaJs;
import io.barnabas.compat.programs.Kcat;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Real clients get into Barnabas in each way that they know, and where they must not, they get Kafka's errors. */
@Tag("long")
@Tag("suite-security")
class SecuredClientsIT {
    @TempDir
    private static Path shared;

    private static Kdc kdc;
    private static OAuthProvider provider;
    private static SecuredBrokers brokers;

    @TempDir
    private Path folder;

    @BeforeAll
    static void start() throws Exception {
        InThisJvm.quiet();
        kdc = new Kdc(shared.resolve("kdc"), "other/" + Kdc.HOST);
        provider = new OAuthProvider();
        brokers = new SecuredBrokers(shared, kdc, provider);
        brokers.fill();
    }

    @AfterAll
    static void stop() throws Exception {
        for (var part : new AutoCloseable[] {brokers, provider, kdc}) {
            if (part != null) {
                part.close();
            }
        }
    }

    @Test
    void java28() throws Exception {
        check(new JavaClient(OtherClient.jar("2.8.2"), kdc, provider));
    }

    @Test
    void java39() throws Exception {
        check(new JavaClient(OtherClient.jar("3.9.2"), kdc, provider));
    }

    @Test
    void java44() throws Exception {
        check(new JavaClient(OtherClient.current(), kdc, provider));
    }

    @Test
    void librdkafka() throws Exception {
        assumeTrue(Kcat.present() && Librdkafka.hasKerberos(), "kcat or libsasl2-modules-gssapi-mit is not installed");
        check(new Librdkafka(kdc));
    }

    @Test
    void kafkajs() throws Exception {
        var missing = KafkaJs.missing();
        assumeTrue(missing.isEmpty(), missing::get);
        check(new JavaScriptClient());
    }

    /** Our tools read the client files of Kafka's, and must get into both products. */
    @Test
    void theClientOfOurTools() {
        var files = new JavaClient(OtherClient.current(), kdc, provider);
        var logins = Set.of("client-credentials", "unsigned-token", "kerberos");
        System.setProperty(OAuthProvider.ALLOWED_URLS, provider.tokenUrl());
        try {
            var seen = Stream.of(brokers.pair.kafka(), brokers.pair.peer())
                    .flatMap(broker -> visits(files, broker))
                    .filter(visit -> logins.contains(visit.attempt().name()))
                    .map(visit -> topicsWith(files.settings(visit)));
            assertEquals(Collections.nCopies(2 * logins.size(), Set.of(SecuredBrokers.TOPIC)), seen.toList());
        } finally {
            System.clearProperty(OAuthProvider.ALLOWED_URLS);
        }
    }

    private static Set<String> topicsWith(Properties file) {
        var settings = file.stringPropertyNames().stream().collect(Collectors.toMap(key -> key, file::getProperty));
        var address = URI.create("kafka://" + settings.get("bootstrap.servers"));
        var bootstrap = List.of(new HostPort(address.getHost(), address.getPort()));
        try (var security = ClientSecurity.of(SecuritySettings.of(settings));
                var client = new Client(bootstrap, "test", Client.Limits.within(60_000), security)) {
            return new Topics(client).all().keySet();
        }
    }

    private void check(ClientLibrary client) throws Exception {
        var ours = visits(client, brokers.pair.peer()).toList();
        var kafkas = visits(client, brokers.pair.kafka())
                .filter(visit -> visit.attempt().expected().isFailure())
                .toList();
        var outcomes = client.run(Stream.concat(ours.stream(), kafkas.stream()).toList(), folder);
        assertEquals(ours.size() + kafkas.size(), outcomes.size(), outcomes::toString);

        var errorsOfKafka = outcomes.listIterator(ours.size());
        var checks = new ArrayList<Executable>();
        for (int i = 0; i < ours.size(); i++) {
            var attempt = ours.get(i).attempt();
            var outcome = outcomes.get(i);
            var start = startOfOutcome(attempt.expected());
            var expected = attempt.expected().isFailure() ? errorsOfKafka.next() : start;
            checks.add(() -> assertEquals(expected, outcome, attempt.name()));
            checks.add(() -> assertTrue(expected.startsWith(start), attempt.name() + " at Kafka: " + expected));
        }
        assertAll(checks);
    }

    private static Stream<Visit> visits(ClientLibrary client, ChildBroker broker) {
        return brokers.attemptsAt(broker).stream()
                .filter(client::supports)
                .map(attempt -> new Visit(attempt, broker.bootstrapServers(attempt.listener())));
    }

    private static String startOfOutcome(Attempt.Expected expected) {
        return switch (expected) {
            case ANONYMOUS -> "sees " + List.of(SecuredBrokers.TOPIC, SecuredBrokers.HIDDEN_TOPIC);
            case ALICE, ALICE_TWICE -> "sees " + List.of(SecuredBrokers.TOPIC);
            case TLS_FAILS -> "TLS fails";
            case LOGIN_FAILS -> "login fails";
        };
    }
}
