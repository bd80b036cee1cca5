package io.barnabas.broker.history;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import io.barnabas.broker.Broker;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.QuorumVoter;
import io.barnabas.broker.controlplane.quorum.InitialVoters;
import io.barnabas.broker.format.DirectoryIdentity;
import io.barnabas.harness.FreePorts;
import io.barnabas.protocol.Uuid;
import io.barnabas.storage.file.RealDisk;
import io.barnabas.storage.testing.Wait;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Nodes in this JVM whose volumes a test can save, empty and restore. */
final class Nodes implements AutoCloseable {
    static final long PATIENCE_S = 90;

    private final Path home;
    private final Map<Integer, String> roles;
    private final String clusterId = Uuid.random().toString();
    private final Map<Integer, Integer> controllerPorts = new TreeMap<>();
    private final Map<Integer, Integer> brokerPorts = new TreeMap<>();
    private final Map<Integer, CompletableFuture<Broker>> running = new TreeMap<>();
    private final Map<Integer, Boolean> fatal = new ConcurrentHashMap<>();
    private final Map<String, String> overrides = new HashMap<>();
    private boolean isDynamic;

    /** @param roles {@code process.roles} by node id */
    Nodes(Path home, Map<Integer, String> roles) throws IOException {
        this.home = home;
        this.roles = roles;
        for (int id : roles.keySet()) {
            if (roles.get(id).contains("controller")) {
                controllerPorts.put(id, FreePorts.take(1).get(0));
            }
            brokerPorts.put(id, FreePorts.take(1).get(0));
            empty(id);
        }
    }

    /** Applies to the nodes that start from now on. */
    void set(String key, String value) {
        overrides.put(key, value);
    }

    /** Gives a controller another port, which only the nodes know that start from now on. */
    void moveController(int id) {
        controllerPorts.put(id, FreePorts.take(1).get(0));
    }

    Path volume(int id) {
        return home.resolve("node-" + id);
    }

    void empty(int id) throws IOException {
        new RealDisk().deleteRecursively(volume(id));
        DirectoryIdentity.format(volume(id), clusterId, id, Uuid.random());
    }

    /** Empties a volume, and formats it for a quorum whose voters can change, like all nodes from now on. */
    void emptyForDynamicQuorum(int id, boolean withInitialControllers) throws IOException {
        isDynamic = true;
        empty(id);
        var voters = controllerPorts.entrySet().stream()
                .map(voter -> new QuorumVoter(voter.getKey(), "127.0.0.1", voter.getValue()))
                .toList();
        InitialVoters.write(config(id), withInitialControllers ? voters : List.of());
    }

    void save(int id, String name) throws IOException {
        copy(volume(id), home.resolve(name + "-" + id));
    }

    void restore(int id, String name) throws IOException {
        copy(home.resolve(name + "-" + id), volume(id));
    }

    static void copy(Path from, Path to) throws IOException {
        new RealDisk().deleteRecursively(to);
        try (var files = Files.walk(from)) {
            for (var file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        }
    }

    /** Starts nodes, and waits until all of them serve. */
    void start(int... ids) throws Exception {
        launch(ids);
        for (int id : ids) {
            node(id);
        }
    }

    /** Starts nodes without waiting for them. */
    void launch(int... ids) {
        for (int id : ids) {
            var config = config(id);
            fatal.remove(id);
            running.put(
                    id, CompletableFuture.supplyAsync(() -> Broker.start(config, () -> fatal.put(id, true)), task -> {
                        var thread = new Thread(task, "start-" + id);
                        thread.setDaemon(true);
                        thread.start();
                    }));
        }
    }

    /** Waits for the start of a node, and throws if it fails. */
    Broker node(int id) throws Exception {
        return running.get(id).get(PATIENCE_S, TimeUnit.SECONDS);
    }

    boolean isStarting(int id) {
        return !running.get(id).isDone();
    }

    /** Whether the node has asked to end its process. */
    boolean hasGivenUp(int id) {
        return fatal.containsKey(id);
    }

    void stop(int... ids) {
        for (int id : ids) {
            running.remove(id)
                    .thenAccept(Broker::close)
                    .exceptionally(failed -> null)
                    .join();
        }
    }

    private BrokerConfig config(int id) {
        var listeners = new ArrayList<String>();
        if (roles.get(id).contains("broker")) {
            listeners.add("PLAINTEXT://127.0.0.1:" + brokerPorts.get(id));
        }
        if (controllerPorts.containsKey(id)) {
            listeners.add("CONTROLLER://127.0.0.1:" + controllerPorts.get(id));
        }
        var settings = new HashMap<String, String>();
        settings.put("node.id", Integer.toString(id));
        settings.put("process.roles", roles.get(id));
        settings.put("listeners", String.join(",", listeners));
        settings.put("controller.listener.names", "CONTROLLER");
        settings.put(
                isDynamic ? "controller.quorum.bootstrap.servers" : "controller.quorum.voters",
                controllerPorts.entrySet().stream()
                        .map(voter -> (isDynamic ? "" : voter.getKey() + "@") + "127.0.0.1:" + voter.getValue())
                        .collect(Collectors.joining(",")));
        settings.put("admin.listeners", "");
        settings.put("log.dirs", volume(id).toString());
        settings.putAll(overrides);
        return BrokerConfig.of(settings);
    }

    private Map<String, Object> client(int broker) throws Exception {
        return Map.of("bootstrap.servers", "127.0.0.1:" + node(broker).port("PLAINTEXT"));
    }

    Admin admin(int broker) throws Exception {
        return Admin.create(client(broker));
    }

    /** Creates a topic with one partition. */
    void create(String topic, Integer... replicas) throws Exception {
        try (var admin = admin(replicas[0])) {
            admin.createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(replicas)))))
                    .all()
                    .get(PATIENCE_S, TimeUnit.SECONDS);
        }
    }

    /** Writes with a new idempotent producer. */
    void write(int broker, String topic, String... values) throws Exception {
        try (var producer = new KafkaProducer<>(client(broker), new StringSerializer(), new StringSerializer())) {
            for (var value : values) {
                producer.send(new ProducerRecord<>(topic, value)).get(PATIENCE_S, TimeUnit.SECONDS);
            }
        }
    }

    /** Waits for at least {@code count} records. */
    List<String> read(int broker, String topic, int count) throws Exception {
        var partitions = List.of(new TopicPartition(topic, 0));
        try (var consumer = new KafkaConsumer<>(client(broker), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            var values = new ArrayList<String>();
            await("the records of " + topic, () -> {
                consumer.poll(Duration.ofMillis(50)).forEach(found -> values.add(found.value()));
                return values.size() >= count;
            });
            return values;
        }
    }

    /** The names of the directories that begin with the name of a topic. */
    List<String> directories(int id, String topic) throws IOException {
        return new RealDisk()
                .list(volume(id)).stream()
                        .filter(name -> name.startsWith(topic + "-"))
                        .toList();
    }

    static void await(String what, Callable<Boolean> condition) throws Exception {
        Wait.until(what, Duration.ofSeconds(PATIENCE_S), condition);
    }

    @Override
    public void close() {
        // Brokers go first, because they need a controller for their shutdown.
        var ids = new ArrayList<>(running.keySet());
        ids.removeIf(this::isStarting);
        ids.stream().filter(id -> !controllerPorts.containsKey(id)).forEach(this::stop);
        ids.stream().filter(controllerPorts::containsKey).forEach(this::stop);
    }
}
