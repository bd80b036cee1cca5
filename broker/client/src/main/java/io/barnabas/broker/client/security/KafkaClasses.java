package io.barnabas.broker.client.security;

import java.util.List;
import java.util.Optional;

/** Keys that name a class. Kafka's own classes stand for a behaviour; any other one would be silently ignored. */
public final class KafkaClasses {
    private static final String PACKAGE = "org.apache.kafka.common.security.";

    private KafkaClasses() {}

    /** Takes the known names as {@link #named} does. */
    public static boolean isOneOf(String name, String... known) {
        return name.startsWith(PACKAGE) && List.of(known).contains(name.substring(PACKAGE.length()));
    }

    /**
     * Returns which of the known classes a key names; empty if it is not set.
     *
     * @param known names below {@code org.apache.kafka.common.security}; the error recommends the first one
     */
    public static Optional<String> named(SecuritySettings settings, String key, String... known) {
        return settings.text(key).map(name -> List.of(known).stream()
                .filter(suffix -> name.equals(PACKAGE + suffix))
                .findFirst()
                .orElseThrow(() -> new SettingsException(settings.nameOf(key) + " names the class " + name
                        + ", which Barnabas cannot run. Use " + PACKAGE + known[0] + ".")));
    }
}
