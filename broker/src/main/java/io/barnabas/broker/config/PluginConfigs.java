package io.barnabas.broker.config;

import java.util.HashMap;
import java.util.Map;

import io.barnabas.broker.client.security.SecuritySettings;
import io.barnabas.broker.plugin.PluginException;
import io.barnabas.broker.plugin.PluginLoader;

/** The node's settings in the two forms in which Kafka passes them to plugins. */
public final class PluginConfigs {
    private PluginConfigs() {}

    /** The texts of the file, with their variables replaced. */
    public static Map<String, Object> originals(BrokerConfig config) {
        return new HashMap<>(config.layers().ofFile());
    }

    /**
     * Each of Kafka's keys with its parsed value or its default, and all other keys as texts. As in Kafka, values may be null.
     *
     * @param scope such as those of a listener, whose keys win
     */
    public static Map<String, Object> values(BrokerConfig config, SecuritySettings scope) {
        var values = originals(config);
        for (var definition : ConfigTable.BROKER.all()) {
            if (!definition.own()) {
                var text = scope.password(definition.name()).orElse(definition.defaultText());
                values.put(definition.name(), text == null ? null : value(config.plugins(), definition, text));
            }
        }
        return values;
    }

    private static Object value(PluginLoader plugins, ConfigDefinition definition, String text) {
        return switch (definition.type()) {
            case PASSWORD ->
                plugins.kafka("common.config.types.Password")
                        .constructor(String.class)
                        .call(text);
            case CLASS -> classOrNull(plugins, text);
            default -> definition.parse(text);
        };
    }

    /** A key may name a class that this node never uses. */
    private static Class<?> classOrNull(PluginLoader plugins, String name) {
        try {
            return plugins.load(name).type();
        } catch (PluginException missing) {
            return null;
        }
    }
}
