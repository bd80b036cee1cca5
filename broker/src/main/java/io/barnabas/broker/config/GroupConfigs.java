package io.barnabas.broker.config;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Checks which configs may be set on a group (KIP-848, KIP-932, KIP-1071). Stateless, any thread. */
public final class GroupConfigs {
    private static final String STREAMS_ASSIGNOR = "streams.assignor.name";
    private static final String STREAMS_TAGS = "streams.rack.aware.assignment.tags";
    private static final String DEAD_LETTER_TOPIC = "errors.deadletterqueue.topic.name";

    private GroupConfigs() {}

    /** A group key, and the broker keys that limit its value; null means no limit. */
    private record Bounds(String key, String least, String most) {
        static Bounds of(String kind, String what) {
            return new Bounds(kind + "." + what, "group." + kind + ".min." + what, "group." + kind + ".max." + what);
        }
    }

    private static final List<Bounds> BOUNDS = List.of(
            new Bounds(
                    "consumer.heartbeat.interval.ms",
                    "group.consumer.min.heartbeat.interval.ms",
                    "group.consumer.max.heartbeat.interval.ms"),
            new Bounds(
                    "consumer.session.timeout.ms",
                    "group.consumer.min.session.timeout.ms",
                    "group.consumer.max.session.timeout.ms"),
            new Bounds(
                    "consumer.assignment.interval.ms",
                    "group.consumer.min.assignment.interval.ms",
                    "group.consumer.max.assignment.interval.ms"),
            Bounds.of("share", "heartbeat.interval.ms"),
            Bounds.of("share", "session.timeout.ms"),
            Bounds.of("share", "record.lock.duration.ms"),
            Bounds.of("share", "delivery.count.limit"),
            Bounds.of("share", "partition.max.record.locks"),
            Bounds.of("share", "assignment.interval.ms"),
            Bounds.of("streams", "heartbeat.interval.ms"),
            Bounds.of("streams", "session.timeout.ms"),
            new Bounds("streams.num.standby.replicas", null, "group.streams.max.standby.replicas"),
            Bounds.of("streams", "assignment.interval.ms"),
            new Bounds("streams.task.offset.interval.ms", "group.streams.min.task.offset.interval.ms", null),
            new Bounds("streams.num.warmup.replicas", null, "group.streams.max.warmup.replicas"));

    /** Returns the reason to refuse these configs of a group (INVALID_CONFIG); empty if they are valid. */
    public static Optional<String> refusal(BrokerConfig broker, Map<String, String> configs) {
        var names = new TreeMap<>(configs).keySet();
        for (var name : names) {
            if (!ConfigTable.GROUP.contains(name)) {
                return Optional.of("Unknown group config name: " + name);
            }
        }
        try {
            checkTags(configs.get(STREAMS_TAGS));
            names.forEach(name -> value(broker, configs, name));
            BOUNDS.stream()
                    .filter(bounds -> configs.containsKey(bounds.key))
                    .forEach(bounds -> check(broker, configs, bounds));
            checkStreamsAssignor(broker, configs.get(STREAMS_ASSIGNOR));
            for (var kind : List.of("consumer", "share", "streams")) {
                checkSession(broker, configs, kind + ".session.timeout.ms", kind + ".heartbeat.interval.ms");
            }
            if (configs.getOrDefault(DEAD_LETTER_TOPIC, "").startsWith("__")) {
                throw new ConfigException(DEAD_LETTER_TOPIC + ": DLQ topic name must not start with '__'");
            }
            return Optional.empty();
        } catch (ConfigException e) {
            return Optional.of(e.getMessage());
        }
    }

    /** The value that counts for a group. Its own was checked against the controller's range, which may be wider. */
    static Object inEffect(BrokerConfig broker, Map<String, String> configs, String key) {
        if (configs.get(key) == null) {
            return defaultOf(broker, key);
        }
        Object own;
        try {
            own = value(broker, configs, key);
        } catch (ConfigException e) {
            // A controller of another version, or of Apache Kafka, accepted this value.
            return defaultOf(broker, key);
        }
        for (var bounds : BOUNDS) {
            if (bounds.key.equals(key)) {
                int least = bounds.least == null ? Integer.MIN_VALUE : broker.intValue(bounds.least);
                int most = bounds.most == null ? Integer.MAX_VALUE : broker.intValue(bounds.most);
                return Math.max(least, Math.min(most, (Integer) own));
            }
        }
        return own;
    }

    /** A group names one assignor, and the broker lists all, of which the first is the default. */
    private static Object defaultOf(BrokerConfig broker, String key) {
        return key.equals(STREAMS_ASSIGNOR)
                ? broker.list("group.streams.assignors").stream().findFirst().orElse(null)
                : value(broker, Map.of(), key);
    }

    /** Checks the list as it was written: the parser would drop duplicates. */
    private static void checkTags(String list) {
        var tags = list == null || list.isBlank()
                ? List.<String>of()
                : List.of(list.trim().split("\\s*,\\s*", -1));
        if (new HashSet<>(tags).size() < tags.size()) {
            throw new ConfigException(STREAMS_TAGS + " must not contain duplicate tag keys.");
        }
    }

    private static void check(BrokerConfig broker, Map<String, String> configs, Bounds bounds) {
        long value = number(broker, configs, bounds.key);
        long least = bounds.least == null ? Long.MIN_VALUE : broker.longValue(bounds.least);
        long most = bounds.most == null ? Long.MAX_VALUE : broker.longValue(bounds.most);
        if (value >= least && value <= most) {
            return;
        }
        if (bounds.least == null) {
            throw new ConfigException(bounds.key + " must be less than or equal to " + most);
        }
        throw new ConfigException(
                bounds.most == null
                        ? bounds.key + " must be greater than or equal to " + least
                        : bounds.key + " must be in the range " + least + " to " + most + " inclusive.");
    }

    private static void checkStreamsAssignor(BrokerConfig broker, String assignor) {
        var known = (List<?>) broker.value("group.streams.assignors");
        if (assignor != null && !known.contains(assignor)) {
            throw new ConfigException(STREAMS_ASSIGNOR + " '" + assignor
                    + "' is not a registered task assignor. Registered assignors are: " + known + ".");
        }
    }

    private static void checkSession(
            BrokerConfig broker, Map<String, String> configs, String session, String heartbeat) {
        boolean isSet = configs.containsKey(session) || configs.containsKey(heartbeat);
        if (isSet && number(broker, configs, session) <= number(broker, configs, heartbeat)) {
            throw new ConfigException(session + " must be greater than " + heartbeat);
        }
    }

    private static long number(BrokerConfig broker, Map<String, String> configs, String key) {
        return ((Number) value(broker, configs, key)).longValue();
    }

    private static Object value(BrokerConfig broker, Map<String, String> configs, String key) {
        var definition = ConfigTable.GROUP.get(key);
        var own = configs.get(key);
        if (own != null) {
            return definition.parse(own);
        }
        var brokerKey = ConfigSynonyms.ofGroup(key);
        return brokerKey == null ? definition.parse(definition.defaultText()) : broker.value(brokerKey);
    }
}
