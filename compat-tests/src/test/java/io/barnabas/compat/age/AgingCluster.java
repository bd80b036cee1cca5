package io.barnabas.compat.age;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;

import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.ChildCluster;
import io.barnabas.compat.cluster.Extras;
import io.barnabas.compat.cluster.Product;
import io.barnabas.compat.cluster.Role;
import io.barnabas.compat.releases.Build;
import io.barnabas.harness.FreePorts;
import io.barnabas.storage.testing.Wait;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The three nodes of a run, and the clients for them. */
final class AgingCluster implements AutoCloseable {
    /** The listener on which clients log in. */
    static final String USERS = "USERS";

    static final Duration PATIENCE = Duration.ofMinutes(3);
    /** About two days of a topic. Compaction joins segments up to this size, and retention deletes only whole ones. */
    static final int SEGMENT_BYTES = 4096;
    /** A batch must fit into a segment. */
    static final int BATCH_BYTES = 1024;

    private static final int NODES = 3;

    private final Timescale time;
    private final ChildCluster nodes;
    private final List<Integer> httpPorts;
    private final Admin admin;

    private AgingCluster(Timescale time, ChildCluster nodes, List<Integer> httpPorts) {
        this.time = time;
        this.nodes = nodes;
        this.httpPorts = httpPorts;
        admin = Admin.create(clientSettings());
    }

    /** @param store the folder for tiering and backups; with it, the node that is never restarted has a registry */
    static AgingCluster start(Product product, Timescale time, Path home, Optional<Path> store) throws IOException {
        var settings =
                store.map(folder -> ScaledSettings.withStore(time, folder)).orElseGet(() -> ScaledSettings.of(time));
        var nodes = Extras.NONE
                .withListener(USERS, "SASL_PLAINTEXT")
                // Otherwise a full collection leaves some garbage, which would count as live.
                .withJvmOption("-XX:MarkSweepDeadRatio=0")
                .prepare(product, home, Collections.nCopies(NODES, Role.BOTH), null, settings);
        var ports = FreePorts.take(2);
        nodes.get(0).configure(Map.of("admin.listeners", "127.0.0.1:" + ports.get(0)));
        if (store.isPresent()) {
            nodes.get(0).configure(Map.of("schema.registry.listeners", "http://127.0.0.1:" + ports.get(1)));
            // The cache of the uploads' indexes is a share of the heap, and must be full in the first half.
            nodes.forEach(node -> node.addJvmOption("-Xmx128m"));
            // Only a distribution has the libraries for schemas.
            if (System.getProperty("barnabas.home") == null) {
                var distribution = Build.in(Build.SOURCES).distribution();
                nodes.forEach(node -> node.install(distribution));
            }
        }
        return new AgingCluster(time, ChildCluster.started(nodes), ports);
    }

    Timescale time() {
        return time;
    }

    ChildCluster nodes() {
        return nodes;
    }

    /** The node whose process lives through the run. */
    ChildBroker survivor() {
        return nodes.node(1);
    }

    URI metrics() {
        return URI.create("http://127.0.0.1:" + httpPorts.get(0) + "/metrics");
    }

    URI registry() {
        return URI.create("http://127.0.0.1:" + httpPorts.get(1));
    }

    Admin admin() {
        return admin;
    }

    Map<String, Object> clientSettings() {
        return new HashMap<>(Map.of(
                "bootstrap.servers", nodes.bootstrapServers(), "metric.reporters", "", "enable.metrics.push", false));
    }

    KafkaProducer<String, String> producer(Map<String, Object> overrides) {
        var settings = clientSettings();
        settings.put("batch.size", BATCH_BYTES);
        settings.put("retry.backoff.ms", 20);
        settings.putAll(overrides);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    KafkaConsumer<String, String> consumer(Map<String, Object> overrides) {
        var settings = clientSettings();
        settings.put("isolation.level", "read_committed");
        settings.put("auto.offset.reset", "earliest");
        settings.putAll(overrides);
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    /** Creates a topic with one partition, and small segments. Its name decides which node should lead it. */
    void createTopic(String name, String cleanupPolicy, Map<String, String> overrides) {
        var configs = new HashMap<>(overrides);
        configs.put("cleanup.policy", cleanupPolicy);
        configs.put("internal.segment.bytes", Integer.toString(SEGMENT_BYTES));
        var replicas = new ArrayList<>(List.of(1, 2, 3));
        Collections.rotate(replicas, name.hashCode());
        var topic = new NewTopic(name, Map.of(0, replicas)).configs(configs);
        change(admin -> admin.createTopics(List.of(topic)).all(), TopicExistsException.class);
    }

    /**
     * Makes a change, again if its outcome is unknown, as after a failover of the controller.
     *
     * @param doneAlready the errors that the second attempt gets if the first has worked
     */
    void change(Function<Admin, KafkaFuture<?>> request, Class<?>... doneAlready) {
        Wait.until("the change is made", PATIENCE, () -> {
            try {
                request.apply(admin).get();
                return true;
            } catch (ExecutionException e) {
                boolean isDone = List.of(doneAlready).contains(e.getCause().getClass());
                // A member that could not leave its group stays until its session ends.
                if (isDone
                        || e.getCause() instanceof RetriableException
                        || e.getCause() instanceof GroupNotEmptyException) {
                    return isDone;
                }
                throw e;
            }
        });
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
        nodes.close();
    }
}
