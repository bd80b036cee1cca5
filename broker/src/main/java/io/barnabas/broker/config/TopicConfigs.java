package io.barnabas.broker.config;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The configs of topics: their values on top of a broker's defaults, and which values may be set (CreateTopics,
 * AlterConfigs). Stateless, any thread.
 */
public final class TopicConfigs {

    private TopicConfigs() {}

    /**
     * The parsed value of one topic key.
     *
     * @param overrides the configs that the topic itself sets
     * @return Boolean, String, Integer, Long, Double or List of String; null where Kafka has no value
     */
    public static Object value(String name, BrokerConfig broker, Map<String, String> overrides) {
        var definition = ConfigTable.TOPIC.get(name);
        var own = overrides.get(name);
        return definition.parse(own == null ? inherited(name, broker) : own);
    }

    /**
     * All topic keys that Kafka lists, with their values as canonical text; null if there is no value. Never fails,
     * whatever the metadata contains: an invalid value of the topic counts as unset, and Kafka's default replaces an
     * invalid default of the broker.
     */
    public static Map<String, String> resolved(BrokerConfig broker, Map<String, String> overrides) {
        var values = new TreeMap<String, String>();
        for (var definition : ConfigTable.TOPIC.all()) {
            if (!definition.internal() || overrides.containsKey(definition.name())) {
                values.put(definition.name(), ConfigType.render(usable(definition, broker, overrides)));
            }
        }
        return values;
    }

    /**
     * Returns the reason why a topic config in the metadata cannot be used; empty if it can. Only controllers of
     * another version, or of Apache Kafka, write such values. Unknown keys have no effect, so the result is empty for
     * them, too.
     */
    public static Optional<String> flaw(String name, String text) {
        var definition = ConfigTable.TOPIC.find(name);
        try {
            definition.ifPresent(known -> known.parse(text));
            return Optional.empty();
        } catch (ConfigException e) {
            return Optional.of(e.getMessage());
        }
    }

    private static Object usable(ConfigDefinition definition, BrokerConfig broker, Map<String, String> overrides) {
        var own = overrides.get(definition.name());
        if (own != null && flaw(definition.name(), own).isEmpty()) {
            return definition.parse(own);
        }
        var inherited = inherited(definition.name(), broker);
        return definition.parse(flaw(definition.name(), inherited).isEmpty() ? inherited : definition.defaultText());
    }

    /**
     * Returns the reason to refuse these configs of a topic (INVALID_CONFIG), in one sentence; empty if they are valid.
     * The controller calls this before it writes them.
     *
     * @param existing the configs that the topic has now; empty for a new topic
     * @param overrides all configs that the topic would have; null values are refused
     */
    public static Optional<String> refusal(
            BrokerConfig broker, Map<String, String> existing, Map<String, String> overrides) {
        var withoutValue = new TreeMap<>(overrides);
        withoutValue.values().removeIf(value -> value != null);
        if (!withoutValue.isEmpty()) {
            return Optional.of(
                    "Null value not supported for topic configs: " + String.join(",", withoutValue.keySet()));
        }
        for (var name : new TreeMap<>(overrides).keySet()) {
            if (!ConfigTable.TOPIC.contains(name)) {
                return Optional.of("Unknown topic config name: " + name);
            }
        }
        try {
            for (var name : overrides.keySet()) {
                value(name, broker, overrides);
            }
            checkTogether(broker, existing, overrides);
            return Optional.empty();
        } catch (ConfigException e) {
            return Optional.of(e.getMessage());
        }
    }

    private static void checkTogether(
            BrokerConfig broker, Map<String, String> existing, Map<String, String> overrides) {
        var leastMs = (Long) value("min.compaction.lag.ms", broker, overrides);
        var mostMs = (Long) value("max.compaction.lag.ms", broker, overrides);
        if (leastMs > mostMs) {
            throw new ConfigException("conflict topic config setting min.compaction.lag.ms (" + leastMs
                    + ") > max.compaction.lag.ms (" + mostMs + ")");
        }
        TieringChecks.checkTopic(broker, existing, overrides);
    }

    /**
     * The default that a topic gets: the value of the first of its broker keys that is set, or else Kafka's default.
     * Like Kafka, this method searches all layers for one broker key before it tries the next key.
     */
    static String inherited(String name, BrokerConfig broker) {
        var definition = ConfigTable.TOPIC.get(name);
        var family = ConfigSynonyms.ofTopic(name);
        for (var brokerKey : family) {
            var text = broker.layers().text(brokerKey);
            if (text != null) {
                return ConfigSynonyms.toTopicUnit(brokerKey, text);
            }
        }
        if (family.isEmpty()) {
            return definition.defaultText();
        }
        for (var brokerKey : family) {
            var text = ConfigTable.BROKER.get(brokerKey).defaultText();
            if (text != null) {
                return ConfigSynonyms.toTopicUnit(brokerKey, text);
            }
        }
        return definition.defaultText();
    }
}
