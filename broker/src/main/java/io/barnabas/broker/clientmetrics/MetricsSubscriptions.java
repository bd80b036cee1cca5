package io.barnabas.broker.clientmetrics;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

import io.barnabas.broker.config.ClientMetricsConfigs;
import io.barnabas.broker.config.ConfigException;
import io.barnabas.broker.config.ConfigTable;
import io.barnabas.broker.pattern.BoundedPattern;
import io.barnabas.broker.pattern.MatchBudget;
import io.barnabas.broker.pattern.RefusedPatternException;
import io.barnabas.broker.text.TerminalEscapes;
import io.barnabas.metadata.image.ConfigsImage;
import io.barnabas.metadata.image.ConfigsImage.ResourceType;

/** The CLIENT_METRICS configs of the cluster at one time, ready to be matched with clients. Immutable. */
final class MetricsSubscriptions {
    private static final String ALL_METRICS = "*";
    private static final int LONGEST_INTERVAL_MS = 300_000;

    /** The time for matching one client with all subscriptions. */
    private static final long MATCH_BUDGET_MS = 200;

    /** The size of all patterns together, in characters or steps. They stay compiled. */
    private static final int MAX_PATTERN_SIZE = 100_000;

    private final Map<String, Map<String, String>> configs;
    private final List<Subscription> usable = new ArrayList<>();

    /** Changes only in the constructor. */
    private long patternSize;

    /** Which metrics one client is to push, and how often. */
    record Wanted(List<String> metrics, int intervalMs) {}

    private record Subscription(List<String> metrics, int intervalMs, Map<String, BoundedPattern> patterns) {
        boolean selects(Map<String, String> identity, MatchBudget budget) {
            try {
                for (var pattern : patterns.entrySet()) {
                    var value = identity.get(pattern.getKey());
                    if (value.length() > ClientIdentity.MAX_CHARS
                            || !pattern.getValue().matches(value, budget)) {
                        return false;
                    }
                }
                return true;
            } catch (RefusedPatternException e) {
                return false;
            }
        }
    }

    /** Takes the configs by the name of their subscription, and tells {@code ignored} why it cannot use one. */
    MetricsSubscriptions(Map<String, Map<String, String>> configs, Consumer<String> ignored) {
        this.configs = configs;
        configs.forEach((name, own) -> {
            try {
                usable.add(parse(name, own));
            } catch (ConfigException e) {
                ignored.accept(TerminalEscapes.name(
                        "The client metrics subscription " + name + " selects no client: " + e.getMessage()));
            }
        });
    }

    /** Returns this object if the subscriptions of the image are the same. */
    MetricsSubscriptions updated(ConfigsImage image, Consumer<String> ignored) {
        var now = new TreeMap<String, Map<String, String>>();
        image.names(ResourceType.CLIENT_METRICS)
                .forEach(name -> now.put(name, image.of(ResourceType.CLIENT_METRICS, name)));
        return now.equals(configs) ? this : new MetricsSubscriptions(now, ignored);
    }

    /** The union of the metrics and the shortest interval of all subscriptions that select the client. */
    Wanted of(Map<String, String> identity, LongSupplier nanoTime) {
        var budget = new MatchBudget(MATCH_BUDGET_MS, nanoTime);
        var metrics = new TreeSet<String>();
        int intervalMs = LONGEST_INTERVAL_MS;
        for (var subscription : usable) {
            if (subscription.selects(identity, budget)) {
                metrics.addAll(subscription.metrics());
                intervalMs = Math.min(intervalMs, subscription.intervalMs());
            }
        }
        return new Wanted(metrics.contains(ALL_METRICS) ? List.of(ALL_METRICS) : List.copyOf(metrics), intervalMs);
    }

    private Subscription parse(String name, Map<String, String> own) {
        var refusal = ClientMetricsConfigs.refusal(name, own);
        if (refusal != null) {
            // A controller of another version, or of Apache Kafka, accepted these configs.
            throw new ConfigException(refusal.message());
        }
        var patterns = new HashMap<String, BoundedPattern>();
        for (var match : list(own, "match")) {
            var parts = match.split("=", -1);
            patterns.put(parts[0].trim(), compile(parts[1].trim()));
        }
        return new Subscription(list(own, "metrics"), (Integer) value(own, "interval.ms"), patterns);
    }

    /** With Java's own expressions, a client could choose an id whose match takes years. */
    private BoundedPattern compile(String regex) {
        // A pattern that is refused counts too, because it has taken time.
        requireRoom(regex.length());
        try {
            var pattern = BoundedPattern.compile(regex);
            requireRoom(Math.max(0, pattern.steps() - regex.length()));
            return pattern;
        } catch (RefusedPatternException e) {
            throw new ConfigException("the pattern " + regex + " cannot be matched with RE2 (" + e.getMessage() + ").");
        }
    }

    private void requireRoom(int size) {
        if (patternSize + size > MAX_PATTERN_SIZE) {
            throw new ConfigException("the patterns of all subscriptions have more than " + MAX_PATTERN_SIZE
                    + " characters or steps. Shorten or delete some.");
        }
        patternSize += size;
    }

    private static List<String> list(Map<String, String> own, String key) {
        return ((List<?>) value(own, key)).stream().map(String.class::cast).toList();
    }

    private static Object value(Map<String, String> own, String key) {
        var definition = ConfigTable.CLIENT_METRICS.get(key);
        return definition.parse(own.getOrDefault(key, definition.defaultText()));
    }
}
