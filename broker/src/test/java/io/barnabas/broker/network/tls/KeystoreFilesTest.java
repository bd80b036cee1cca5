package io.barnabas.broker.network.tls;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.X509KeyManager;

import io.barnabas.broker.client.security.SettingsException;
import io.barnabas.broker.config.TlsChecks;
import io.barnabas.broker.config.TlsListener;
import io.barnabas.broker.config.TlsMaterial;
import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.broker.testing.TestAuthority;
import io.barnabas.broker.testing.TestAuthority.Format;
import io.barnabas.broker.testing.TestAuthority.Issued;
import io.netty.pkitesting.CertificateBuilder;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import static java.util.Map.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Stores with the empty password, and keystores with several keys. */
class KeystoreFilesTest {
    private static final String LOCATION = "ssl.keystore.location";
    private static final String ALGORITHM = "ssl.keymanager.algorithm";

    private static Path folder;
    private static TestAuthority authority;
    private static Issued node;

    @BeforeAll
    static void issue(@TempDir Path temporary) {
        folder = temporary;
        authority = new TestAuthority(folder);
        node = authority.node("CN=node");
    }

    private static TlsListener listener(Map<String, String> keys, Map<String, String> more) {
        var settings = new HashMap<>(authority.trust(Format.PEM));
        settings.putAll(keys);
        settings.putAll(more);
        return TlsListener.allOf(TlsServer.config(settings)).get(0);
    }

    @ParameterizedTest
    @CsvSource(nullValues = "unset", textBlock = """
            PKCS12, '',     '',     unset
            PKCS12, '',     '',     ''
            JKS,    '',     '',     unset
            JKS,    '',     secret, secret
            JKS,    secret, '',     ''
            PKCS12, secret, secret, ''
            """)
    @Tag("slow")
    void aPasswordMayBeEmpty(String type, String ofStore, String ofKey, String configuredForKey) throws Exception {
        var store = KeyStore.getInstance(type);
        store.load(null, null);
        store.setKeyEntry(
                "key",
                node.bundle().getKeyPair().getPrivate(),
                ofKey.toCharArray(),
                node.bundle().getCertificatePath());
        store.setCertificateEntry("authority", authority.certificate());
        var file = Files.createTempFile(folder, "empty", ".store");
        try (var out = Files.newOutputStream(file)) {
            store.store(out, ofStore.toCharArray());
        }
        var settings = new HashMap<String, String>();
        for (var prefix : List.of("ssl.keystore.", "ssl.truststore.")) {
            settings.putAll(TestAuthority.prefixed(
                    prefix, Map.of("type", type, "location", file.toString(), "password", ofStore)));
        }
        Optional.ofNullable(configuredForKey).ifPresent(password -> settings.put("ssl.key.password", password));
        var material = new TlsMaterial(listener(settings, Map.of("ssl.client.auth", "required")));
        assertEquals(node.certificate(), material.identities().get(0).certificate());
        assertTrue(material.trusted().orElseThrow().contains(authority.certificate()));
    }

    @Test
    void aPemKeyMayBeEncryptedWithTheEmptyPassword() {
        var encrypted = Map.of("ssl.keystore.key", node.encryptedKeyPem(""), "ssl.key.password", "");
        var material = new TlsMaterial(listener(node.keys(Format.INLINE), encrypted));
        assertEquals(
                node.bundle().getKeyPair().getPrivate(),
                material.identities().get(0).key());
    }

    /** Kafka gives the file itself to Java's key manager. */
    @ParameterizedTest
    @EnumSource(names = {"JKS", "PKCS12"})
    @Tag("slow")
    void ofSeveralKeysTheSameIsChosenAsFromTheFile(Format format) throws Exception {
        var issued = List.of(node, authority.node("CN=second"), authority.node("CN=third"));
        var usual = List.of("broker", "localhost", "kafka", "Server", "1");
        // These have the same hash code, so their order decides.
        var colliding = List.of("anan", "anc0", "c0an");
        var random = new Random(1);
        var password = TestAuthority.PASSWORD.toCharArray();
        for (int round = 0; round < (format == Format.JKS ? 30 : 4); round++) {
            var aliases = new ArrayList<>(round % 2 == 0 ? usual : colliding);
            Collections.shuffle(aliases, random);
            var keys = authority.keys(
                    format,
                    Stream.of(0, 1, 2)
                            .map(i -> entry(aliases.get(i), issued.get(i)))
                            .toList());
            var file = KeyStore.getInstance(Path.of(keys.get(LOCATION)).toFile(), password);
            for (var algorithm : List.of("SunX509", "PKIX")) {
                var ofFile = KeyManagerFactory.getInstance(algorithm);
                ofFile.init(file, password);
                var ours = new TlsMaterial(listener(keys, Map.of(ALGORITHM, algorithm))).keyManagers();
                assertEquals(choiceOf(ofFile), choiceOf(ours), algorithm + " of " + aliases);
            }
        }
    }

    private static List<String> choiceOf(KeyManagerFactory factory) {
        var manager = (X509KeyManager) factory.getKeyManagers()[0];
        return Stream.of(
                        manager.chooseServerAlias("EC", null, null),
                        manager.chooseClientAlias(new String[] {"EC"}, null, null))
                .map(alias -> manager.getCertificateChain(alias)[0]
                        .getSubjectX500Principal()
                        .getName())
                .toList();
    }

    @Test
    void aLeftoverKeyIsNamedButItsExpiryIsNoError() {
        var keys = authority.keys(
                Format.JKS, List.of(entry("broker", authority.expired("CN=first")), entry("localhost", node)));
        try (var log = CapturedLog.of("io.barnabas.broker.network.tls")) {
            new KeyStoreRenewal(listener(keys, Map.of()), System::currentTimeMillis, material -> "some engine").look();
            assertEquals(
                    1,
                    log.lines("Clients get CN=node (alias localhost), and never CN=first (alias broker).")
                            .size());
            assertEquals(1, log.lines("uses the certificate CN=node").size());
            assertEquals(List.of(), log.lines("Renew it"));
        }
    }

    @Test
    void aRenewalMustNotBringALeftoverKeyToTheFront() {
        var leftover = authority.node("CN=first");
        var old = authority.keys(Format.JKS, List.of(entry("broker", leftover), entry("localhost", node)));
        var next = authority.keys(Format.JKS, List.of(entry("broker", node), entry("localhost", leftover)));
        var before = new TlsMaterial(listener(old, Map.of()));
        var after = new TlsMaterial(listener(next, Map.of()));
        var refusal = assertThrows(SettingsException.class, () -> TlsChecks.checkNames(before, after));
        assertTrue(refusal.getMessage().contains("the distinguished name of CN=node"), refusal::getMessage);
    }

    @Test
    void brokersNeedAKeyForEachEndAndAKeyManagerThatChoosesByPurpose() {
        var server = entry("server", authority.issue("CN=server", CertificateBuilder::addExtendedKeyUsageServerAuth));
        var client = entry("client", authority.issue("CN=client", CertificateBuilder::addExtendedKeyUsageClientAuth));
        var pair = betweenBrokers(List.of(server, client), "PKIX");
        TlsChecks.checkAlone(pair);
        TlsChecks.checkMixedCluster(pair, betweenBrokers(List.of(client, server), "PKIX"));
        for (var unfit : List.of(
                betweenBrokers(List.of(server), "PKIX"),
                betweenBrokers(List.of(client), "PKIX"),
                betweenBrokers(List.of(server, client), "SunX509"))) {
            var refusal = assertThrows(SettingsException.class, () -> TlsChecks.checkAlone(unfit));
            assertTrue(refusal.getMessage().contains("Extended key usage does not permit"), refusal::getMessage);
            assertThrows(SettingsException.class, () -> TlsChecks.checkMixedCluster(pair, unfit));
        }
    }

    private static TlsMaterial betweenBrokers(List<Map.Entry<String, Issued>> keys, String algorithm) {
        return new TlsMaterial(listener(
                authority.keys(Format.JKS, keys),
                Map.of("inter.broker.listener.name", "SSL", "ssl.client.auth", "required", ALGORITHM, algorithm)));
    }
}
