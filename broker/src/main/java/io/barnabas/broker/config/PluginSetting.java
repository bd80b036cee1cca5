package io.barnabas.broker.config;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A class that is not Kafka's own, the key that names it, and what Barnabas does with it. */
public record PluginSetting(String key, String className) {
    private static final Pattern NAMES_CLASSES =
            Pattern.compile(".*\\.(class|class\\.name|reporters)|(.*\\.)?security\\.providers");
    private static final Pattern OF_KAFKA = Pattern.compile("(org\\.apache\\.kafka|kafka)\\..*");

    private static final String LOGIN_HANDLER = "sasl.login.callback.handler.class";
    private static final Set<String> LOADED_KEYS = Set.of(
            "alter.config.policy.class.name",
            "authorizer.class.name",
            "create.topic.policy.class.name",
            "principal.builder.class",
            "sasl.oauthbearer.jwt.validator.class",
            "sasl.server.callback.handler.class");

    /** With our alternatives. */
    private static final Map<String, String> REFUSED_KEYS = Map.of(
            "client.quota.callback.class", "Use default quotas, and log.dir.min.free.bytes against full disks",
            "group.consumer.assignors", "Use uniform or range",
            "replica.selector.class", "Use Kafka's RackAwareReplicaSelector",
            "security.providers", "Use the providers of the JDK",
            "ssl.engine.factory.class", "Use a keystore in the format JKS, PKCS12 or PEM");

    /** What becomes of a plugin. */
    public enum PluginSupport {
        LOADED,
        /** The node starts, and warns. */
        IGNORED,
        /** The node does not start. */
        REFUSED
    }

    /** Empty for most keys. */
    public static Stream<PluginSetting> in(String key, String value) {
        // Assignors may also have short names.
        boolean isOfAssignors = key.equals("group.consumer.assignors");
        return namesClasses(key) || isOfAssignors
                ? Stream.of(value.split(",", -1))
                        .map(String::strip)
                        .filter(name -> !isOfAssignors || name.contains("."))
                        .filter(name ->
                                !name.isEmpty() && !OF_KAFKA.matcher(name).matches())
                        .map(name -> new PluginSetting(key, name))
                : Stream.empty();
    }

    static List<PluginSetting> in(Map<String, String> file) {
        return new TreeMap<>(file)
                .entrySet().stream()
                        .flatMap(entry -> in(entry.getKey(), entry.getValue()))
                        .toList();
    }

    public static boolean namesClasses(String key) {
        return NAMES_CLASSES.matcher(key).matches();
    }

    public PluginSupport support() {
        var base = ConfigSynonyms.withoutPrefix(key);
        boolean fetchesTokens = key.equals(LOGIN_HANDLER) || key.endsWith(".oauthbearer." + LOGIN_HANDLER);
        if (LOADED_KEYS.contains(base) || fetchesTokens || ConfigProviders.isKeyOfProvider(key)) {
            return PluginSupport.LOADED;
        }
        return REFUSED_KEYS.containsKey(base) || base.startsWith("sasl.")
                ? PluginSupport.REFUSED
                : PluginSupport.IGNORED;
    }

    /** What to do without a plugin that is not loaded: a sentence without its period. */
    public String alternative() {
        if (key.endsWith(".reporters")) {
            return className.contains("CruiseControl")
                    ? "Cruise Control cannot run; auto.balance.enable balances the cluster"
                    : "Read the MBeans or /metrics, and set telemetry.otlp.endpoint for the metrics of clients";
        }
        return REFUSED_KEYS.getOrDefault(ConfigSynonyms.withoutPrefix(key), "Remove the key");
    }

    @Override
    public String toString() {
        return key + "=" + className;
    }
}
