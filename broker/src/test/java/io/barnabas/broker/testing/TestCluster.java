package io.barnabas.broker.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.format.DirectoryIdentity;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.DescribeClusterRequest;
import io.barnabas.protocol.message.DescribeClusterResponse;
import io.barnabas.protocol.message.MetadataRequest;
import io.barnabas.protocol.message.MetadataResponse;

/** The nodes of a {@link ClusterPlan} in this JVM. A change of the plan applies to a node from its next start on. */
public final class TestCluster implements AutoCloseable {
    private static final long START_S = 120;

    private final ClusterPlan plan;
    private final String clusterId = Uuid.random().toString();
    private final Map<Integer, CompletableFuture<TestBroker>> launched = new ConcurrentSkipListMap<>();

    private Map<String, String> defaults = TestBroker.DEFAULTS;
    private IntConsumer onFatal = id -> TestBroker.isUseless();

    /** Formats the directories of a new cluster, and starts no node. */
    public TestCluster(ClusterPlan plan) throws IOException {
        this.plan = plan;
        for (int id : plan.ids()) {
            format(id);
        }
    }

    /** Starts three nodes with the ids 1 to 3 in the racks rack-1 to rack-3. Each is broker and controller. */
    public static TestCluster start(Path home, Map<String, String> overrides) throws Exception {
        return startThree(new ClusterPlan(home).set(overrides));
    }

    /** Like {@link #start(Path, Map)}, with two log directories for each node. */
    public static TestCluster startWithTwoDisks(Path home, Map<String, String> overrides) throws Exception {
        return startThree(new ClusterPlan(home).set(overrides).disks("node-{id}", "node-{id}-second"));
    }

    private static TestCluster startThree(ClusterPlan plan) throws Exception {
        plan.combined(1, 2, 3).host(ClusterPlan.CONTROLLER, "localhost").changingBrokerPorts();
        plan.ids().forEach(id -> plan.setOn(id, Map.of("broker.rack", "rack-" + id)));
        var cluster = new TestCluster(plan);
        cluster.startAll();
        return cluster;
    }

    /** Leaves out the settings of {@link TestBroker}, except that the nodes open no admin listener. */
    public TestCluster withKafkaDefaults() {
        defaults = Map.of("admin.listeners", "");
        return this;
    }

    /** Passes the id of a node that cannot go on to this action, instead of throwing an error on the node's thread. */
    public TestCluster onFatal(IntConsumer action) {
        onFatal = action;
        return this;
    }

    public ClusterPlan plan() {
        return plan;
    }

    /** The configuration that a node gets at its next start. */
    public BrokerConfig config(int id) {
        return config(id, Map.of());
    }

    private BrokerConfig config(int id, Map<String, String> overrides) {
        var settings = new LinkedHashMap<>(defaults);
        settings.putAll(plan.settings(id));
        settings.putAll(overrides);
        return BrokerConfig.of(settings);
    }

    /** Formats those log directories of a node that are not formatted. A test may have put other files there. */
    public void format(int id) throws IOException {
        for (var directory : plan.logDirs(id)) {
            if (!Files.exists(directory.resolve("meta.properties"))) {
                DirectoryIdentity.format(directory, clusterId, id, Uuid.random());
            }
        }
    }

    /** The log directory of a node that contains the metadata. */
    public Path directory(int id) {
        return plan.logDirs(id).get(0);
    }

    /** The log directory of a node that does not contain the metadata. */
    public Path secondDirectory(int id) {
        return plan.logDirs(id).get(1);
    }

    /** Replaces the disk with the metadata by an empty one. Precondition: the node is not running. */
    public void replaceFirstDisk(int id) throws IOException {
        Files.move(directory(id), directory(id).resolveSibling("old-disk-" + id));
        DirectoryIdentity.format(directory(id), clusterId, id, Uuid.random());
    }

    /** Starts the nodes that are not running, and waits until all of them serve. */
    public void startAll() throws Exception {
        start(plan.ids().stream().mapToInt(id -> id).toArray());
    }

    /** Starts nodes at the same time, because none becomes ready without a majority of the voters, and waits for them. */
    public void start(int... ids) throws Exception {
        launch(ids);
        for (int id : ids) {
            node(id);
        }
    }

    /** Starts a node with further settings, which apply to this start only, and waits for it. */
    public TestBroker start(int id, Map<String, String> overrides) throws Exception {
        launch(id, overrides);
        return node(id);
    }

    /** Begins to start those of the nodes that neither run nor start. {@link #node} waits for one. */
    public void launch(int... ids) throws IOException {
        for (int id : ids) {
            if (!launched.containsKey(id) || launched.get(id).isCompletedExceptionally()) {
                launch(id, Map.of());
            }
        }
    }

    /** Begins to start a node with further settings, which apply to this start only. */
    public void launch(int id, Map<String, String> overrides) throws IOException {
        if (!Files.exists(directory(id))) {
            format(id);
        }
        var config = config(id, overrides);
        launched.put(
                id,
                CompletableFuture.supplyAsync(
                        () -> TestBroker.start(config, () -> onFatal.accept(id)), newThread("start-" + id)));
    }

    /** Starts a further node, which is a broker only. */
    public TestBroker addBroker(int id) throws Exception {
        return addBroker(id, Map.of());
    }

    public TestBroker addBroker(int id, Map<String, String> ownSettings) throws Exception {
        plan.brokers(id);
        return start(id, ownSettings);
    }

    /** Waits until a launched node serves. If its start fails, the reason is the cause of the exception. */
    public TestBroker node(int id) throws Exception {
        return launched.get(id).get(START_S, TimeUnit.SECONDS);
    }

    public boolean isStarting(int id) {
        return !launched.get(id).isDone();
    }

    /** Stops nodes cleanly, one after the other. */
    public void stop(int... ids) {
        for (int id : ids) {
            launched.remove(id).orTimeout(START_S, TimeUnit.SECONDS).join().close();
        }
    }

    /** The nodes that are running now, by id. */
    public Map<Integer, TestBroker> running() {
        var running = new TreeMap<Integer, TestBroker>();
        launched.forEach((id, node) -> {
            if (node.isDone() && !node.isCompletedExceptionally()) {
                running.put(id, node.join());
            }
        });
        return running;
    }

    /** The voters and the active controller, as the controller of one node knows them. */
    public DescribeClusterResponse controllers(int id) throws IOException {
        try (var client = new RawClient(plan.controllerPort(id))) {
            return client.call(new DescribeClusterRequest().endpointType((byte) 2), 1, DescribeClusterResponse.class);
        }
    }

    /**
     * Waits until each running node knows these topics. The node that created them does, but the others get the
     * metadata a moment later.
     */
    public void awaitTopics(String... names) throws Exception {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_S);
        for (var node : running().values()) {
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
        return running().values().stream().map(TestBroker::bootstrapServers).collect(Collectors.joining(","));
    }

    /** Stops all nodes. Those that still wait for a controller stop if they ever get one. */
    @Override
    public void close() {
        var running = running();
        launched.keySet().removeAll(running.keySet());
        launched.values().forEach(node -> node.thenAcceptAsync(TestBroker::close, newThread("stop-late")));
        launched.clear();
        // Brokers go first, because they need a controller for their shutdown.
        try {
            closeTogether(running, id -> !plan.isController(id));
        } finally {
            closeTogether(running, plan::isController);
        }
    }

    private static void closeTogether(Map<Integer, TestBroker> nodes, Predicate<Integer> chosen) {
        CompletableFuture.allOf(nodes.keySet().stream()
                        .filter(chosen)
                        .map(id -> CompletableFuture.runAsync(nodes.get(id)::close, newThread("stop-" + id)))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    private static Executor newThread(String name) {
        return task -> {
            var thread = new Thread(task, name);
            thread.setDaemon(true);
            thread.start();
        };
    }
}
