package io.barnabas.broker.network.peer;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.format.DirectoryIdentity;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.harness.FreePorts;
import io.barnabas.protocol.Uuid;

/** Nodes in this JVM, each with its own roles and settings. They keep their ports when they start again. */
final class SecuredNodes implements AutoCloseable {
    private static final long START_S = 120;

    private final Map<Integer, Map<String, String>> settings = new TreeMap<>();
    private final Map<Integer, Integer> brokerPorts = new TreeMap<>();
    private final Map<Integer, TestBroker> running = new TreeMap<>();

    /** The nodes have the ids 1, 2 and so on. The inter-broker listener is called INTERNAL. */
    SecuredNodes(Path home, String brokerProtocol, String controllerProtocol, String... roles) throws IOException {
        var ports = FreePorts.take(2 * roles.length);
        var clusterId = Uuid.random().toString();
        var voters = new TreeMap<Integer, String>();
        for (int id = 1; id <= roles.length; id++) {
            var listeners = new TreeMap<String, Integer>();
            if (roles[id - 1].contains("broker")) {
                listeners.put("INTERNAL", ports.get(2 * id - 2));
                brokerPorts.put(id, ports.get(2 * id - 2));
            }
            if (roles[id - 1].contains("controller")) {
                listeners.put("CONTROLLER", ports.get(2 * id - 1));
                voters.put(id, id + "@127.0.0.1:" + ports.get(2 * id - 1));
            }
            var directory = home.resolve("node-" + id);
            DirectoryIdentity.format(directory, clusterId, id, Uuid.random());
            var own = new HashMap<String, String>();
            own.put("node.id", Integer.toString(id));
            own.put("process.roles", roles[id - 1]);
            own.put("log.dirs", directory.toString());
            own.put(
                    "listeners",
                    listeners.entrySet().stream()
                            .map(listener -> listener.getKey() + "://127.0.0.1:" + listener.getValue())
                            .collect(Collectors.joining(",")));
            settings.put(id, own);
        }
        configure(Map.of(
                "controller.quorum.voters", String.join(",", voters.values()),
                "controller.listener.names", "CONTROLLER",
                "inter.broker.listener.name", "INTERNAL",
                "listener.security.protocol.map", "INTERNAL:" + brokerProtocol + ",CONTROLLER:" + controllerProtocol,
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"));
    }

    List<Integer> ids() {
        return List.copyOf(settings.keySet());
    }

    void configure(Map<String, String> forAll) {
        settings.values().forEach(own -> own.putAll(forAll));
    }

    /** The settings of a node, which the caller may change for its next start. */
    Map<String, String> settings(int id) {
        return settings.get(id);
    }

    BrokerConfig config(int id) {
        return BrokerConfig.of(settings.get(id));
    }

    /** Starts those that are not running, at the same time, because none is ready without a majority. */
    void startAll() throws Exception {
        var starting = new TreeMap<Integer, CompletableFuture<TestBroker>>();
        settings.keySet().stream().filter(id -> !running.containsKey(id)).forEach(id -> starting.put(id, begin(id)));
        for (var node : starting.entrySet()) {
            running.put(node.getKey(), node.getValue().get(START_S, TimeUnit.SECONDS));
        }
    }

    private CompletableFuture<TestBroker> begin(int id) {
        var started = new CompletableFuture<TestBroker>();
        var thread = new Thread(
                () -> {
                    try {
                        started.complete(TestBroker.start(Path.of(settings(id).get("log.dirs")), settings(id)));
                    } catch (Exception e) {
                        started.completeExceptionally(e);
                    }
                },
                "start-" + id);
        thread.setDaemon(true);
        thread.start();
        return started;
    }

    void stop(int id) {
        running.remove(id).close();
    }

    String bootstrapServers() {
        return brokerPorts.values().stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    /** Stops all nodes. */
    @Override
    public void close() {
        List.copyOf(running.keySet()).stream()
                .sorted((a, b) -> b - a)
                .map(running::remove)
                .map(node -> CompletableFuture.runAsync(node::close, task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }
}
