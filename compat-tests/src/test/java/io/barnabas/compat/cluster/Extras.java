package io.barnabas.compat.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.barnabas.broker.testing.ClusterPlan;

/**
 * What a secured cluster needs besides settings: listeners on free ports, options of the JVM, and first users.
 *
 * @param scramUsers values of {@code format --add-scram}
 */
public record Extras(List<Listener> listeners, List<String> jvmOptions, List<String> scramUsers) {
    public static final Extras NONE = new Extras(List.of(), List.of(), List.of());

    /** A listener on 127.0.0.1 that is advertised with this host name. */
    public record Listener(String name, String protocol, String host) {}

    /**
     * Adds a listener to every broker; {@link ChildBroker#bootstrapServers(String)} returns its address. The listeners
     * named PLAINTEXT (between brokers) and CONTROLLER exist anyway, and only get the protocol.
     */
    public Extras withListener(String name, String protocol) {
        return withListener(name, protocol, "127.0.0.1");
    }

    public Extras withListener(String name, String protocol, String host) {
        return new Extras(plus(listeners, new Listener(name, protocol, host)), jvmOptions, scramUsers);
    }

    /** Adds an option, which must not contain blanks. */
    public Extras withJvmOption(String option) {
        return new Extras(listeners, plus(jvmOptions, option), scramUsers);
    }

    public Extras withScramUser(String mechanism, String name, String password) {
        var user = mechanism + "=[name=" + name + ",password=" + password + "]";
        return new Extras(listeners, jvmOptions, plus(scramUsers, user));
    }

    /**
     * Returns nodes with the ids 1, 2 and so on, ready for {@link ChildCluster#started(List)}.
     *
     * @param release whose feature levels the cluster begins with; null for the latest
     */
    public List<ChildBroker> prepare(
            Product product, Path home, List<Role> roles, String release, Map<String, String> settings)
            throws IOException {
        var nodes = unformatted(product, home, roles, settings);
        for (var node : nodes) {
            product.format(node.configFile(), release, scramUsers);
        }
        return nodes;
    }

    /** Like {@link #prepare}, for a caller that formats the directories itself. */
    public List<ChildBroker> unformatted(Product product, Path home, List<Role> roles, Map<String, String> settings)
            throws IOException {
        var options = Stream.concat(ChildBroker.FOR_LITTLE_WORK.stream(), jvmOptions.stream())
                .toList();
        var plan = new ClusterPlan(home).set(product.properties());
        if (roles.stream().filter(role -> role != Role.CONTROLLER).count() == 1) {
            plan.set(ChildBroker.FOR_ONE_BROKER);
        }
        for (var listener : listeners) {
            plan.listener(listener.name(), listener.protocol())
                    .host(listener.name(), listener.host())
                    .advertised();
        }
        return ChildBroker.unformatted(product, home, roles, plan.set(settings), options);
    }

    private static <T> List<T> plus(List<T> list, T last) {
        return Stream.concat(list.stream(), Stream.of(last)).toList();
    }
}
