package io.barnabas.broker.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds settings that restrict clients through a class of the user, which Barnabas cannot load. A broker that ignored
 * them would serve clients that it should reject. It therefore starts with them only if the operator accepts this.
 */
public final class UnenforcedSecurity {
    /** The key with which an operator accepts that such settings, and all ACLs, have no effect. */
    public static final String ACCEPTED = "allow.unenforced.security.settings";

    private static final String AUTHORIZER = "authorizer.class.name";

    private UnenforcedSecurity() {}

    /** Says why the node must not start; empty if it may. */
    public static Optional<String> refusal(BrokerConfig config) {
        var keys = config.booleanValue(ACCEPTED) ? List.<String>of() : of(config);
        return keys.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "Barnabas cannot load this kind of plugin, so it cannot enforce " + String.join(", ", keys)
                                + ". Remove these settings, or set " + ACCEPTED
                                + "=true to run without this protection and without ACLs.");
    }

    /** Says what has no effect because the operator has accepted it; empty if there is nothing. */
    static Optional<String> warning(BrokerConfig config) {
        if (!config.booleanValue(ACCEPTED)) {
            return Optional.empty();
        }
        var keys = new ArrayList<>(of(config));
        if (!authorizer(config).isEmpty()) {
            keys.add(0, AUTHORIZER + " (every client can read, change and delete everything)");
        }
        addIfSet(config, "create.topic.policy.class.name", "topics would be created without its check", keys);
        addIfSet(config, "alter.config.policy.class.name", "configs would be changed without its check", keys);
        if (blocksAddresses(config)) {
            keys.add("max.connections.per.ip.overrides (addresses with 0 connections can connect)");
        }
        return Optional.of(ACCEPTED + "=true switches off "
                + (keys.isEmpty() ? "ACLs, if you add an authorizer" : String.join(", ", keys))
                + ". Barnabas enforces ACLs and limits for addresses if you remove this key.");
    }

    /** The settings that are not enforced, each with the consequence of ignoring it. */
    private static List<String> of(BrokerConfig config) {
        var found = new ArrayList<String>();
        ListenerPlugins.ignoredBuilders(config)
                .forEach(key ->
                        found.add(key + " (a principal builder is loaded only from the node's file, at the start)"));
        addIfSet(
                config,
                "client.quota.callback.class",
                "default quotas and log.dir.min.free.bytes can replace most such classes",
                found);
        return found;
    }

    private static String authorizer(BrokerConfig config) {
        return config.text(AUTHORIZER).orElse("").trim();
    }

    private static void addIfSet(BrokerConfig config, String key, String consequence, List<String> found) {
        if (config.text(key).filter(text -> !text.isBlank()).isPresent()) {
            found.add(key + " (" + consequence + ")");
        }
    }

    /**
     * Whether some addresses may not connect. A limit of 0 keeps an address out. If the general limit is 0, only the
     * listed addresses may connect.
     */
    private static boolean blocksAddresses(BrokerConfig config) {
        return config.intValue("max.connections.per.ip") == 0
                || config.text("max.connections.per.ip.overrides").stream()
                        .flatMap(text -> Stream.of(text.split(",")))
                        .anyMatch(entry -> entry.trim().matches(".*:\\s*0+"));
    }
}
