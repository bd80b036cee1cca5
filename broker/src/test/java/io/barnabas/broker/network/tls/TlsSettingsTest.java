package io.barnabas.broker.network.tls;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.barnabas.broker.client.security.SettingsException;
import io.barnabas.broker.config.DynamicConfigs;
import io.barnabas.broker.config.TlsListener;
import io.barnabas.broker.config.TlsListener.ClientCertificates;
import io.barnabas.broker.config.TlsMaterial;
import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.broker.testing.TestAuthority;
import io.barnabas.broker.testing.TestAuthority.Format;
import io.barnabas.broker.testing.TestAuthority.Issued;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PKCS8Generator;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.openssl.jcajce.JceOpenSSLPKCS8EncryptorBuilder;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Reads the keys {@code ssl.*} of a listener, from the file and as dynamic configs. */
@Tag("slow")
class TlsSettingsTest {
    private static final String OWN = "listener.name.ssl.";
    private static final Map<Format, Map<String, String>> STORES = new HashMap<>();

    private static Path folder;
    private static TestAuthority authority;
    private static Issued node;

    @BeforeAll
    static void issue(@TempDir Path temporary) {
        folder = temporary;
        authority = new TestAuthority(folder);
        node = authority.node("CN=node");
        for (var format : Format.values()) {
            STORES.put(format, node.settings(format));
        }
    }

    private static TlsListener listener(Map<String, String> stores, Map<String, String> changes) {
        var settings = new HashMap<>(stores);
        settings.putAll(changes);
        return TlsListener.allOf(TlsServer.config(settings)).get(0);
    }

    private static TlsMaterial read(Format format, Map<String, String> changes) {
        return new TlsMaterial(listener(STORES.get(format), changes));
    }

    private static void assertRefused(Format format, Map<String, String> changes, String words) {
        var message = assertThrows(SettingsException.class, () -> read(format, changes))
                .getMessage();
        assertTrue(message.contains(words), message);
        assertFalse(message.contains("secret"), message);
    }

    private static Map<String, String> keyFile(String text, String password) throws IOException {
        var file = Files.writeString(Files.createTempFile(folder, "keys", ".pem"), text);
        return Map.of("ssl.keystore.location", file.toString(), "ssl.key.password", password);
    }

    @ParameterizedTest
    @EnumSource
    void readsEachFormat(Format format) {
        var material = read(format, Map.of());
        assertEquals(node.certificate(), material.identities().get(0).certificate());
        assertEquals(Optional.of(List.of(authority.certificate())), material.trusted());
    }

    @Test
    void readsPemAsToolsAndEditorsLeaveIt() throws IOException {
        var pem = node.keyPem() + node.chainPem();
        for (var text : List.of(
                "\uFEFF" + pem,
                pem.replaceAll("\r?\n", "\r\n"),
                pem.replaceAll("\r?\n", ""),
                pem.replaceAll("\r?\n", "  \n\n\t"),
                pem.strip(),
                "Bag Attributes\n    friendlyName: nöde\n" + node.chainPem() + "Key Attributes: <none>\n"
                        + node.keyPem())) {
            assertEquals(1, read(Format.PEM, keyFile(text, "")).identities().size(), text);
        }
    }

    @Test
    void decryptsKeysInTheOldFormAndInThatOfOpenssl() throws Exception {
        var encryptor = new JceOpenSSLPKCS8EncryptorBuilder(PKCS8Generator.AES_256_CBC)
                .setPRF(PKCS8Generator.PRF_HMACSHA256)
                .setProvider(new BouncyCastleProvider())
                .setPassword("key-secret".toCharArray())
                .build();
        var ofOpenssl = new StringWriter();
        try (var writer = new JcaPEMWriter(ofOpenssl)) {
            writer.writeObject(new JcaPKCS8Generator(node.bundle().getKeyPair().getPrivate(), encryptor));
        }
        for (var key : List.of(node.encryptedKeyPem("key-secret"), ofOpenssl.toString())) {
            var text = key + node.chainPem();
            assertEquals(
                    1,
                    read(Format.PEM, keyFile(text, "key-secret")).identities().size());
            assertRefused(Format.PEM, keyFile(text, "wrong-secret"), "that ssl.key.password does not decrypt");
            assertRefused(Format.PEM, keyFile(text, ""), "has an encrypted private key. Set ssl.key.password.");
        }
    }

    @Test
    void explainsMistakesInPem() throws IOException {
        var key = node.keyPem();
        var chain = node.chainPem();
        var mistakes = Map.of(
                key,
                "has no certificate",
                chain,
                "must have one private key (BEGIN PRIVATE KEY), but has 0",
                key + key + chain,
                "but has 2",
                key.replace("PRIVATE", "EC PRIVATE") + chain,
                "openssl pkcs8 -topk8",
                key.replaceFirst("\nM", "\n!") + chain,
                "characters that are not Base64",
                key + chain.replaceFirst("\nM", "\nA"),
                "has a damaged certificate",
                key + authority.certificatePem() + chain,
                "does not belong to the first certificate, CN=Test authority");
        for (var mistake : mistakes.entrySet()) {
            assertRefused(Format.PEM, keyFile(mistake.getKey(), ""), mistake.getValue());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            JKS    | ssl.keystore.password | wrong-secret | does not open with ssl.keystore.password
            PKCS12 | ssl.keystore.password | wrong-secret | does not open with ssl.keystore.password
            JKS    | listener.name.ssl.ssl.truststore.password | wrong-secret | with listener.name.ssl.ssl.truststore.password
            JKS    | ssl.keystore.password | '' | needs ssl.keystore.password
            JKS    | ssl.key.password | wrong-secret | has a private key with another password
            JKS    | ssl.keystore.location | no-such-file | The file no-such-file (ssl.keystore.location) does not exist
            JKS    | ssl.keystore.location | . | is not a regular file
            JKS    | ssl.keystore.location | pom.xml | is damaged, or is not of the type JKS
            JKS    | ssl.keystore.location | '' | ssl.keystore.password is set, but ssl.keystore.location is not
            JKS    | ssl.keystore.type | DER | must be JKS, PKCS12 or PEM
            JKS    | ssl.keystore.type | PEM | a PEM store has no password
            PEM    | ssl.truststore.type | JKS | is in the PEM format. Set ssl.truststore.type=PEM
            PEM    | ssl.keystore.location | '' | The listener SSL uses TLS, but has no private key
            INLINE | ssl.keystore.type | JKS | ssl.keystore.key needs ssl.keystore.type=PEM
            INLINE | ssl.keystore.certificate.chain | '' | Set both ssl.keystore.key and ssl.keystore.certificate.chain
            INLINE | ssl.truststore.location | somewhere | are both set
            INLINE | listener.name.ssl.ssl.client.auth | yes | must be required, requested or none
            INLINE | ssl.enabled.protocols | TLS1.3 | has TLS1.3, which Java does not know
            INLINE | ssl.enabled.protocols | SSLv3 | Java has disabled all of ssl.enabled.protocols
            INLINE | ssl.cipher.suites | ECDHE-RSA-AES128-GCM-SHA256 | which Java does not know
            INLINE | ssl.provider | Conscrypt | names no provider of this JVM
            INLINE | ssl.keymanager.algorithm | RSA | must be SunX509 or PKIX
            INLINE | ssl.endpoint.identification.algorithm | none | must be https, or empty for no check
            INLINE | ssl.principal.mapping.rules | RULE:CN=(.*)/$1 | cannot be read from "RULE:CN=(.*)/$1" on
            INLINE | ssl.principal.mapping.rules | RULE:CN=(.*/$1/ | has a malformed pattern
            """)
    void explainsMistakesInTheSettings(Format format, String key, String value, String words) {
        assertRefused(format, Map.of(key, value), words);
    }

    @Test
    void aTruststoreNeedsItsPasswordOnlyIfItIsEncryptedAndInUse() {
        var without = Map.of("ssl.truststore.password", "", "ssl.client.auth", "required");
        assertEquals(1, read(Format.JKS, without).trusted().orElseThrow().size());
        assertRefused(Format.PKCS12, without, "shows its certificates only with ssl.truststore.password");
        read(Format.PKCS12, Map.of("ssl.truststore.password", ""));
    }

    @Test
    void warnsOfClientCertificatesThatAreNotCheckedAsIntended() {
        var withoutTrust = listener(node.keys(Format.INLINE), Map.of("ssl.client.auth", "required"));
        assertTrue(withoutTrust.warnings().get(0).contains("a public authority has issued"));
        var sasl = listener(
                STORES.get(Format.INLINE),
                Map.of(
                        "ssl.client.auth", "required",
                        "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SSL:SASL_SSL"));
        assertEquals(ClientCertificates.NONE, sasl.clientCertificates());
        assertTrue(sasl.warnings().get(0).contains("Set listener.name.ssl.ssl.client.auth"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ssl.principal.mapping.rules | RULE:^.*$/admin/ | DEFAULT
            ssl.allow.dn.changes        | true             | false
            ssl.allow.san.changes       | true             | false
            """)
    void aReadOnlyKeyWithTheListenersPrefixIsAcceptedButHasNoEffect(String key, String value, String ofFile) {
        var change = Map.of(OWN + key, value);
        for (var inFile : List.of(key, OWN + key)) {
            var settings = new HashMap<>(STORES.get(Format.PEM));
            settings.put(inFile, ofFile);
            var config = TlsServer.config(settings);
            assertEquals(Optional.empty(), DynamicConfigs.refusal(config, change, true));
            var changed =
                    TlsListener.allOf(config.withDynamic(Map.of(), change)).get(0);
            assertEquals(Optional.of(ofFile), changed.settings().text(key));
        }
    }

    @Test
    void aRefusedChangeSaysNothingAboutFiles() throws IOException {
        var location = "ssl.keystore.location";
        var good = authority.node("CN=node").keys(Format.PEM).get(location);
        var pointer = Files.writeString(folder.resolve("pointer.properties"), "path=" + good);
        var files = List.of(
                "no-such-file",
                folder.toString(),
                pointer.toString(),
                "${file:" + pointer + ":path}",
                authority.node("CN=other").keys(Format.PEM).get(location));
        try (var log = CapturedLog.of("io.barnabas.broker.network.tls");
                var server = new TlsServer(STORES.get(Format.PEM))) {
            assertEquals(Optional.empty(), server.refusalOf(Map.of(OWN + location, good)));
            for (var file : files) {
                assertEquals(
                        Optional.of("Invalid dynamic configuration: the listener SSL cannot use these TLS settings. "
                                + "The log of broker 1 has the reason."),
                        server.refusalOf(Map.of(OWN + location, file)));
            }
            assertEquals(
                    files.size(), log.lines("WARN Refusing new TLS settings").size());
        }
    }
}
