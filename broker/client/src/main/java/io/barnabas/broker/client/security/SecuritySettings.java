package io.barnabas.broker.client.security;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The keys {@code ssl.*} and {@code sasl.*} of a client file, or of one listener in server.properties. Callers name a
 * key without a prefix. Immutable.
 */
public final class SecuritySettings {
    private final Map<String, String> values;

    /** The most specific one comes first. */
    private final List<String> prefixes;

    private SecuritySettings(Map<String, String> values, List<String> prefixes) {
        this.values = values;
        this.prefixes = prefixes;
    }

    public static SecuritySettings of(Map<String, String> values) {
        return new SecuritySettings(Map.copyOf(values), List.of(""));
    }

    /** These settings as one listener sees them: {@code listener.name.NAME.KEY} wins over {@code KEY}. */
    public SecuritySettings ofListener(String name) {
        return within("listener.name." + name);
    }

    /** A listener's settings as one mechanism sees them: {@code listener.name.NAME.MECHANISM.KEY} wins. */
    public SecuritySettings ofMechanism(String mechanism) {
        return within(prefixes.get(0) + mechanism);
    }

    private SecuritySettings within(String scope) {
        var prefix = scope.toLowerCase(Locale.ROOT) + ".";
        return new SecuritySettings(
                values, Stream.concat(Stream.of(prefix), prefixes.stream()).toList());
    }

    /** The whole name under which the user has set a key; the key itself if it is not set. */
    public String nameOf(String key) {
        return prefixes.stream()
                .map(prefix -> prefix + key)
                .filter(values::containsKey)
                .findFirst()
                .orElse(key);
    }

    /** The name of a key with the most specific prefix, whether it is set or not. */
    public String specificNameOf(String key) {
        return prefixes.get(0) + key;
    }

    /** Whether the key is set, even if its value is empty. */
    public boolean has(String key) {
        return values.containsKey(nameOf(key));
    }

    /** The value without blanks around it, as Kafka reads it. Empty if the key is not set or has no value. */
    public Optional<String> text(String key) {
        return valueOf(nameOf(key));
    }

    /** Like {@link #text}, but a key without a value is the empty password, as in Kafka. */
    public Optional<String> password(String key) {
        return Optional.ofNullable(values.get(nameOf(key))).map(String::trim);
    }

    /** Like {@link #text}, for keys that count only with the most specific prefix. */
    public Optional<String> specificText(String key) {
        return valueOf(specificNameOf(key));
    }

    private Optional<String> valueOf(String name) {
        return Optional.ofNullable(values.get(name)).map(String::trim).filter(text -> !text.isEmpty());
    }

    /** The entries of a value with commas. */
    public List<String> list(String key, String... byDefault) {
        return text(key)
                .map(text -> Stream.of(text.split(",", -1))
                        .map(String::trim)
                        .filter(entry -> !entry.isEmpty())
                        .toList())
                .orElse(List.of(byDefault));
    }

    public long number(String key, long byDefault) {
        try {
            return text(key).map(Long::parseLong).orElse(byDefault);
        } catch (NumberFormatException e) {
            throw new SettingsException(nameOf(key) + " must be a whole number.", e);
        }
    }

    public boolean flag(String key, boolean byDefault) {
        var text = text(key).orElse(String.valueOf(byDefault));
        if (!text.equalsIgnoreCase("true") && !text.equalsIgnoreCase("false")) {
            throw new SettingsException(nameOf(key) + " must be true or false.");
        }
        return Boolean.parseBoolean(text);
    }
}
