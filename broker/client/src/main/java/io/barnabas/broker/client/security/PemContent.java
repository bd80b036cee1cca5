package io.barnabas.broker.client.security;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * The certificates and the private key in a text in the PEM format. Blanks may stand for line breaks, as they do in a
 * properties file, and other text may stand between the entries.
 */
final class PemContent {
    private static final Pattern BOUNDARY = Pattern.compile("-(BEGIN|END)\\s+([A-Z0-9][A-Z0-9\\s]{0,40})-{1,5}");
    private static final Pattern BLANKS = Pattern.compile("\\s+");
    private static final String PLAIN_KEY = "PRIVATE KEY";
    private static final String ENCRYPTED_KEY = "ENCRYPTED PRIVATE KEY";
    private static final List<String> PBES2 = List.of("PBES2", "1.2.840.113549.1.5.13");
    private static final String CONVERT = "Convert it with: openssl pkcs8 -topk8 -v2 aes-256-cbc -in OLD -out NEW";

    private final String source;
    private final List<Entry> entries = new ArrayList<>();

    private record Entry(String label, String body) {}

    /** @param source names the text at the start of a sentence */
    PemContent(String text, String source) {
        this.source = source;
        var boundary = BOUNDARY.matcher(text);
        while (boundary.find()) {
            var label = BLANKS.matcher(boundary.group(2).trim()).replaceAll(" ");
            int start = boundary.end();
            if (!boundary.group(1).equals("BEGIN")
                    || !boundary.find()
                    || !boundary.group(1).equals("END")) {
                throw new SettingsException(source + " is incomplete: a " + label + " lacks its BEGIN or END line.");
            }
            entries.add(new Entry(label, text.substring(start, Math.max(start, boundary.start()))));
        }
    }

    /** At least one, in the order of the text. */
    List<X509Certificate> certificates() {
        var certificates = new ArrayList<X509Certificate>();
        for (var entry : entries) {
            if (entry.label().endsWith("CERTIFICATE")) {
                try {
                    certificates.add((X509Certificate) CertificateFactory.getInstance("X.509")
                            .generateCertificate(new ByteArrayInputStream(decode(entry))));
                } catch (CertificateException e) {
                    throw new SettingsException(source + " has a damaged certificate.", e);
                }
            }
        }
        if (certificates.isEmpty()) {
            throw new SettingsException(source + " has no certificate in the PEM format (BEGIN CERTIFICATE).");
        }
        return certificates;
    }

    /**
     * The only private key.
     *
     * @param algorithm that of the certificate's public key
     * @param passwordKey the config key that has the password
     */
    PrivateKey privateKey(String algorithm, Optional<String> password, String passwordKey) {
        var keys = entries.stream()
                .filter(entry -> entry.label().endsWith(PLAIN_KEY))
                .toList();
        if (keys.size() != 1) {
            throw new SettingsException(
                    source + " must have one private key (BEGIN PRIVATE KEY), but has " + keys.size() + ".");
        }
        var key = keys.get(0);
        var encoded =
                switch (key.label()) {
                    case PLAIN_KEY -> new PKCS8EncodedKeySpec(decode(key));
                    case ENCRYPTED_KEY -> decrypt(decode(key), password, passwordKey);
                    default ->
                        throw new SettingsException(source + " has a key that is not in the PKCS#8 format (BEGIN "
                                + key.label() + "). " + CONVERT + " (or with -nocrypt in place of -v2 aes-256-cbc).");
                };
        try {
            return KeyFactory.getInstance(algorithm).generatePrivate(encoded);
        } catch (GeneralSecurityException e) {
            throw new SettingsException(
                    source + " has a private key that is damaged, or is no " + algorithm
                            + " key like the certificate's.",
                    e);
        }
    }

    private PKCS8EncodedKeySpec decrypt(byte[] encrypted, Optional<String> password, String passwordKey) {
        var needsPassword = source + " has an encrypted private key. Set " + passwordKey + ".";
        if (password.isEmpty()) {
            throw new SettingsException(needsPassword);
        }
        try {
            var info = new EncryptedPrivateKeyInfo(encrypted);
            // For PBES2, which openssl writes, JDK 17 names the real algorithm only in the text of the parameters.
            var algorithm =
                    PBES2.contains(info.getAlgName()) ? String.valueOf(info.getAlgParameters()) : info.getAlgName();
            var secret = SecretKeyFactory.getInstance(algorithm)
                    .generateSecret(new PBEKeySpec(password.get().toCharArray()));
            var cipher = Cipher.getInstance(algorithm);
            cipher.init(Cipher.DECRYPT_MODE, secret, info.getAlgParameters());
            return info.getKeySpec(cipher);
        } catch (IOException | NoSuchAlgorithmException e) {
            throw new SettingsException(
                    source + " has a private key that is damaged, or encrypted in a way that Java cannot read. "
                            + CONVERT,
                    e);
        } catch (GeneralSecurityException e) {
            throw new SettingsException(
                    password.get().isEmpty()
                            ? needsPassword
                            : source + " has a private key that " + passwordKey + " does not decrypt.",
                    e);
        }
    }

    private byte[] decode(Entry entry) {
        var body = entry.body();
        int end = body.length();
        while (end > 0 && body.charAt(end - 1) == '-') {
            end--;
        }
        try {
            return Base64.getDecoder()
                    .decode(BLANKS.matcher(body.substring(0, end)).replaceAll(""));
        } catch (IllegalArgumentException e) {
            // Without the cause, whose message quotes a character of what may be a key.
            throw new SettingsException(source + " has a " + entry.label() + " with characters that are not Base64.");
        }
    }
}
