package io.barnabas.broker.config;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Says which broker configs may be changed while brokers run (KIP-226), and to which values. Stateless, any thread. */
public final class DynamicConfigs {
    private static final Set<String> PER_LISTENER_ONLY = Set.of(
            "ssl.key.password",
            "ssl.keystore.certificate.chain",
            "ssl.keystore.key",
            "ssl.keystore.location",
            "ssl.keystore.password",
            "ssl.keystore.type",
            "ssl.truststore.certificates",
            "ssl.truststore.location",
            "ssl.truststore.password",
            "ssl.truststore.type");

    private static final Set<String> LISTENER_KEYS_OF_THE_CLUSTER =
            Set.of("max.connection.creation.rate", "max.connections", "num.network.threads");

    /** Numbers of threads. One update may at most halve or double them. */
    private static final List<String> THREADS = List.of(
            "background.threads",
            "num.io.threads",
            "num.network.threads",
            "num.replica.fetchers",
            "remote.log.manager.copier.thread.pool.size",
            "remote.log.manager.expiration.thread.pool.size",
            "remote.log.manager.follower.thread.pool.size",
            "remote.log.reader.threads");

    /** These may be 0 in the file. At run time, 0 would lock out every client that could undo the change. */
    private static final Set<String> CONNECTIONS = Set.of("max.connection.creation.rate", "max.connections");

    private static final String CLEANER_THREADS = "log.cleaner.threads";

    private DynamicConfigs() {}

    /**
     * The stored configs of a resource that take effect. The others are ignored: a controller of another version, or of
     * Apache Kafka, may have accepted them.
     *
     * @param ofOneBroker false for the defaults of all brokers
     */
    public static Map<String, String> usable(Map<String, String> stored, boolean ofOneBroker) {
        var usable = new HashMap<>(stored);
        usable.keySet().removeAll(flaws(stored, ofOneBroker).keySet());
        return usable;
    }

    /** The stored configs of a resource that are ignored, by name, with the reason. */
    public static SortedMap<String, String> flaws(Map<String, String> stored, boolean ofOneBroker) {
        var flaws = new TreeMap<String, String>();
        stored.forEach((name, text) -> flaw(name, text, ofOneBroker).ifPresent(reason -> flaws.put(name, reason)));
        return flaws;
    }

    /**
     * Returns a sentence that says which value the broker uses instead of an ignored one. If the key is not set, the
     * sentence names the defaults that topics get.
     */
    public static String valueInsteadOf(BrokerConfig config, String name) {
        var definition = ConfigTable.BROKER.find(name).or(() -> ConfigTable.BROKER_DYNAMIC_ONLY.find(name));
        if (definition.isEmpty() || definition.get().sensitive()) {
            return "The value from the file applies";
        }
        var value = ConfigType.render(config.value(name));
        if (value != null) {
            return "The broker uses " + name + "=" + value;
        }
        var ofTopics = ConfigSynonyms.topicKeys(name).stream()
                .map(topicKey -> topicKey + "=" + TopicConfigs.inherited(topicKey, config))
                .collect(Collectors.joining(", "));
        return ofTopics.isEmpty() ? "The broker uses no value" : "Topics use " + ofTopics;
    }

    private static Optional<String> flaw(String name, String text, boolean ofOneBroker) {
        if (isStatic(name) || EffectiveKeys.needsRestart(name)) {
            return Optional.of("it is read from the file only");
        }
        if (PER_LISTENER_ONLY.contains(name)) {
            return Optional.of("it can be set at run time for a listener only");
        }
        return !ofOneBroker && isOfOneBroker(name)
                ? Optional.of("it can be set for one broker only")
                : valueError(name, text);
    }

    /**
     * Returns the reason to refuse these configs of a broker resource (INVALID_REQUEST); empty if they are valid. A
     * {@link TlsChangeCheck} checks the stores of listeners.
     *
     * @param current this node's configuration now
     * @param proposed all configs that the resource would have
     * @param ofOneBroker false for the defaults of all brokers
     */
    public static Optional<String> refusal(BrokerConfig current, Map<String, String> proposed, boolean ofOneBroker) {
        var refusal = refusalOfNames(
                        proposed,
                        name -> isStatic(name) || EffectiveKeys.needsRestart(name),
                        "Cannot update these configs dynamically")
                .or(
                        () -> refusalOfNames(
                                proposed,
                                PER_LISTENER_ONLY::contains,
                                "These security configs can be dynamically updated only per-listener using the listener prefix"))
                .or(() -> proposed.entrySet().stream()
                        .sorted(Map.Entry.comparingByKey())
                        .flatMap(entry -> duplicates(entry.getKey(), entry.getValue())
                                .or(() -> valueError(entry.getKey(), entry.getValue()))
                                .stream())
                        .findFirst());
        if (refusal.isEmpty() && !ofOneBroker) {
            refusal = refusalOfNames(
                    proposed,
                    DynamicConfigs::isOfOneBroker,
                    "Cannot update these configs at default cluster level, broker id must be specified");
        }
        return refusal.or(() -> refusalTogether(current, proposed, ofOneBroker));
    }

    private static Optional<String> refusalOfNames(
            Map<String, String> proposed, Predicate<String> refused, String sentence) {
        var names = new TreeSet<>(proposed.keySet());
        names.removeIf(refused.negate());
        return names.isEmpty() ? Optional.empty() : Optional.of(sentence + ": " + names);
    }

    static boolean isStatic(String name) {
        return ConfigTable.BROKER.contains(name)
                && !ConfigTable.BROKER.get(name).dynamic();
    }

    private static boolean isOfOneBroker(String name) {
        var base = ConfigSynonyms.listenerBase(name);
        return base == null
                ? ConfigTable.BROKER
                        .find(name)
                        .map(key -> key.updateMode() == UpdateMode.PER_BROKER)
                        .orElse(false)
                : !LISTENER_KEYS_OF_THE_CLUSTER.contains(base);
    }

    /** Refuses a list with duplicates. Duplicates in the file and in stored configs are dropped instead. */
    private static Optional<String> duplicates(String name, String text) {
        var base = ConfigSynonyms.listenerBase(name);
        var key = base == null ? name : base;
        return ConfigTable.BROKER
                .find(key)
                .filter(definition -> definition.type() == ConfigType.LIST)
                .map(definition -> (List<?>) ConfigType.LIST.parse(key, text))
                .filter(items -> new HashSet<>(items).size() < items.size())
                .map(items -> "Configuration '" + key + "' values must not be duplicated.");
    }

    /**
     * Returns an error if the value has the wrong type, or is out of range for the key or for the topic key whose
     * default it is.
     */
    private static Optional<String> valueError(String name, String text) {
        var base = ConfigSynonyms.listenerBase(name);
        var key = base == null ? name : base;
        try {
            ConfigTable.BROKER
                    .find(key)
                    .or(() -> ConfigTable.BROKER_DYNAMIC_ONLY.find(key))
                    .ifPresent(definition -> definition.parse(text));
            if (base == null) {
                DefaultsOfTopics.check(key, text);
            }
            if (CONNECTIONS.contains(key) && Integer.parseInt(text.trim()) == 0) {
                throw new ConfigException("Invalid " + key + " 0");
            }
            return Optional.empty();
        } catch (ConfigException e) {
            return Optional.of(e.getMessage());
        }
    }

    /** The configuration that a node has once a resource has the proposed configs. */
    public static BrokerConfig after(BrokerConfig current, Map<String, String> proposed, boolean ofOneBroker) {
        var layers = current.layers();
        return ofOneBroker
                ? current.withDynamic(layers.ofCluster(), proposed)
                : current.withDynamic(proposed, layers.ofBroker());
    }

    private static Optional<String> refusalTogether(
            BrokerConfig current, Map<String, String> proposed, boolean ofOneBroker) {
        try {
            var next = after(current, proposed, ofOneBroker);
            ConfigChecks.checkTogether(next);
            SecurityRefusals.of(next)
                    .filter(reason -> SecurityRefusals.of(current).isEmpty())
                    .ifPresent(reason -> {
                        throw new ConfigException(reason);
                    });
            for (var key : THREADS) {
                checkThreads(key, current.intValue(key), next.intValue(key));
            }
            checkCleanerThreads(current.intValue(CLEANER_THREADS), next.intValue(CLEANER_THREADS));
            TieringChecks.checkDefaults(next);
            return Optional.empty();
        } catch (ConfigException e) {
            return Optional.of(e.getMessage());
        }
    }

    private static void checkThreads(String key, int now, int next) {
        if (next == now) {
            return;
        }
        var failed = "Dynamic thread count update validation failed for " + key + "=" + next;
        if (next <= 0) {
            throw new ConfigException(failed + ", value should be at least 1");
        }
        if (next < now / 2) {
            throw new ConfigException(failed + ", value should be at least half the current value " + now);
        }
        if (next > now * 2) {
            throw new ConfigException(failed + ", value should not be greater than double the current value " + now);
        }
    }

    private static void checkCleanerThreads(int now, int next) {
        if (next == now) {
            return;
        }
        if (next < 1) {
            throw new ConfigException("Log cleaner threads should be at least 1");
        }
        if (next < now / 2) {
            throw new ConfigException(
                    "Log cleaner threads cannot be reduced to less than half the current value " + now);
        }
        if (next > now * 2) {
            throw new ConfigException(
                    "Log cleaner threads cannot be increased to more than double the current value " + now);
        }
    }
}
