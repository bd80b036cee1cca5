package io.barnabas.broker.config;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.barnabas.broker.client.security.KerberosSupport;
import io.barnabas.broker.client.security.SecuritySettings;

/** What the plugins of a listener are and get. Only the node's file counts, so that no request can choose a class. */
public final class ListenerPlugins {
    public static final String BUILDER = "principal.builder.class";

    private ListenerPlugins() {}

    public static SecuritySettings settings(BrokerConfig config, String listener) {
        return SecuritySettings.of(config.layers().ofFile()).ofListener(listener);
    }

    /** The class of the principal builder; empty for Kafka's default, whose rules are built in. */
    public static Optional<String> builder(BrokerConfig config, String listener) {
        return config.booleanValue(UnenforcedSecurity.ACCEPTED) ? Optional.empty() : named(settings(config, listener));
    }

    private static Optional<String> named(SecuritySettings settings) {
        return settings.text(BUILDER).filter(ConfigTable.BROKER.get(BUILDER)::differsFromDefault);
    }

    /** The keys that ask for another principal builder than the one that runs. */
    static Stream<String> ignoredBuilders(BrokerConfig config) {
        return config.listeners().stream()
                .map(Listener::name)
                .filter(listener -> !named(config.securityOf(listener)).equals(builder(config, listener)))
                .map(listener -> config.securityOf(listener).nameOf(BUILDER))
                .distinct();
    }

    /** The parsed values. As in Kafka, a key of one mechanism loses the prefix of the listener and keeps its own. */
    public static Map<String, Object> values(BrokerConfig config, String listener) {
        var settings = settings(config, listener);
        var values = PluginConfigs.values(config, settings);
        for (var mechanism : settings.list("sasl.enabled.mechanisms", KerberosSupport.MECHANISM)) {
            var own = settings.ofMechanism(mechanism);
            var parsed = PluginConfigs.values(config, own);
            for (var definition : ConfigTable.BROKER.all()) {
                var key = definition.name();
                if (own.specificText(key).isPresent()) {
                    values.put(mechanism.toLowerCase(Locale.ROOT) + "." + key, parsed.get(key));
                }
            }
        }
        return values;
    }
}
