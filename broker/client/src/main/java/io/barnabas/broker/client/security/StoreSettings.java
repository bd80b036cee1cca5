package io.barnabas.broker.client.security;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.UnrecoverableKeyException;
import java.util.Optional;

/**
 * The type, location and password of a keystore or a truststore.
 *
 * @param prefix {@code ssl.keystore.} or {@code ssl.truststore.}
 */
record StoreSettings(SecuritySettings settings, String prefix) {
    /** The bundle of all public authorities has about 200 KiB. */
    private static final int MAX_BYTES = 16 << 20;

    static StoreSettings ofKeys(SecuritySettings settings) {
        return new StoreSettings(settings, "ssl.keystore.");
    }

    static StoreSettings ofTrust(SecuritySettings settings) {
        return new StoreSettings(settings, "ssl.truststore.");
    }

    Optional<String> text(String suffix) {
        return settings.text(prefix + suffix);
    }

    Optional<String> password() {
        return settings.password(prefix + "password");
    }

    String nameOf(String suffix) {
        return settings.nameOf(prefix + suffix);
    }

    boolean isPem() {
        return type().equalsIgnoreCase("PEM");
    }

    private String type() {
        return text("type").orElse("JKS");
    }

    /** Whether the store is a file. */
    boolean hasFile() {
        boolean located = text("location").isPresent();
        if (!located && text("password").isPresent()) {
            throw new SettingsException(nameOf("password") + " is set, but " + nameOf("location") + " is not.");
        }
        return located;
    }

    /** The PEM text that the settings have under a key, in place of a file. */
    Optional<PemContent> inline(String suffix) {
        return text(suffix).map(text -> {
            if (!isPem()) {
                throw new SettingsException(nameOf(suffix) + " needs " + nameOf("type") + "=PEM.");
            }
            if (text("location").isPresent()) {
                throw new SettingsException(
                        nameOf(suffix) + " and " + nameOf("location") + " are both set. Remove one.");
            }
            return pem(text, nameOf(suffix));
        });
    }

    PemContent pemFile() {
        return pem(new String(read(), StandardCharsets.ISO_8859_1), file());
    }

    private PemContent pem(String text, String source) {
        if (text("password").isPresent()) {
            throw new SettingsException("Remove " + nameOf("password")
                    + ": a PEM store has no password. That of an encrypted private key is ssl.key.password.");
        }
        return new PemContent(text, source);
    }

    /**
     * Opens a file that is not in the PEM format. Templates leave a password empty to mean none, so a file that has
     * another one is then opened without, which shows only what is not encrypted.
     */
    KeyStore open() {
        try {
            return open(password());
        } catch (SettingsException e) {
            if (!password().equals(Optional.of(""))) {
                throw e;
            }
            return open(Optional.empty());
        }
    }

    /** Opens a file that is not in the PEM format. */
    KeyStore open(Optional<String> password) {
        KeyStore store;
        try {
            store = KeyStore.getInstance(type());
        } catch (KeyStoreException e) {
            throw new SettingsException(nameOf("type") + " must be JKS, PKCS12 or PEM.", e);
        }
        byte[] bytes = read();
        try {
            store.load(
                    new ByteArrayInputStream(bytes),
                    password.map(String::toCharArray).orElse(null));
            return store;
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            if (e.getCause() instanceof UnrecoverableKeyException) {
                throw new SettingsException(
                        text("password").isPresent()
                                ? file() + " does not open with " + nameOf("password") + "."
                                : file() + " needs " + nameOf("password") + ", which is empty.",
                        e);
            }
            if (new String(bytes, StandardCharsets.ISO_8859_1).contains("-----BEGIN ")) {
                throw new SettingsException(file() + " is in the PEM format. Set " + nameOf("type") + "=PEM.", e);
            }
            throw new SettingsException(file() + " is damaged, or is not of the type " + type() + ".", e);
        }
    }

    /** Names the file at the start of a sentence. */
    String file() {
        return "The file " + text("location").orElseThrow() + " (" + nameOf("location") + ")";
    }

    private byte[] read() {
        try {
            var path = Path.of(text("location").orElseThrow());
            // Opening a pipe would wait for ever.
            if (!Files.readAttributes(path, BasicFileAttributes.class).isRegularFile()) {
                throw new SettingsException(file() + " is not a regular file.");
            }
            try (var in = Files.newInputStream(path)) {
                byte[] bytes = in.readNBytes(MAX_BYTES + 1);
                if (bytes.length == 0 || bytes.length > MAX_BYTES) {
                    throw new SettingsException(file() + (bytes.length == 0 ? " is empty." : " has more than 16 MiB."));
                }
                return bytes;
            }
        } catch (NoSuchFileException | InvalidPathException e) {
            throw new SettingsException(file() + " does not exist.", e);
        } catch (AccessDeniedException e) {
            throw new SettingsException(
                    file() + " may not be read by the user " + System.getProperty("user.name") + ".", e);
        } catch (IOException e) {
            throw new SettingsException(file() + " cannot be read: " + e.getMessage(), e);
        }
    }
}
