package io.barnabas.broker.testing;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;

import io.barnabas.harness.FreePorts;

/**
 * Builds the settings of a test cluster's nodes from their roles, listeners and disks. It starts nothing, and adds only
 * settings that Apache Kafka has too. Any thread may ask for a port; one thread does everything else.
 */
public final class ClusterPlan {
    public static final String CONTROLLER = "CONTROLLER";
    public static final String PLAINTEXT = "PLAINTEXT";

    private static final String LOOPBACK = "127.0.0.1";

    private record ListenerOfNode(int id, String name) {}

    private final Path home;
    private final TreeSet<Integer> brokers = new TreeSet<>();
    private final TreeSet<Integer> controllers = new TreeSet<>();
    private final Map<ListenerOfNode, Integer> ports = new ConcurrentHashMap<>();
    private final Map<String, String> protocols = new LinkedHashMap<>();
    private final Map<String, String> hosts = new HashMap<>();
    private final Map<String, String> shared = new LinkedHashMap<>();
    private final Map<String, String> ofBrokers = new LinkedHashMap<>();
    private final Map<Integer, Map<String, String>> own = new HashMap<>();

    private List<String> disks = List.of("node-{id}");
    private String interBrokerListener = PLAINTEXT;
    private boolean isDynamic;
    private boolean advertises;
    private boolean keepsBrokerPorts = true;

    /** Begins a plan without nodes, whose log directories are in {@code home}. */
    public ClusterPlan(Path home) {
        this.home = home;
    }

    /** Makes each of these nodes a broker and a controller. */
    public ClusterPlan combined(int... ids) {
        for (int id : ids) {
            brokers.add(id);
            controllers.add(id);
        }
        return this;
    }

    /** Makes each of these nodes a broker only. */
    public ClusterPlan brokers(int... ids) {
        for (int id : ids) {
            brokers.add(id);
            controllers.remove(id);
        }
        return this;
    }

    /** Makes each of these nodes a controller only. */
    public ClusterPlan controllers(int... ids) {
        for (int id : ids) {
            brokers.remove(id);
            controllers.add(id);
        }
        return this;
    }

    /** Names the controllers as bootstrap servers instead of voters, so that the voters can change. */
    public ClusterPlan dynamicQuorum() {
        isDynamic = true;
        return this;
    }

    /** Gives each node these log directories in the home folder. {@code {id}} in a name stands for the node's id. */
    public ClusterPlan disks(String... names) {
        disks = List.of(names);
        return this;
    }

    /** Sets the security protocol of a listener. A new name adds a listener to each broker. */
    public ClusterPlan listener(String name, String protocol) {
        protocols.put(name, protocol);
        return this;
    }

    /** Uses another name than PLAINTEXT for the brokers' first listener. */
    public ClusterPlan interBrokerListener(String name, String protocol) {
        interBrokerListener = name;
        return listener(name, protocol).set("inter.broker.listener.name", name);
    }

    /** Sets the host name by which others know a listener. It still binds to 127.0.0.1. */
    public ClusterPlan host(String listener, String host) {
        hosts.put(listener, host);
        return this;
    }

    /** Gives each broker {@code advertised.listeners}. */
    public ClusterPlan advertised() {
        advertises = true;
        return this;
    }

    /** Lets the brokers bind to port 0, so that they have other ports after each start. */
    public ClusterPlan changingBrokerPorts() {
        keepsBrokerPorts = false;
        return this;
    }

    /** Gives a controller another port. */
    public void moveController(int id) {
        ports.remove(new ListenerOfNode(id, CONTROLLER));
    }

    /** Enables Kafka's standard authorizer. */
    public ClusterPlan acls(String... superUsers) {
        return set("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
                .set("super.users", join(List.of(superUsers), ";", user -> "User:" + user));
    }

    /** Requires SASL/PLAIN on the listeners PLAINTEXT and CONTROLLER. All users have the same password. */
    public ClusterPlan plainLogins(String password, String userOfNodes, List<String> otherUsers) {
        var jaas = "org.apache.kafka.common.security.plain.PlainLoginModule required username=" + userOfNodes
                + " password=" + password + " user_" + userOfNodes + "=" + password
                + join(otherUsers, "", user -> " user_" + user + "=" + password) + ";";
        return listener(PLAINTEXT, "SASL_PLAINTEXT")
                .listener(CONTROLLER, "SASL_PLAINTEXT")
                .set("sasl.enabled.mechanisms", "PLAIN")
                .set("sasl.mechanism.controller.protocol", "PLAIN")
                .set("listener.name.controller.plain.sasl.jaas.config", jaas)
                .setOnBrokers("sasl.mechanism.inter.broker.protocol", "PLAIN")
                .setOnBrokers("listener.name.plaintext.plain.sasl.jaas.config", jaas);
    }

    /** Sets a key on all nodes. It replaces what the plan derives from roles, listeners and disks. */
    public ClusterPlan set(String key, String value) {
        return set(Map.of(key, value));
    }

    public ClusterPlan set(Map<String, String> settings) {
        shared.putAll(settings);
        return this;
    }

    /** Sets a key on all brokers. It replaces the value for all nodes. */
    public ClusterPlan setOnBrokers(String key, String value) {
        ofBrokers.put(key, value);
        return this;
    }

    /** Sets keys on one node. They replace all other values. */
    public ClusterPlan setOn(int id, Map<String, String> settings) {
        own.computeIfAbsent(id, absent -> new LinkedHashMap<>()).putAll(settings);
        return this;
    }

    /** The ids of all nodes, in ascending order. */
    public List<Integer> ids() {
        var ids = new TreeSet<>(brokers);
        ids.addAll(controllers);
        return List.copyOf(ids);
    }

    public boolean isController(int id) {
        return controllers.contains(id);
    }

    /** A free port, which stays the same for this node and listener. */
    public int port(int id, String listener) {
        return ports.computeIfAbsent(
                new ListenerOfNode(id, listener), absent -> FreePorts.take(1).get(0));
    }

    public int brokerPort(int id) {
        return port(id, interBrokerListener);
    }

    public int controllerPort(int id) {
        return port(id, CONTROLLER);
    }

    /** The host and port by which others know a listener of a node. */
    public String address(int id, String listener) {
        return hosts.getOrDefault(listener, LOOPBACK) + ":" + port(id, listener);
    }

    /** The addresses of all brokers, running or not. */
    public String bootstrapServers() {
        return join(brokers, ",", id -> address(id, interBrokerListener));
    }

    /** These nodes as a list of voters. */
    public String voters(Collection<Integer> ids) {
        return join(ids, ",", id -> id + "@" + address(id, CONTROLLER));
    }

    public List<Path> logDirs(int id) {
        return disks.stream()
                .map(name -> home.resolve(name.replace("{id}", Integer.toString(id))))
                .toList();
    }

    /** Returns a new map with the settings of a node. */
    public Map<String, String> settings(int id) {
        boolean isBroker = brokers.contains(id);
        if (!isBroker && !isController(id)) {
            throw new IllegalArgumentException("The plan has no node " + id + ", only " + ids());
        }
        var settings = new LinkedHashMap<String, String>();
        settings.put("process.roles", isBroker ? "broker" + (isController(id) ? ",controller" : "") : "controller");
        settings.put("node.id", Integer.toString(id));
        if (isDynamic) {
            settings.put("controller.quorum.bootstrap.servers", join(controllers, ",", n -> address(n, CONTROLLER)));
        } else {
            settings.put("controller.quorum.voters", voters(controllers));
        }
        settings.putAll(listenerSettings(id, isBroker));
        settings.put("log.dirs", join(logDirs(id), ",", Path::toString));
        settings.putAll(shared);
        settings.putAll(isBroker ? ofBrokers : Map.of());
        settings.putAll(own.getOrDefault(id, Map.of()));
        return settings;
    }

    private Map<String, String> listenerSettings(int id, boolean isBroker) {
        var all = new LinkedHashMap<String, String>();
        all.put(interBrokerListener, PLAINTEXT);
        all.put(CONTROLLER, PLAINTEXT);
        all.putAll(protocols);
        var names = new ArrayList<>(all.keySet());
        names.removeIf(name -> name.equals(CONTROLLER) ? !isController(id) : !isBroker);

        var settings = new LinkedHashMap<String, String>();
        settings.put("listeners", join(names, ",", name -> name + "://" + LOOPBACK + ":" + boundPort(id, name)));
        settings.put("controller.listener.names", CONTROLLER);
        if (isBroker && advertises) {
            names.remove(CONTROLLER);
            settings.put("advertised.listeners", join(names, ",", name -> name + "://" + address(id, name)));
        }
        if (!protocols.isEmpty()) {
            settings.put(
                    "listener.security.protocol.map",
                    join(new TreeMap<>(all).keySet(), ",", name -> name + ":" + all.get(name)));
            // A broker refuses to have both settings.
            if (isBroker && !shared.containsKey("security.inter.broker.protocol")) {
                settings.put("inter.broker.listener.name", interBrokerListener);
            }
        }
        return settings;
    }

    private int boundPort(int id, String listener) {
        return keepsBrokerPorts || listener.equals(CONTROLLER) ? port(id, listener) : 0;
    }

    private static <T> String join(Collection<T> items, String separator, Function<T, String> text) {
        return items.stream().map(text).collect(Collectors.joining(separator));
    }
}
