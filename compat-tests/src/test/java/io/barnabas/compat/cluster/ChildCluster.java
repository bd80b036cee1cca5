package io.barnabas.compat.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Nodes of one product, each in a JVM of its own. Unless the caller prepares others, they are three, each is a broker and
 * controller, and the ids are 1 to 3.
 */
public final class ChildCluster implements AutoCloseable {
    private static final int NODES = 3;

    private final List<ChildBroker> nodes;

    private ChildCluster(List<ChildBroker> nodes) {
        this.nodes = nodes;
    }

    public static ChildCluster started(Product product, Path home, Map<String, String> overrides) throws IOException {
        return started(product, home, null, overrides);
    }

    /** @param release whose feature levels the cluster begins with, such as 4.3; null for the latest */
    public static ChildCluster started(Product product, Path home, String release, Map<String, String> overrides)
            throws IOException {
        return started(ChildBroker.cluster(product, home, NODES, release, overrides, ChildBroker.FOR_LITTLE_WORK));
    }

    /** Starts nodes that are formatted. */
    public static ChildCluster started(List<ChildBroker> nodes) throws IOException {
        var cluster = new ChildCluster(nodes);
        try {
            for (var node : cluster.nodes) {
                node.launch();
            }
            for (var node : cluster.nodes) {
                node.awaitStart();
            }
        } catch (IOException | RuntimeException e) {
            cluster.close();
            throw e;
        }
        return cluster;
    }

    /** The nodes in the order of their ids, including stopped ones. */
    public List<ChildBroker> nodes() {
        return nodes;
    }

    public ChildBroker node(int id) {
        return nodes.get(id - 1);
    }

    /** The addresses of all nodes. */
    public String bootstrapServers() {
        return nodes.stream().map(ChildBroker::bootstrapServers).collect(Collectors.joining(","));
    }

    /** The addresses of all nodes on one of the listeners of {@link Extras}. */
    public String bootstrapServers(String listener) {
        return nodes.stream().map(node -> node.bootstrapServers(listener)).collect(Collectors.joining(","));
    }

    /** Whether every partition, including those of internal topics, has three replicas in sync. */
    public boolean isInSync(Admin admin) throws ExecutionException, InterruptedException {
        var options = new ListTopicsOptions().listInternal(true);
        try {
            return admin.describeTopics(admin.listTopics(options).names().get()).allTopicNames().get().values().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .allMatch(partition -> partition.isr().size() == NODES);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof UnknownTopicOrPartitionException) {
                // The node that responded does not know a new topic yet.
                return false;
            }
            throw e;
        }
    }

    @Override
    public void close() {
        nodes.forEach(ChildBroker::close);
    }
}
