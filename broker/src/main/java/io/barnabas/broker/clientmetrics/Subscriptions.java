package io.barnabas.broker.clientmetrics;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.barnabas.broker.config.ClientMetricsConfigs;
import io.barnabas.broker.config.ConfigException;
import io.barnabas.broker.config.ConfigTable;
import io.barnabas.broker.groups.Re2Patterns;
import io.barnabas.broker.text.Escapes;
import io.barnabas.metadata.image.ConfigsImage;
import io.barnabas.metadata.image.ConfigsImage.ResourceType;

/** The CLIENT_METRICS configs of the cluster at one time, ready to be matched with clients. Immutable. */
final class Subscriptions {
    private static final String ALL_METRICS = "*";
    private static final int LONGEST_INTERVAL_MS = 300_000;

    private final Map<String, Map<String, String>> configs;
    private final List<Subscription> usable = new ArrayList<>();

    /** Which metrics one client is to push, and how often. */
    record Wanted(List<String> metrics, int intervalMs) {}

    private record Subscription(List<String> metrics, int intervalMs, Map<String, Predicate<String>> patterns) {
        boolean selects(Map<String, String> identity) {
            return patterns.entrySet().stream().allMatch(pattern -> {
                var value = identity.get(pattern.getKey());
                return value.length() <= ClientIdentity.MAX_CHARS
                        && pattern.getValue().test(value);
            });
        }
    }

    /** Takes the configs by the name of their subscription, and tells {@code ignored} why it cannot use one. */
    Subscriptions(Map<String, Map<String, String>> configs, Consumer<String> ignored) {
        this.configs = configs;
        configs.forEach((name, own) -> {
            try {
                usable.add(parse(name, own));
            } catch (ConfigException e) {
                ignored.accept(Escapes.name(
                        "The client metrics subscription " + name + " selects no client: " + e.getMessage()));
            }
        });
    }

    /** Returns this object if the subscriptions of the image are the same. */
    Subscriptions updated(ConfigsImage image, Consumer<String> ignored) {
        var now = new TreeMap<String, Map<String, String>>();
        image.names(ResourceType.CLIENT_METRICS)
                .forEach(name -> now.put(name, image.of(ResourceType.CLIENT_METRICS, name)));
        return now.equals(configs) ? this : new Subscriptions(now, ignored);
    }

    /** The union of the metrics and the shortest interval of all subscriptions that select the client. */
    Wanted of(Map<String, String> identity) {
        var metrics = new TreeSet<String>();
        int intervalMs = LONGEST_INTERVAL_MS;
        for (var subscription : usable) {
            if (subscription.selects(identity)) {
                metrics.addAll(subscription.metrics());
                intervalMs = Math.min(intervalMs, subscription.intervalMs());
            }
        }
        return new Wanted(metrics.contains(ALL_METRICS) ? List.of(ALL_METRICS) : List.copyOf(metrics), intervalMs);
    }

    private static Subscription parse(String name, Map<String, String> own) {
        var refusal = ClientMetricsConfigs.refusal(name, own);
        if (refusal != null) {
            // A controller of another version, or of Apache Kafka, accepted these configs.
            throw new ConfigException(refusal.message());
        }
        var patterns = new HashMap<String, Predicate<String>>();
        for (var match : list(own, "match")) {
            var parts = match.split("=", -1);
            patterns.put(parts[0].trim(), compile(parts[1].trim()));
        }
        return new Subscription(list(own, "metrics"), (Integer) value(own, "interval.ms"), patterns);
    }

    /** With Java's own expressions, a client could choose an id whose match takes years. */
    private static Predicate<String> compile(String regex) {
        var compiler = new Re2Patterns();
        var flaw = compiler.flaw(regex);
        if (flaw.isPresent()) {
            throw new ConfigException("the pattern " + regex + " cannot be matched with RE2 (" + flaw.get() + ").");
        }
        return compiler.compile(regex);
    }

    private static List<String> list(Map<String, String> own, String key) {
        return ((List<?>) value(own, key)).stream().map(String.class::cast).toList();
    }

    private static Object value(Map<String, String> own, String key) {
        var definition = ConfigTable.CLIENT_METRICS.get(key);
        return definition.parse(own.getOrDefault(key, definition.defaultText()));
    }
}
