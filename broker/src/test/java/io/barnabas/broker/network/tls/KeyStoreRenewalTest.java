package io.barnabas.broker.network.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.client.security.SettingsException;
import io.barnabas.broker.config.TlsListener;
import io.barnabas.broker.config.TlsMaterial;
import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.broker.testing.TestAuthority;
import io.barnabas.broker.testing.TestAuthority.Format;
import io.barnabas.broker.testing.TestAuthority.Issued;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Which changes of its files a listener takes. The test decides when it looks, and what time it is. */
@Tag("slow")
class KeyStoreRenewalTest {
    private static final Map<String, String> BETWEEN_BROKERS = Map.of("inter.broker.listener.name", "SSL");

    private final CapturedLog log = CapturedLog.of("io.barnabas.broker.network.tls");
    private Instant now = Instant.now();
    private Path folder;
    private Path keys;
    private Path trust;
    private TestAuthority authority;
    private Issued first;
    private KeyStoreRenewal renewal;
    private TlsMaterial installed;

    @BeforeEach
    void issue(@TempDir Path temporary) throws IOException {
        folder = temporary;
        authority = new TestAuthority(folder);
        first = authority.node("CN=node");
        keys = Files.writeString(folder.resolve("keys.pem"), pem(first));
        trust = Files.writeString(folder.resolve("trust.pem"), authority.certificatePem());
    }

    @AfterEach
    void closeLog() {
        log.close();
    }

    private static String pem(Issued issued) {
        return issued.keyPem() + issued.chainPem();
    }

    private TlsListener listener(Map<String, String> more) {
        var settings = new HashMap<>(Map.of(
                "ssl.keystore.type",
                "PEM",
                "ssl.keystore.location",
                keys.toString(),
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                trust.toString()));
        settings.putAll(more);
        return TlsListener.allOf(TlsServer.config(settings)).get(0);
    }

    private void start(Map<String, String> more) {
        renewal = new KeyStoreRenewal(listener(more), () -> now.toEpochMilli(), next -> {
            installed = next;
            return "some engine";
        });
    }

    private X509Certificate shown() {
        return installed.identities().get(0).certificate();
    }

    private void replace(Path file, String text) throws IOException {
        Files.move(Files.writeString(folder.resolve("next"), text), file, StandardCopyOption.ATOMIC_MOVE);
        renewal.look();
        renewal.look();
    }

    private void assertKept(Path file, String text, String reason) throws IOException {
        var before = installed;
        replace(file, text);
        assertEquals(before, installed);
        var warnings = log.lines("WARN The listener SSL keeps its old certificates.");
        assertTrue(warnings.get(warnings.size() - 1).contains(reason), warnings::toString);
    }

    @Test
    void readsAFileWhenItHasStoppedChanging() throws IOException {
        start(Map.of());
        var next = authority.node("CN=node");
        Files.writeString(keys, next.keyPem());
        renewal.look();
        Files.writeString(keys, pem(next));
        renewal.look();
        assertEquals(first.certificate(), shown());
        renewal.look();
        assertEquals(next.certificate(), shown());
        renewal.look();
        assertEquals(1, log.lines("now uses the certificate CN=node").size());
        assertEquals(List.of(), log.lines("WARN"));
    }

    @Test
    void followsTheLinksOfAKubernetesSecret() throws IOException {
        var next = authority.node("CN=node");
        var old = Files.writeString(Files.createDirectory(folder.resolve("..1")).resolve("tls.pem"), pem(first));
        var renewed =
                Files.writeString(Files.createDirectory(folder.resolve("..2")).resolve("tls.pem"), pem(next));
        Files.setLastModifiedTime(renewed, Files.getLastModifiedTime(old));
        var data = Files.createSymbolicLink(folder.resolve("..data"), Path.of("..1"));
        keys = Files.createSymbolicLink(folder.resolve("tls.pem"), Path.of("..data/tls.pem"));
        start(Map.of());
        Files.move(
                Files.createSymbolicLink(folder.resolve("..data_tmp"), Path.of("..2")),
                data,
                StandardCopyOption.ATOMIC_MOVE);
        renewal.look();
        renewal.look();
        assertEquals(next.certificate(), shown());
    }

    @Test
    void keepsTheOldStoresUntilTheNewOnesCanBeUsed() throws IOException {
        start(Map.of());
        var next = authority.node("CN=node", "localhost", "127.0.0.1", "more.example");
        assertKept(keys, "", "is empty");
        assertKept(keys, pem(next).substring(0, pem(next).length() - 60), "is incomplete");
        assertKept(keys, first.keyPem() + next.chainPem(), "does not belong to the first certificate");
        assertKept(keys, pem(authority.node("CN=other")), "ssl.allow.dn.changes=true");
        assertKept(keys, pem(authority.node("CN=node", "localhost")), "ssl.allow.san.changes=true");
        assertKept(keys, pem(authority.expired("CN=node")), "is valid only from");
        now = now.plus(Duration.ofHours(1));
        renewal.look();
        assertEquals(1, log.lines("is valid only from").size());
        replace(keys, pem(next));
        assertEquals(next.certificate(), shown());
    }

    @Test
    void takesACertificateWhenItsTimeBegins() throws IOException {
        start(Map.of("ssl.allow.dn.changes", "true", "ssl.allow.san.changes", "true"));
        var begin = now.plus(Duration.ofHours(1));
        var early = authority.issue("CN=other", builder -> builder.notBefore(begin));
        assertKept(keys, pem(early), "is valid only from");
        now = begin.plusSeconds(1);
        renewal.look();
        assertEquals(early.certificate(), shown());
    }

    @Test
    void brokersChangeTheirAuthorityInThreeSteps() throws IOException {
        start(BETWEEN_BROKERS);
        var other = new TestAuthority(folder, "CN=Next authority");
        var next = other.node("CN=node");
        assertKept(keys, pem(next), "does not trust its own certificate");
        assertKept(trust, other.certificatePem(), "would not trust the new certificate on nodes with the old");
        Files.writeString(keys, pem(first));

        replace(trust, authority.certificatePem() + other.certificatePem());
        replace(keys, pem(next));
        replace(trust, other.certificatePem());
        assertEquals(next.certificate(), shown());
        assertEquals(List.of(other.certificate()), installed.trusted().orElseThrow());
    }

    @Test
    void newSettingsApplyAtOnceAndTheirFilesAreWatched() throws IOException {
        start(Map.of());
        var second = authority.node("CN=node");
        var settings = second.keys(Format.PEM);
        renewal.reconfigure(listener(settings));
        assertEquals(second.certificate(), shown());
        var third = authority.node("CN=node");
        replace(Path.of(settings.get("ssl.keystore.location")), pem(third));
        assertEquals(third.certificate(), shown());
    }

    @Test
    void newSettingsInstallACertificateOnlyWhileItIsValid() {
        start(Map.of("ssl.allow.san.changes", "true"));
        var begin = now.plus(Duration.ofHours(1));
        var early = authority.issue("CN=node", builder -> builder.notBefore(begin));
        for (var invalid : List.of(authority.expired("CN=node"), early)) {
            var settings = new HashMap<>(invalid.keys(Format.PEM));
            settings.put("ssl.allow.san.changes", "true");
            renewal.reconfigure(listener(settings));
            assertEquals(first.certificate(), shown());
        }
        assertEquals(2, log.lines("is valid only from").size());
        now = begin.plusSeconds(1);
        renewal.look();
        renewal.look();
        assertEquals(early.certificate(), shown());
    }

    @Test
    void anExpiredCertificateStopsTheStartOnlyBetweenBrokers() throws IOException {
        Files.writeString(keys, pem(authority.expired("CN=node")));
        var refusal = assertThrows(SettingsException.class, () -> start(BETWEEN_BROKERS));
        assertTrue(refusal.getMessage().contains("CN=node: the certificate has expired"), refusal::getMessage);
        start(Map.of());
        assertEquals(
                1,
                log.lines("ERROR The certificate CN=node of the listener SSL expired at")
                        .size());
    }

    @Test
    void warnsThirtySevenAndOneDayBeforeTheExpiryAndDailyAfterIt() throws IOException {
        var end = now.plus(Duration.ofDays(100));
        Files.writeString(keys, pem(authority.validUntil("CN=node", end)));
        start(Map.of());
        var hoursLeft = new ArrayList<Long>();
        for (long hours = 99 * 24; hours >= -30; hours--) {
            now = end.minus(Duration.ofHours(hours));
            renewal.look();
            if (log.lines("Renew it").size() > hoursLeft.size()) {
                hoursLeft.add(hours);
            }
        }
        assertEquals(List.of(30 * 24L, 7 * 24L, 24L, 0L, -24L), hoursLeft);
    }
}
