package io.barnabas.broker.client.security;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyStore;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.UnrecoverableKeyException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/**
 * Reads the keystore and the truststore that the keys {@code ssl.*} describe: JKS, PKCS12, or PEM in a file or in the
 * settings. Every mistake is a {@link SettingsException}.
 */
public final class KeyStores {
    private static final String KEY_PASSWORD = "ssl.key.password";
    private static final Map<String, String> SIGNATURES =
            Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA", "DSA", "SHA256withDSA", "EdDSA", "EdDSA");

    /** A private key, its name in the keystore, and its certificate followed by those of the issuers. */
    public record Identity(String alias, PrivateKey key, List<X509Certificate> chain) {
        public X509Certificate certificate() {
            return chain.get(0);
        }

        @Override
        public String toString() {
            return certificate().getSubjectX500Principal().getName();
        }
    }

    private KeyStores() {}

    /** For {@code SSLContext.init}. Without a keystore they show no certificate. */
    public static KeyManager[] keyManagers(SecuritySettings settings) {
        return keyManagerFactory(identities(settings), settings).getKeyManagers();
    }

    /** For {@code SSLContext.init}. Without a truststore they trust the public authorities that the JDK knows. */
    public static TrustManager[] trustManagers(SecuritySettings settings) {
        return trustManagerFactory(trusted(settings), settings).getTrustManagers();
    }

    /** The content of the keystore; empty if the settings have none. */
    public static List<Identity> identities(SecuritySettings settings) {
        var store = StoreSettings.ofKeys(settings);
        if (store.text("key").isPresent() != store.text("certificate.chain").isPresent()) {
            throw new SettingsException(
                    "Set both " + store.nameOf("key") + " and " + store.nameOf("certificate.chain") + ", or neither.");
        }
        var key = store.inline("key");
        if (key.isPresent()) {
            var chain = store.inline("certificate.chain").orElseThrow();
            return List.of(matching(identity(key.get(), chain, settings), store.nameOf("key")));
        }
        if (!store.hasFile()) {
            return List.of();
        }
        if (store.isPem()) {
            var pem = store.pemFile();
            return List.of(matching(identity(pem, pem, settings), store.file()));
        }
        return identitiesIn(store);
    }

    private static Identity identity(PemContent key, PemContent certificates, SecuritySettings settings) {
        var chain = certificates.certificates();
        var algorithm = chain.get(0).getPublicKey().getAlgorithm();
        return new Identity(
                "pem",
                key.privateKey(algorithm, settings.password(KEY_PASSWORD), settings.nameOf(KEY_PASSWORD)),
                chain);
    }

    private static List<Identity> identitiesIn(StoreSettings store) {
        var storePassword = store.password()
                .orElseThrow(() -> new SettingsException(store.file() + " needs " + store.nameOf("password") + ", or "
                        + store.nameOf("type") + "=PEM if it is in that format."));
        var keyPassword = store.settings().password(KEY_PASSWORD).orElse(storePassword);
        var opened = store.open(Optional.of(storePassword));
        var identities = new ArrayList<Identity>();
        try {
            for (var alias : Collections.list(opened.aliases())) {
                var chain = opened.getCertificateChain(alias);
                if (chain != null
                        && chain.length > 0
                        && keyOf(opened, alias, keyPassword, storePassword) instanceof PrivateKey key) {
                    var certificates =
                            Stream.of(chain).map(X509Certificate.class::cast).toList();
                    identities.add(matching(new Identity(alias, key, certificates), store.file()));
                }
            }
        } catch (UnrecoverableKeyException e) {
            throw new SettingsException(
                    store.file() + " has a private key with another password. Set that as "
                            + store.settings().nameOf(KEY_PASSWORD) + ".",
                    e);
        } catch (GeneralSecurityException e) {
            throw new SettingsException(store.file() + " has a private key that Java cannot read.", e);
        }
        return identities;
    }

    /** Templates leave the key's password empty to mean that of the store. */
    private static Key keyOf(KeyStore store, String alias, String keyPassword, String storePassword)
            throws GeneralSecurityException {
        try {
            return store.getKey(alias, keyPassword.toCharArray());
        } catch (UnrecoverableKeyException e) {
            if (!keyPassword.isEmpty()) {
                throw e;
            }
            return store.getKey(alias, storePassword.toCharArray());
        }
    }

    /** TLS itself would notice a key of another certificate only in each handshake, and only at the other end. */
    private static Identity matching(Identity identity, String source) {
        var algorithm = SIGNATURES.get(identity.key().getAlgorithm());
        if (algorithm == null) {
            return identity;
        }
        var mismatch = source + " has a private key that does not belong to the first certificate, " + identity + ".";
        try {
            var signature = Signature.getInstance(algorithm);
            signature.initSign(identity.key());
            signature.update((byte) 0);
            byte[] signed = signature.sign();
            signature.initVerify(identity.certificate().getPublicKey());
            signature.update((byte) 0);
            if (!signature.verify(signed)) {
                throw new SignatureException("The signature does not verify");
            }
            return identity;
        } catch (GeneralSecurityException e) {
            throw new SettingsException(mismatch, e);
        }
    }

    /** The content of the truststore; empty if the settings have none. */
    public static Optional<List<X509Certificate>> trusted(SecuritySettings settings) {
        var store = StoreSettings.ofTrust(settings);
        var inline = store.inline("certificates");
        if (inline.isPresent() || !store.hasFile()) {
            return inline.map(PemContent::certificates);
        }
        if (store.isPem()) {
            return Optional.of(store.pemFile().certificates());
        }
        var opened = store.open();
        var certificates = new ArrayList<X509Certificate>();
        try {
            for (var alias : Collections.list(opened.aliases())) {
                if (opened.getCertificate(alias) instanceof X509Certificate certificate) {
                    certificates.add(certificate);
                }
            }
        } catch (GeneralSecurityException e) {
            throw new SettingsException(store.file() + " has a certificate that Java cannot read.", e);
        }
        return Optional.of(certificates);
    }

    public static KeyManagerFactory keyManagerFactory(List<Identity> identities, SecuritySettings settings) {
        var key = "ssl.keymanager.algorithm";
        try {
            var factory = KeyManagerFactory.getInstance(settings.text(key).orElse("SunX509"));
            factory.init(OrderedKeyStore.of(identities), new char[0]);
            return factory;
        } catch (NoSuchAlgorithmException e) {
            throw new SettingsException(settings.nameOf(key) + " must be SunX509 or PKIX.", e);
        } catch (GeneralSecurityException | IOException e) {
            throw new SettingsException("The keystore cannot be used: " + e.getMessage(), e);
        }
    }

    public static TrustManagerFactory trustManagerFactory(
            Optional<List<X509Certificate>> trusted, SecuritySettings settings) {
        if (trusted.filter(List::isEmpty).isPresent()) {
            var store = StoreSettings.ofTrust(settings);
            throw new SettingsException(store.file() + " has no certificate that Java trusts. A PKCS12 file shows its "
                    + "certificates only with " + store.nameOf("password") + ", and only if keytool added them.");
        }
        var key = "ssl.trustmanager.algorithm";
        try {
            var store = KeyStore.getInstance("JKS");
            store.load(null, null);
            for (var certificate : trusted.orElse(List.of())) {
                store.setCertificateEntry(String.valueOf(store.size()), certificate);
            }
            var factory = TrustManagerFactory.getInstance(settings.text(key).orElse("PKIX"));
            factory.init(trusted.isPresent() ? store : null);
            return factory;
        } catch (NoSuchAlgorithmException e) {
            throw new SettingsException(settings.nameOf(key) + " must be PKIX or SunX509.", e);
        } catch (GeneralSecurityException | IOException e) {
            throw new SettingsException("The truststore cannot be used: " + e.getMessage(), e);
        }
    }

    /** The context of an HTTPS client, from the keys {@code ssl.*}. */
    public static SSLContext httpsContext(SecuritySettings settings) throws GeneralSecurityException {
        var context = SSLContext.getInstance("TLS");
        context.init(keyManagers(settings), trustManagers(settings), null);
        return context;
    }
}
