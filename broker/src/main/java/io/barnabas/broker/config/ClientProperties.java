package io.barnabas.broker.config;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.barnabas.broker.client.security.ClientSecurity;
import io.barnabas.broker.client.security.SecuritySettings;
import io.barnabas.broker.client.security.SettingsException;
import io.barnabas.broker.text.TextReader;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

/** Reads the files with which Kafka's Java clients connect and log in. Commands and brokers read them alike. */
public final class ClientProperties {
    private static final int MAX_FILE_BYTES = 1 << 20;
    /** In UTF-8, its byte is also the last one of some letters. */
    private static final Pattern NO_BREAK_SPACE = Pattern.compile("(^|[\\p{ASCII}\\xC2])\\xA0");

    /** In UTF-8, and in UTF-16. */
    private static final Pattern CURLY_QUOTE = Pattern.compile("\\xE2\\x80[\\x9C\\x9D]|[\u201C\u201D]");

    private static final Pattern COMMENT = Pattern.compile("\\s#[^\"]*$");

    private ClientProperties() {}

    /**
     * The settings in a file, as they are written.
     *
     * @throws IOException with a sentence for the user
     */
    public static Map<String, String> read(String name) throws IOException {
        var properties = new Properties();
        try {
            properties.load(new StringReader(text(Path.of(name))));
        } catch (NoSuchFileException e) {
            throw new IOException("There is no file " + name + ".", e);
        } catch (AccessDeniedException e) {
            throw new IOException("You have no permission to read " + name + ".", e);
        } catch (IOException | IllegalArgumentException e) {
            throw new IOException("The file " + name + " cannot be read: " + e.getMessage(), e);
        }
        Map<String, String> values = new HashMap<>();
        properties.stringPropertyNames().forEach(key -> values.put(key, properties.getProperty(key)));
        return values;
    }

    /** Kafka reads ISO 8859-1, so the same bytes must name the same group here. Windows may add a byte order mark. */
    private static String text(Path file) throws IOException {
        try (var in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_FILE_BYTES + 1);
            if (bytes.length > MAX_FILE_BYTES) {
                throw new IOException("it has more than " + MAX_FILE_BYTES + " bytes.");
            }
            var text = TextReader.decode(bytes, ISO_8859_1);
            // Clients can write any lines into a log segment, and a dynamic config could name that as a client file.
            // Its variables would then read the broker's secrets. Every segment begins with a zero byte.
            if (text.indexOf('\0') >= 0) {
                throw new IOException("it has zero bytes, so it is no text, or is UTF-16 without a byte order mark.");
            }
            return text;
        }
    }

    /**
     * Replaces the variables of config providers.
     *
     * @throws SettingsException if one has no value
     */
    public static Map<String, String> resolve(Map<String, String> written) {
        if (!written.containsKey("config.providers")) {
            return written;
        }
        var resolved = ConfigProviders.resolve(written, System.getenv());
        if (!resolved.failures().isEmpty()) {
            throw new SettingsException(String.join(" ", resolved.failures()));
        }
        return resolved.values();
    }

    /**
     * Loads the certificates and the login of settings whose protocol is not PLAINTEXT.
     *
     * @throws SettingsException with a sentence that names the key, if they cannot be used
     */
    public static ClientSecurity security(Map<String, String> values) {
        refuseLibrdkafka(values, "sasl.username", "sasl.jaas.config");
        refuseLibrdkafka(values, "ssl.ca.location", "ssl.truststore.location", "ssl.truststore.certificates");
        try {
            return ClientSecurity.of(SecuritySettings.of(values));
        } catch (SettingsException e) {
            throw withLikelyCause(e, values);
        }
    }

    /** A value may look right, and still be refused for the way in which it was typed or pasted. */
    private static SettingsException withLikelyCause(SettingsException refusal, Map<String, String> values) {
        var message = refusal.getMessage();
        return new TreeMap<>(values)
                .entrySet().stream()
                        .filter(entry -> message.contains(entry.getKey())
                                || message.contains(entry.getValue().trim()))
                        .flatMap(entry ->
                                typo(entry.getKey(), entry.getValue()).map(typo -> message + " " + typo).stream())
                        .findFirst()
                        .map(longer -> new SettingsException(longer, refusal))
                        .orElse(refusal);
    }

    /** A sentence about what typing or pasting seems to have spoilt in a value. It quotes nothing of the value. */
    public static Optional<String> typo(String key, String value) {
        return flaw(key, value.trim()).map(flaw -> "The value of " + key + " " + flaw);
    }

    private static Optional<String> flaw(String key, String value) {
        if (value.matches("\".*\"|'.*'")) {
            return Optional.of("is in quotes, which a properties file takes as a part of it.");
        } else if (NO_BREAK_SPACE.matcher(value).find()) {
            return Optional.of("has a no-break space, as text from a web page may. Type its blanks again.");
        } else if (CURLY_QUOTE.matcher(value).find()) {
            return Optional.of("has curly quotes, as text from a word processor may. Type its quotes again.");
        } else if (COMMENT.matcher(value).find()) {
            return Optional.of("includes what follows its #. A comment needs a line of its own.");
        } else if (key.equals("sasl.jaas.config") && value.matches("[^;]+")) {
            return Optional.of("ends with its line. To go on in the next line, end the line with \\ and no blank.");
        }
        return Optional.empty();
    }

    /** One file may have the keys of both libraries. With only the others, the errors would be hard to understand. */
    private static void refuseLibrdkafka(Map<String, String> values, String key, String... ofJava) {
        if (values.containsKey(key) && Stream.of(ofJava).noneMatch(values::containsKey)) {
            throw new SettingsException(key + " is a setting of librdkafka. This program reads the settings of Kafka's"
                    + " Java clients, which have " + ofJava[0] + " instead.");
        }
    }
}
