package io.barnabas.broker.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Says which configs have an effect in Barnabas, from the {@link KeyEffect} of their keys. */
public final class EffectiveKeys {
    private EffectiveKeys() {}

    /** Whether this broker key has any effect, in the file or at run time. */
    public static boolean isEffective(String name) {
        return ConfigTable.BROKER.effectOf(name) != KeyEffect.NONE
                || ConfigTable.BROKER_DYNAMIC_ONLY.effectOf(name) != KeyEffect.NONE;
    }

    /** Whether a dynamic config of this name, which may have the prefix of a listener, has any effect. */
    public static boolean isEffectiveAtRunTime(String name) {
        var key = ConfigSynonyms.withoutPrefix(name);
        return isEffective(key)
                && !isIgnoredAtRunTime(key)
                && (key.equals(name) || ConfigTable.BROKER.effectOf(key) == KeyEffect.PER_LISTENER);
    }

    /** Whether only the file counts for this key, although a dynamic config is accepted, as in Kafka. */
    public static boolean isIgnoredAtRunTime(String name) {
        var key = ConfigSynonyms.withoutPrefix(name);
        return isEffectiveInFile(name) && ConfigTable.BROKER.effectOf(key) == KeyEffect.FILE_ONLY;
    }

    /** Whether this name, which may have the prefix of a listener, has any effect in the file. */
    static boolean isEffectiveInFile(String name) {
        var key = ConfigSynonyms.withoutPrefix(name);
        // All listeners share their threads.
        return ConfigTable.BROKER.effectOf(key).isUsed() && (key.equals(name) || !key.equals("num.network.threads"));
    }

    /** The configs of a topic that have no effect although they differ from the default, in alphabetical order. */
    public static List<String> idle(Map<String, String> topicConfigs) {
        var idle = new ArrayList<String>();
        for (var entry : new TreeMap<>(topicConfigs).entrySet()) {
            var name = entry.getKey();
            if (!ConfigTable.TOPIC.effectOf(name).isUsed()
                    && ConfigTable.TOPIC
                            .find(name)
                            .filter(key -> key.differsFromDefault(entry.getValue()))
                            .isPresent()) {
                idle.add(name);
            }
        }
        return idle;
    }

    /** The stored configs of a topic that Kafka 4 does not know any more, in alphabetical order. */
    public static List<String> removedFromTopics(Map<String, String> topicConfigs) {
        return topicConfigs.keySet().stream()
                .filter(name -> !ConfigTable.TOPIC.contains(name))
                .sorted()
                .toList();
    }

    /** The dynamic configs of a broker that Kafka 4 does not know, in alphabetical order. */
    public static List<String> unknownToBrokers(Map<String, String> brokerConfigs) {
        return brokerConfigs.keySet().stream()
                .filter(name -> {
                    var base = ConfigSynonyms.listenerBase(name);
                    return !ConfigTable.BROKER.contains(base == null ? name : base)
                            && !ConfigTable.BROKER_DYNAMIC_ONLY.contains(name);
                })
                .sorted()
                .toList();
    }

    /** Whether this broker reads a key only at start, although Kafka can change it at run time. */
    public static boolean needsRestart(String name) {
        return ConfigTable.BROKER.effectOf(name) == KeyEffect.AT_START;
    }
}
