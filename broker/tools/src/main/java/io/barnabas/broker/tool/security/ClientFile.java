package io.barnabas.broker.tool.security;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Consumer;

import io.barnabas.broker.client.security.ClientSecurity;
import io.barnabas.broker.client.security.SecuritySettings;
import io.barnabas.broker.client.security.SettingsException;
import io.barnabas.broker.config.ConfigProviders;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;

/** The properties with which Kafka's Java clients connect and log in. Immutable. */
public final class ClientFile {
    /** Names the file for the commands of bin/barnabas that have no --command-config. */
    public static final String VARIABLE = "BARNABAS_COMMAND_CONFIG";

    public static final ClientFile NONE = new ClientFile(Map.of());

    static final String PROTOCOL = "security.protocol";
    static final String SERVERS = "bootstrap.servers";

    private static final String PLAINTEXT = "PLAINTEXT";
    private static final int MAX_FILE_BYTES = 1 << 20;
    private static final String UTF_8_MARK = "\u00EF\u00BB\u00BF";

    private final Map<String, String> values;

    private ClientFile(Map<String, String> values) {
        this.values = Map.copyOf(values);
    }

    public static ClientFile read(String name) throws IOException {
        return of(properties(name));
    }

    /** Takes values whose variables have been replaced already. */
    public static ClientFile resolved(Map<String, String> values) {
        return new ClientFile(values);
    }

    /** Replaces the variables of config providers, or throws an ApiException that says why it cannot. */
    public static ClientFile of(Map<String, String> written) {
        if (!written.containsKey("config.providers")) {
            return new ClientFile(written);
        }
        var resolved = ConfigProviders.resolve(written, System.getenv());
        if (!resolved.failures().isEmpty()) {
            throw invalid(String.join(" ", resolved.failures()));
        }
        return new ClientFile(resolved.values());
    }

    /** The settings in a properties file, as they are written. */
    public static Map<String, String> properties(String name) throws IOException {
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
            var text = new String(bytes, ISO_8859_1);
            if (text.startsWith("\u00FF\u00FE") || text.startsWith("\u00FE\u00FF")) {
                return new String(bytes, UTF_16);
            }
            return text.startsWith(UTF_8_MARK) ? text.substring(UTF_8_MARK.length()) : text;
        }
    }

    /** Escapes a value for a properties file, which Kafka reads as ISO 8859-1. */
    public static String escaped(String text) {
        var escaped = new StringBuilder();
        text.chars().forEach(c -> {
            if (c < ' ' || c > '~') {
                escaped.append(String.format(Locale.ROOT, "\\u%04x", c));
            } else {
                escaped.append(c == '\\' ? "\\\\" : Character.toString(c));
            }
        });
        return escaped.toString();
    }

    public Map<String, String> values() {
        return values;
    }

    /** The value of a key without blanks around it, unless it is empty. */
    public Optional<String> get(String key) {
        return Optional.ofNullable(values.get(key)).map(String::trim).filter(value -> !value.isEmpty());
    }

    public Optional<String> servers() {
        return get(SERVERS);
    }

    public String protocol() {
        return get(PROTOCOL).orElse(PLAINTEXT).toUpperCase(Locale.ROOT);
    }

    /**
     * Loads the certificates and the login.
     *
     * @param warnings gets a sentence if settings that look secure have no effect
     * @throws ApiException with a sentence that names the key, if the settings cannot be used
     */
    public ClientSecurity security(Consumer<String> warnings) {
        if (protocol().equals(PLAINTEXT)) {
            if (get(PROTOCOL).isEmpty() && values.keySet().stream().anyMatch(key -> key.matches("(ssl|sasl)\\..*"))) {
                warnings.accept("WARN The client settings for TLS and SASL have no effect without " + PROTOCOL + ".");
            }
            return ClientSecurity.NONE;
        }
        refuseLibrdkafka("sasl.username", "sasl.jaas.config");
        refuseLibrdkafka("ssl.ca.location", "ssl.truststore.location", "ssl.truststore.certificates");
        try {
            return ClientSecurity.of(SecuritySettings.of(values));
        } catch (SettingsException e) {
            throw invalid(e.getMessage());
        }
    }

    /** One file may have the keys of both libraries. With only the others, the errors would be hard to understand. */
    private void refuseLibrdkafka(String key, String... ofJava) {
        if (values.containsKey(key) && List.of(ofJava).stream().noneMatch(values::containsKey)) {
            throw invalid(key + " is a setting of librdkafka. This program reads the settings of Kafka's Java clients,"
                    + " which have " + ofJava[0] + " instead.");
        }
    }

    private static ApiException invalid(String message) {
        return new ApiException(ErrorCode.INVALID_CONFIG, message);
    }
}
