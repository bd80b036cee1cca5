package io.barnabas.compat.logins;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;

import io.barnabas.broker.client.security.ClientMechanism;
import io.barnabas.broker.client.security.CredentialRenewal;
import io.barnabas.broker.client.security.JaasLookup;
import io.barnabas.broker.client.security.KerberosClient;
import io.barnabas.broker.client.security.SecuritySettings;
import io.barnabas.broker.client.security.SettingsException;
import io.barnabas.broker.config.Listener;
import io.barnabas.broker.config.SecurityProtocol;
import io.barnabas.broker.security.sasl.kerberos.KerberosServer;
import io.barnabas.broker.security.sasl.mechanism.ServerMechanism;
import io.barnabas.broker.security.sasl.mechanism.ServerMechanism.Challenge;
import io.barnabas.broker.security.sasl.mechanism.ServerMechanism.Refusal;
import io.barnabas.broker.security.sasl.mechanism.ServerMechanism.Success;
import io.barnabas.storage.testing.Wait;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Both of our sides of GSSAPI, with a real KDC and without a broker around them. */
@Tag("slow")
class KerberosIT {
    private static final String ALICE = "User:alice";
    private static final String SERVER_JAAS = "listener.name.sso.gssapi.sasl.jaas.config";
    private static final Map<String, String> RENEW_AT_ONCE = Map.of(
            "sasl.kerberos.ticket.renew.window.factor", "0",
            "sasl.kerberos.ticket.renew.jitter", "0",
            "sasl.kerberos.min.time.before.relogin", "0");

    @TempDir
    private Path folder;

    private final Map<String, String> settings = new HashMap<>(Map.of("sasl.kerberos.service.name", "kafka"));
    private Kdc kdc;

    @BeforeEach
    void start() throws Exception {
        kdc = new Kdc(folder, "Bob/admin");
        settings.put(SERVER_JAAS, kdc.jaas(Kdc.BROKER));
    }

    @AfterEach
    void stop() throws Exception {
        kdc.close();
    }

    @Test
    void theRulesNameTheUser() throws IOException {
        settings.put("sasl.kerberos.principal.to.local.rules", "RULE:[2:$1-$2]/L");
        try (var bob = client(kdc.jaas("Bob/admin"));
                var alice = client(kdc.jaas("alice"))) {
            assertEquals("User:bob-admin", logIn(bob));
            assertEquals(
                    "sasl.kerberos.principal.to.local.rules gives no user's name for alice@EXAMPLE.COM", logIn(alice));
        }
    }

    @Test
    void withoutTheKdcHeldTicketsGoOnAndNewClientsWaitForIt() throws IOException {
        try (var early = client(kdc.jaas("alice"));
                var late = client(kdc.jaas("Bob/admin"))) {
            assertEquals(ALICE, logIn(early));
            kdc.goAway();
            assertEquals(
                    "The login at the Kerberos KDC failed (Connection refused).",
                    assertThrows(IOException.class, () -> logIn(late)).getMessage());
            assertEquals(ALICE, logIn(early));

            kdc.comeBack();
            Wait.until(() -> tryToLogIn(late).equals("User:Bob"));
        }
    }

    @Test
    void aTicketCacheIsReadAgainAtEachRenewal() throws Exception {
        var cache = folder.resolve("cache");
        settings.putAll(RENEW_AT_ONCE);
        try (var client = client(jaasOfCache(cache))) {
            assertTrue(tryToLogIn(client).contains("the ticket cache has no valid ticket: run kinit"));
            kdc.fillCache("alice", cache);
            Wait.until(() -> tryToLogIn(client).equals(ALICE));

            Wait.until(() -> {
                kdc.fillCache("Bob/admin", folder.resolve("next"));
                Files.move(folder.resolve("next"), cache, ATOMIC_MOVE);
                return tryToLogIn(client).equals("User:Bob");
            });
        }
    }

    @Test
    void aKeytabLoginIsRenewedThroughAnOutage() throws Exception {
        renewThroughAnOutage(kdc.jaas("alice"));
    }

    @Test
    void aCachedTicketIsRenewedThroughAnOutageWithoutKinit() throws Exception {
        var cache = folder.resolve("cache");
        kdc.fillCache("alice", cache);
        renewThroughAnOutage(jaasOfCache(cache));
    }

    private void renewThroughAnOutage(String jaas) throws IOException {
        var messages = new CopyOnWriteArrayList<String>();
        var log = Logger.getLogger(CredentialRenewal.class.getName());
        log.setFilter(record -> !messages.add(record.getMessage()));
        settings.putAll(RENEW_AT_ONCE);
        try (var client = client(jaas)) {
            assertEquals(ALICE, logIn(client));
            kdc.goAway();
            Wait.until(() -> messages.stream().anyMatch(message -> message.contains("Connection refused")));
            kdc.comeBack();
            Wait.until(() -> messages.contains("The renewal of the Kerberos ticket works again."));
            assertEquals(ALICE, logIn(client));
        } finally {
            log.setFilter(null);
        }
    }

    private static String jaasOfCache(Path cache) {
        return JaasLookup.KERBEROS_MODULE + " required useTicketCache=true refreshKrb5Config=true ticketCache=\""
                + cache + "\";";
    }

    @Test
    void aReplayIsClosedWithoutAResponseAndDamagedTicketsNeverPass() throws IOException {
        try (var client = client(kdc.jaas("alice"))) {
            var ticket = client.begin(Kdc.HOST).respond(new byte[0]);
            var server = server();
            assertInstanceOf(Challenge.class, server.begin().accept(ticket));
            assertNull(assertInstanceOf(Refusal.class, server.begin().accept(ticket))
                    .message());

            var random = new Random(1);
            for (int i = 0; i < 1000; i++) {
                var bytes = Arrays.copyOf(ticket, i % 5 == 0 ? random.nextInt(ticket.length) : ticket.length);
                random.ints(2, 0, ticket.length)
                        .filter(at -> at < bytes.length)
                        .forEach(at -> bytes[at] = (byte) random.nextInt());
                try (var dialog = server.begin()) {
                    assertFalse(dialog.accept(bytes) instanceof Success);
                }
            }
            assertInstanceOf(Refusal.class, server.begin().accept(new byte[200_000]));
        }
    }

    @Test
    void aKeytabWithoutTheKeyStopsTheStart() {
        var jaas = kdc.jaas("alice").replace("alice@", "carol@");
        settings.put(SERVER_JAAS, jaas);
        var expected =
                "The keytab " + kdc.keytab("alice") + " cannot be read, or has no usable key of carol@EXAMPLE.COM.";
        assertEquals(
                expected, assertThrows(SettingsException.class, this::server).getMessage());
        assertEquals(
                expected,
                assertThrows(SettingsException.class, () -> client(jaas)).getMessage());
    }

    @Test
    void twoDifferentServiceNamesAreRefused() {
        var jaas = kdc.jaas("alice").replace(";", " serviceName=other;");
        assertTrue(assertThrows(SettingsException.class, () -> client(jaas))
                .getMessage()
                .contains("differ"));
    }

    private ClientMechanism client(String jaas) {
        settings.put("sasl.jaas.config", jaas);
        return KerberosClient.of(SecuritySettings.of(settings), JaasLookup.ofClient(SecuritySettings.of(settings)));
    }

    private ServerMechanism server() {
        var listener = new Listener("SSO", "", 0, SecurityProtocol.SASL_SSL);
        return KerberosServer.of(SecuritySettings.of(settings).ofListener("SSO"), listener);
    }

    private String tryToLogIn(ClientMechanism client) {
        try {
            return logIn(client);
        } catch (IOException e) {
            return e.getMessage();
        }
    }

    /** Returns the principal, or the reason of the refusal. */
    private String logIn(ClientMechanism client) throws IOException {
        var login = client.begin("127.0.0.1");
        try (var dialog = server().begin()) {
            var step = dialog.accept(login.respond(new byte[0]));
            while (step instanceof Challenge challenge) {
                step = dialog.accept(login.respond(bytes(challenge.bytes())));
            }
            if (step instanceof Success success) {
                assertNull(login.respond(bytes(success.bytes())));
                return success.principal().text();
            }
            return ((Refusal) step).reason();
        }
    }

    private static byte[] bytes(ByteBuffer buffer) {
        var bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }
}
