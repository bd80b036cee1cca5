package io.barnabas.broker.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import io.barnabas.broker.format.DirectoryIdentity;
import io.barnabas.harness.FreePorts;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.MetadataRequest;
import io.barnabas.protocol.message.MetadataResponse;

/** Three nodes in this JVM, with the ids 1 to 3 in the racks rack-1 to rack-3. Each is broker and controller. */
public final class TestCluster implements AutoCloseable {
    private static final int NODES = 3;
    private static final long START_S = 60;

    private final Path home;
    private final String clusterId;
    private final Map<String, String> overrides = new LinkedHashMap<>();
    private final List<Integer> controllerPorts;
    private final Map<Integer, TestBroker> running = new TreeMap<>();

    private boolean usesSecondDirectory;

    private TestCluster(Path home) throws IOException {
        this.home = home;
        controllerPorts = FreePorts.take(NODES);
        var voters = new ArrayList<String>();
        clusterId = Uuid.random().toString();
        for (int id = 1; id <= NODES; id++) {
            voters.add(id + "@localhost:" + controllerPorts.get(id - 1));
            DirectoryIdentity.format(directory(id), clusterId, id, Uuid.random());
            DirectoryIdentity.format(secondDirectory(id), clusterId, id, Uuid.random());
        }
        overrides.put("controller.quorum.voters", String.join(",", voters));
    }

    /** Formats the directories of a new cluster, and starts its nodes. */
    public static TestCluster start(Path home, Map<String, String> overrides) throws Exception {
        var cluster = new TestCluster(home);
        cluster.overrides.putAll(overrides);
        cluster.startAll();
        return cluster;
    }

    /** Like {@link #start}, with two log directories for each node. */
    public static TestCluster startWithTwoDisks(Path home, Map<String, String> overrides) throws Exception {
        var cluster = new TestCluster(home);
        cluster.overrides.putAll(overrides);
        cluster.usesSecondDirectory = true;
        cluster.startAll();
        return cluster;
    }

    /** Replaces the disk with the metadata by an empty one. Precondition: the node is not running. */
    public void replaceFirstDisk(int id) throws IOException {
        Files.move(directory(id), home.resolve("old-disk-" + id));
        DirectoryIdentity.format(directory(id), clusterId, id, Uuid.random());
    }

    /** The log directory of a node that does not contain the metadata. */
    public Path secondDirectory(int id) {
        return home.resolve("node-" + id + "-second");
    }

    private Path directory(int id) {
        return home.resolve("node-" + id);
    }

    /**
     * Starts the nodes that are not running. They start at the same time, because a node becomes ready only when two
     * are running.
     */
    public void startAll() throws Exception {
        var starting = new TreeMap<Integer, CompletableFuture<TestBroker>>();
        for (int id = 1; id <= NODES; id++) {
            if (!running.containsKey(id)) {
                int node = id;
                starting.put(id, CompletableFuture.supplyAsync(() -> startNode(node), task -> {
                    var thread = new Thread(task, "start-" + node);
                    thread.setDaemon(true);
                    thread.start();
                }));
            }
        }
        for (var node : starting.entrySet()) {
            running.put(node.getKey(), node.getValue().get(START_S, TimeUnit.SECONDS));
        }
    }

    private TestBroker startNode(int id) {
        var settings = new LinkedHashMap<>(overrides);
        settings.put("node.id", Integer.toString(id));
        settings.put("broker.rack", "rack-" + id);
        settings.put("listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:" + controllerPorts.get(id - 1));
        if (usesSecondDirectory) {
            settings.put("log.dirs", directory(id) + "," + secondDirectory(id));
        }
        try {
            return TestBroker.start(directory(id), settings);
        } catch (Exception e) {
            throw new IllegalStateException("node " + id + " does not start", e);
        }
    }

    /** Starts a further node, which is a broker only. */
    public TestBroker addBroker(int id) throws Exception {
        return addBroker(id, Map.of());
    }

    public TestBroker addBroker(int id, Map<String, String> ownSettings) throws Exception {
        if (!Files.exists(directory(id))) {
            DirectoryIdentity.format(directory(id), clusterId, id, Uuid.random());
        }
        var settings = new LinkedHashMap<>(overrides);
        settings.putAll(ownSettings);
        settings.put("process.roles", "broker");
        settings.put("node.id", Integer.toString(id));
        settings.put("listeners", "PLAINTEXT://127.0.0.1:0");
        var broker = TestBroker.start(directory(id), settings);
        running.put(id, broker);
        return broker;
    }

    /** Stops a node cleanly. */
    public void stop(int id) {
        running.remove(id).close();
    }

    /** The running nodes, by id. */
    public Map<Integer, TestBroker> running() {
        return running;
    }

    /**
     * Waits until each running node knows these topics. The node that created them does, but the others get the
     * metadata a moment later.
     */
    public void awaitTopics(String... names) throws Exception {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_S);
        for (var node : running.values()) {
            // An admin client might ask another node.
            try (var client = new RawClient(node.port())) {
                while (!topics(client).containsAll(List.of(names))) {
                    if (System.nanoTime() > deadlineNanos) {
                        throw new IllegalStateException(
                                node.bootstrapServers() + " does not know " + String.join(", ", names));
                    }
                    TimeUnit.MILLISECONDS.sleep(5);
                }
            }
        }
    }

    private static List<String> topics(RawClient client) throws Exception {
        var everything = new MetadataRequest().topics(null);
        return client.call(everything, 12, MetadataResponse.class).topics().stream()
                .map(MetadataResponse.MetadataResponseTopic::name)
                .toList();
    }

    public String bootstrapServers() {
        return running.values().stream().map(TestBroker::bootstrapServers).collect(Collectors.joining(","));
    }

    @Override
    public void close() {
        var closing = running.values().stream()
                .map(node -> CompletableFuture.runAsync(node::close))
                .toArray(CompletableFuture<?>[]::new);
        running.clear();
        CompletableFuture.allOf(closing).join();
    }
}
