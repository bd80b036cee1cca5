package io.barnabas.compat.cluster;

import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.broker.config.ConfigDefinition;
import io.barnabas.broker.config.ConfigTable;

/** Configuration keys that only Barnabas has, or that Kafka leaves to its authorizer. Tests remove them before they compare responses. */
public final class OwnKeys {
    public static final Set<String> NAMES = Stream.of(
                    ConfigTable.BROKER, ConfigTable.BROKER_DYNAMIC_ONLY, ConfigTable.TOPIC)
            .flatMap(table -> table.all().stream())
            .filter(ConfigDefinition::own)
            .map(ConfigDefinition::name)
            .collect(Collectors.toUnmodifiableSet());

    /** Follows Kafka's sentences when a cluster without tiered storage refuses a topic. */
    public static final String HINT_AT_STORE = " Set remote.store.url on every node, also on the controllers.";

    private static final Pattern LINE = Pattern.compile("(?m)^ *(" + String.join("|", NAMES) + ") ?=.*\\n?");

    private OwnKeys() {}

    /** Returns a text without the lines and hints about these keys. */
    public static String strip(String text) {
        return LINE.matcher(text).replaceAll("").replace(HINT_AT_STORE, "");
    }
}
