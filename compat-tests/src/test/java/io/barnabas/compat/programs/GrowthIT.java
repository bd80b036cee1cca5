package io.barnabas.compat.programs;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.barnabas.broker.Broker;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.controlplane.quorum.InitialVoters;
import io.barnabas.broker.format.DirectoryIdentity;
import io.barnabas.compat.differential.Connection;
import io.barnabas.harness.FreePorts;
import io.barnabas.protocol.Uuid;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A cluster grows from one node to three and then to five, with the tools of Apache Kafka. Meanwhile, a producer
 * writes and must see no error.
 */
@Tag("long")
@Tag("suite-cluster")
class GrowthIT {
    private static final int CONTROLLERS = 3;

    @TempDir
    private Path home;

    private final String clusterId = Uuid.random().toString();
    private final Map<Integer, Broker> nodes = new TreeMap<>();
    private List<Integer> controllerPorts;

    @AfterEach
    void stop() {
        List.copyOf(nodes.values()).parallelStream().forEach(Broker::close);
    }

    private void start(int id) throws Exception {
        boolean isController = id <= CONTROLLERS;
        var properties = new TreeMap<String, String>();
        properties.put("process.roles", isController ? "broker,controller" : "broker");
        properties.put("node.id", Integer.toString(id));
        properties.put(
                "controller.quorum.bootstrap.servers",
                controllerPorts.stream().map(port -> "localhost:" + port).collect(Collectors.joining(",")));
        properties.put(
                "listeners",
                "PLAINTEXT://localhost:0"
                        + (isController ? ",CONTROLLER://localhost:" + controllerPorts.get(id - 1) : ""));
        properties.put("controller.listener.names", "CONTROLLER");
        properties.put("log.dirs", home.resolve("node-" + id).toString());
        properties.put("admin.listeners", "");
        properties.put("offsets.topic.num.partitions", "3");
        properties.put("offsets.topic.replication.factor", "1");
        Files.write(
                file(id), properties.entrySet().stream().map(Object::toString).toList());
        var config = BrokerConfig.load(file(id), Map.of());
        if (isController && id > 1) {
            InitialVoters.write(config, List.of());
        }
        DirectoryIdentity.format(config.logDirs().get(0), clusterId, id, Uuid.random());
        nodes.put(id, Broker.start(config, () -> {}));
        Waiting.until("all nodes know each other", Duration.ofSeconds(60), () -> nodes.values().stream()
                .allMatch(node -> knownBrokers(node) == nodes.size()));
    }

    private static int knownBrokers(Broker node) {
        try (var connection = new Connection(node.port("PLAINTEXT"))) {
            var response = (MetadataResponseData)
                    connection.exchange(new MetadataRequestData().setTopics(List.of()), (short) 12);
            return response.brokers().size();
        }
    }

    private Path file(int id) {
        return home.resolve("node-" + id + ".properties");
    }

    private String run(Program program, String... arguments) {
        var all = new ArrayList<>(
                List.of("--bootstrap-server", "localhost:" + nodes.get(1).port("PLAINTEXT")));
        all.addAll(List.of(arguments));
        var outcome = InThisJvm.run(program, "", all.toArray(String[]::new));
        assertEquals(0, outcome.status(), () -> program + " " + all + ": " + outcome);
        return outcome.out();
    }

    private void execute(String plan) throws Exception {
        var file = home.resolve("plan.json");
        Files.writeString(file, plan);
        run(
                Program.REASSIGN_PARTITIONS,
                "--execute",
                "--throttle",
                "50000000",
                "--reassignment-json-file",
                file.toString());
        Waiting.until("the partitions have moved", Duration.ofSeconds(120), () -> {
            var progress = run(Program.REASSIGN_PARTITIONS, "--verify", "--reassignment-json-file", file.toString());
            return !progress.contains("in progress") && progress.contains("is complete");
        });
    }

    /** Writes at most 10 MB per second, a fifth of the throttle, so that new replicas can catch up. */
    private static final class Load implements AutoCloseable {
        private final AtomicBoolean isOver = new AtomicBoolean();
        private final AtomicReference<Exception> error = new AtomicReference<>();
        private final AtomicInteger acknowledged = new AtomicInteger();
        private final Thread thread;

        Load(String bootstrapServers) {
            thread = new Thread(() -> write(bootstrapServers), "load");
            thread.start();
        }

        private void write(String bootstrapServers) {
            var settings = Map.<String, Object>of("bootstrap.servers", bootstrapServers, "acks", "all", "linger.ms", 5);
            try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
                while (!isOver.get()) {
                    var sent = IntStream.range(0, 50)
                            .mapToObj(
                                    i -> producer.send(new ProducerRecord<>("orders", i % 3, null, "x".repeat(1_000))))
                            .toList();
                    for (var record : sent) {
                        record.get();
                        acknowledged.incrementAndGet();
                    }
                    TimeUnit.MILLISECONDS.sleep(5);
                }
            } catch (Exception e) {
                error.set(e);
            }
        }

        @Override
        public void close() throws InterruptedException {
            isOver.set(true);
            thread.join();
            assertNull(error.get());
        }
    }

    @Test
    @Timeout(400)
    void oneNodeBecomesThreeAndThenFive() throws Exception {
        InThisJvm.quiet();
        controllerPorts = FreePorts.take(CONTROLLERS);
        start(1);
        run(Program.TOPICS, "--create", "--topic", "orders", "--partitions", "3", "--replication-factor", "1");
        try (var load = new Load("localhost:" + nodes.get(1).port("PLAINTEXT"))) {
            for (int id = 2; id <= CONTROLLERS; id++) {
                start(id);
                run(Program.METADATA_QUORUM, "--command-config", file(id).toString(), "add-controller");
            }
            var quorum = run(Program.METADATA_QUORUM, "describe", "--replication");
            assertEquals(
                    CONTROLLERS,
                    quorum.lines()
                            .filter(line ->
                                    line.contains("Leader") && !line.startsWith("NodeId") || line.contains("Follower"))
                            .count(),
                    quorum);
            run(Program.CONSOLE_CONSUMER, "--topic", "orders", "--group", "g", "--max-messages", "1");
            var spread = List.of(List.of(1, 2, 3), List.of(2, 3, 1), List.of(3, 1, 2));
            execute(plan("__consumer_offsets", spread));
            execute(plan("orders", spread));

            start(4);
            start(5);
            var topics = home.resolve("topics.json");
            Files.writeString(topics, "{\"version\":1,\"topics\":[{\"topic\":\"orders\"}]}");
            var proposal = run(
                    Program.REASSIGN_PARTITIONS,
                    "--generate",
                    "--topics-to-move-json-file",
                    topics.toString(),
                    "--broker-list",
                    "1,2,3,4,5");
            assertTrue(proposal.contains("Proposed partition reassignment configuration"), proposal);
            execute(plan("orders", List.of(List.of(4, 5, 1), List.of(5, 4, 2), List.of(4, 5, 3))));

            load.close();
            var offsets = run(Program.GET_OFFSETS, "--topic", "orders");
            assertEquals(
                    load.acknowledged.get(),
                    offsets.lines()
                            .mapToInt(line -> Integer.parseInt(line.substring(line.lastIndexOf(':') + 1)))
                            .sum(),
                    offsets);
        }
    }

    /** @param replicas the replicas of each partition */
    private static String plan(String topic, List<List<Integer>> replicas) {
        return IntStream.range(0, replicas.size())
                .mapToObj(partition -> "{\"topic\":\"" + topic + "\",\"partition\":" + partition + ",\"replicas\":"
                        + replicas.get(partition) + "}")
                .collect(Collectors.joining(",", "{\"version\":1,\"partitions\":[", "]}"));
    }
}
