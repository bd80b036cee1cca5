package io.barnabas.broker.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import io.barnabas.broker.format.DirectoryIdentity;
import io.barnabas.harness.FreePorts;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.DescribeClusterRequest;
import io.barnabas.protocol.message.DescribeClusterResponse;
import io.barnabas.storage.testing.Wait;

/** Nodes of one cluster in this JVM, each of which a test starts with a configuration of its own. Ids begin at 1. */
public final class TestNodes implements AutoCloseable {
    private static final long DEADLINE_S = 90;

    private final Path home;
    private final String clusterId = Uuid.random().toString();
    private final List<Integer> ports;
    private final Map<Integer, CompletableFuture<TestBroker>> started = new TreeMap<>();

    public TestNodes(Path home, int count) throws IOException {
        this.home = home;
        ports = FreePorts.take(2 * count);
    }

    public int brokerPort(int id) {
        return ports.get(2 * id - 2);
    }

    public int controllerPort(int id) {
        return ports.get(2 * id - 1);
    }

    /** A value for {@code controller.quorum.voters}. */
    public String voters(int... ids) {
        return Arrays.stream(ids)
                .mapToObj(id -> id + "@127.0.0.1:" + controllerPort(id))
                .collect(Collectors.joining(","));
    }

    /** Begins to start a node, which is formatted if it is new. {@link #node} waits for it. */
    public void start(int id, Map<String, String> overrides) throws IOException {
        var directory = home.resolve("node-" + id);
        if (!Files.exists(directory)) {
            DirectoryIdentity.format(directory, clusterId, id, Uuid.random());
        }
        var settings = new HashMap<String, String>();
        settings.put("node.id", Integer.toString(id));
        settings.put(
                "listeners",
                "PLAINTEXT://127.0.0.1:" + brokerPort(id) + ",CONTROLLER://127.0.0.1:" + controllerPort(id));
        settings.putAll(overrides);
        var node = new CompletableFuture<TestBroker>();
        started.put(id, node);
        var thread = new Thread(
                () -> {
                    try {
                        node.complete(TestBroker.start(directory, settings));
                    } catch (Exception e) {
                        node.completeExceptionally(e);
                    }
                },
                "start-" + id);
        thread.setDaemon(true);
        thread.start();
    }

    /** Waits until a node serves clients. */
    public TestBroker node(int id) throws Exception {
        return started.get(id).get(DEADLINE_S, TimeUnit.SECONDS);
    }

    public void stop(int id) throws Exception {
        node(id).close();
        started.remove(id);
    }

    /** The voters and the active controller, as the controller of one node knows them. */
    public DescribeClusterResponse controllers(int id) throws IOException {
        try (var client = new RawClient(controllerPort(id))) {
            return client.call(new DescribeClusterRequest().endpointType((byte) 2), 1, DescribeClusterResponse.class);
        }
    }

    public static void await(String what, Callable<Boolean> condition) throws Exception {
        Wait.until(what, Duration.ofSeconds(DEADLINE_S), condition);
    }

    /** Stops the nodes. Those that still wait for a controller stop if they ever get one. */
    @Override
    public void close() {
        var closing = started.values().stream()
                .filter(node -> !node.isCompletedExceptionally())
                .map(node -> Map.entry(
                        node.isDone(), node.thenAcceptAsync(TestBroker::close, task -> new Thread(task).start())))
                .toList();
        closing.stream().filter(Map.Entry::getKey).forEach(node -> node.getValue()
                .join());
    }
}
