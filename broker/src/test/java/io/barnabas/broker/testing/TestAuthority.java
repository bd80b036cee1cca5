package io.barnabas.broker.testing;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;

import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;

/** A certificate authority for tests. It returns the keys {@code ssl.*} for nodes and for clients. */
public final class TestAuthority {
    /** Of all JKS and PKCS12 files. */
    public static final String PASSWORD = "store-secret";

    private final Path folder;
    private final X509Bundle root;

    /** How a store is given. */
    public enum Format {
        JKS,
        PKCS12,
        PEM,
        /** PEM in the settings themselves, with each entry on one line. */
        INLINE
    }

    /** @param folder gets the files; several authorities may share it */
    public TestAuthority(Path folder) {
        this(folder, "CN=Test authority");
    }

    public TestAuthority(Path folder, String subject) {
        this.folder = folder;
        root = unchecked(() -> builder(subject)
                .setIsCertificateAuthority(true)
                .setKeyUsage(true, CertificateBuilder.KeyUsage.keyCertSign)
                .buildSelfSigned());
    }

    /** A certificate for localhost and 127.0.0.1, which also serves a node as a client of other nodes. */
    public Issued node(String subject) {
        return node(subject, "localhost", "127.0.0.1");
    }

    /** A certificate for these host names and IP addresses. */
    public Issued node(String subject, String... hosts) {
        return issue(subject, builder -> {
            for (var host : hosts) {
                if (host.matches("[0-9.]+|.*:.*")) {
                    builder.addSanIpAddress(host);
                } else {
                    builder.addSanDnsName(host);
                }
            }
            return builder;
        });
    }

    public Issued client(String subject) {
        return issue(subject, builder -> builder);
    }

    /** A certificate for localhost and 127.0.0.1 that expired yesterday. */
    public Issued expired(String subject) {
        return validUntil(subject, Instant.now().minus(Duration.ofDays(1)));
    }

    /** A certificate for localhost and 127.0.0.1. */
    public Issued validUntil(String subject, Instant end) {
        return issue(subject, builder -> builder.addSanDnsName("localhost")
                .addSanIpAddress("127.0.0.1")
                .notAfter(end));
    }

    /** A certificate from a changed builder, which begins with an EC key and a life of a year. */
    public Issued issue(String subject, UnaryOperator<CertificateBuilder> change) {
        return new Issued(unchecked(() -> change.apply(builder(subject)).buildIssuedBy(root)));
    }

    private static CertificateBuilder builder(String subject) {
        var now = Instant.now();
        return new CertificateBuilder()
                .subject(subject)
                .ecp256()
                .notBefore(now.minus(Duration.ofDays(10)))
                .notAfter(now.plus(Duration.ofDays(365)));
    }

    public X509Certificate certificate() {
        return root.getCertificate();
    }

    public String certificatePem() {
        return root.getCertificatePEM();
    }

    /** The keys {@code ssl.truststore.*} for trusting this authority, and the others. Writes a new file. */
    public Map<String, String> trust(Format format, TestAuthority... others) {
        var pem = new StringBuilder(certificatePem());
        List.of(others).forEach(other -> pem.append(other.certificatePem()));
        if (format == Format.INLINE) {
            return Map.of("ssl.truststore.type", "PEM", "ssl.truststore.certificates", oneLine(pem.toString()));
        }
        return stored("ssl.truststore.", format, pem.toString(), store -> {
            store.setCertificateEntry("authority", certificate());
            for (var other : others) {
                store.setCertificateEntry("authority-" + store.size(), other.certificate());
            }
        });
    }

    /** The keys {@code ssl.keystore.*} for several keys with their aliases, in JKS or PKCS12. Writes a new file. */
    public Map<String, String> keys(Format format, List<Map.Entry<String, Issued>> keys) {
        return stored("ssl.keystore.", format, "", store -> {
            for (var key : keys) {
                var bundle = key.getValue().bundle();
                store.setKeyEntry(
                        key.getKey(),
                        bundle.getKeyPair().getPrivate(),
                        PASSWORD.toCharArray(),
                        bundle.getCertificatePath());
            }
        });
    }

    /** The same keys for one listener only. */
    public static Map<String, String> prefixed(String prefix, Map<String, String> settings) {
        var all = new HashMap<String, String>();
        settings.forEach((key, value) -> all.put(prefix + key, value));
        return all;
    }

    /** A private key and its certificate. */
    public final class Issued {
        private final X509Bundle bundle;

        private Issued(X509Bundle bundle) {
            this.bundle = bundle;
        }

        public X509Bundle bundle() {
            return bundle;
        }

        public X509Certificate certificate() {
            return bundle.getCertificate();
        }

        public String keyPem() {
            return bundle.getPrivateKeyPEM();
        }

        /** The key in the encrypted form of PKCS#8 that Kafka reads on every JDK. */
        public String encryptedKeyPem(String password) {
            var algorithm = "PBEWithSHA1AndDESede";
            byte[] encrypted = unchecked(() -> {
                var cipher = Cipher.getInstance(algorithm);
                cipher.init(
                        Cipher.ENCRYPT_MODE,
                        SecretKeyFactory.getInstance(algorithm).generateSecret(new PBEKeySpec(password.toCharArray())));
                byte[] bytes = cipher.doFinal(bundle.getKeyPair().getPrivate().getEncoded());
                return new EncryptedPrivateKeyInfo(cipher.getParameters(), bytes).getEncoded();
            });
            return "-----BEGIN ENCRYPTED PRIVATE KEY-----\n"
                    + Base64.getEncoder().encodeToString(encrypted) + "\n-----END ENCRYPTED PRIVATE KEY-----\n";
        }

        public String chainPem() {
            return bundle.getCertificatePathPEM();
        }

        /** The keys {@code ssl.keystore.*}. Writes a new file. */
        public Map<String, String> keys(Format format) {
            if (format == Format.INLINE) {
                return Map.of(
                        "ssl.keystore.type", "PEM",
                        "ssl.keystore.key", oneLine(keyPem()),
                        "ssl.keystore.certificate.chain", oneLine(chainPem()));
            }
            return stored(
                    "ssl.keystore.",
                    format,
                    keyPem() + chainPem(),
                    store -> store.setKeyEntry(
                            "key",
                            bundle.getKeyPair().getPrivate(),
                            PASSWORD.toCharArray(),
                            bundle.getCertificatePath()));
        }

        /** The keystore, and a truststore with the authority. The caller may change the map. */
        public Map<String, String> settings(Format format) {
            var all = new HashMap<>(keys(format));
            all.putAll(trust(format));
            return all;
        }
    }

    private interface Content {
        void addTo(KeyStore store) throws GeneralSecurityException;
    }

    private Map<String, String> stored(String prefix, Format format, String pem, Content content) {
        var file = unchecked(() -> Files.write(
                Files.createTempFile(Files.createDirectories(folder), prefix, "." + format),
                format == Format.PEM ? pem.getBytes(StandardCharsets.US_ASCII) : encode(format, content)));
        var settings = new HashMap<>(Map.of("type", format.name(), "location", file.toString()));
        if (format != Format.PEM) {
            settings.put("password", PASSWORD);
        }
        return prefixed(prefix, settings);
    }

    private static byte[] encode(Format format, Content content) throws GeneralSecurityException, IOException {
        var store = KeyStore.getInstance(format.name());
        store.load(null, null);
        content.addTo(store);
        var bytes = new ByteArrayOutputStream();
        store.store(bytes, PASSWORD.toCharArray());
        return bytes.toByteArray();
    }

    private static String oneLine(String pem) {
        // Kafka reads only one entry from each line.
        return pem.strip().replaceAll("\\s+", " ").replace("- -----BEGIN", "-\n-----BEGIN");
    }

    private static <T> T unchecked(Callable<T> task) {
        try {
            return task.call();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
