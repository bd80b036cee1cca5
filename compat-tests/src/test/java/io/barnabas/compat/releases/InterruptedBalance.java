package io.barnabas.compat.releases;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.barnabas.compat.mirror.Side;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * {@code cluster balance} was killed while its moves were throttled. Release 0.3.0 leaves its throttle in the configs,
 * until a job takes over its note. A job throttles without configs.
 */
final class InterruptedBalance implements ReleasedState {
    /** The brokers must have this as {@code replica.fetch.max.bytes}. */
    static final int RECORD_BYTES = 20_000;

    private static final String TOPIC = "uneven";
    private static final int PARTITIONS = 4;
    /** The lowest throttle lets one fetch pass in ten seconds. With one record in each, a move outlasts the test. */
    private static final int RECORDS = 200;

    private static final String RATE = "leader.replication.throttled.rate";

    private final Side cluster;
    private List<Integer> brokers;
    private Map<String, String> throttlesBefore;
    private List<String> records;

    InterruptedBalance(Side cluster) {
        this.cluster = cluster;
    }

    @Override
    public void create(BuildCommands release) throws Exception {
        Side.await(
                "all brokers are registered",
                () -> brokerIds().size() == cluster.nodes().size());
        brokers = brokerIds();
        fillAllButTheLastBroker();
        var own = new AlterConfigOp(new ConfigEntry(RATE, "987654321"), AlterConfigOp.OpType.SET);
        cluster.admin()
                .incrementalAlterConfigs(Map.of(broker(brokers.get(0)), List.of(own)))
                .all()
                .get();
        throttlesBefore = Map.of(RATE + " of " + brokers.get(0), "987654321");
        Side.await("the operator's throttle is set", () -> throttles().equals(throttlesBefore));
        release.interrupt("cluster balance --rate 1K --yes", out -> out.contains("\"progress\""), this::isMoving);
        Side.await(
                "the configs have changed only if a note says so",
                () -> hasNote() != throttles().equals(throttlesBefore));
    }

    private void fillAllButTheLastBroker() throws Exception {
        var replicas = new HashMap<Integer, List<Integer>>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            replicas.put(partition, brokers.subList(0, brokers.size() - 1));
        }
        cluster.createTopic(new NewTopic(TOPIC, replicas));
        // The id of an idempotent producer would stand in the way of a migration.
        try (var producer = cluster.producer(Map.of("enable.idempotence", false))) {
            var sent = IntStream.range(0, PARTITIONS * RECORDS)
                    .mapToObj(i -> new ProducerRecord<>(TOPIC, i % PARTITIONS, "key" + i, "x".repeat(RECORD_BYTES)))
                    .map(producer::send)
                    .toList();
            for (var record : sent) {
                record.get();
            }
        }
        records = cluster.read(TOPIC, false);
        // A retry may have written a record twice.
        assertTrue(records.size() >= PARTITIONS * RECORDS);
    }

    @Override
    public void assertIntact(BuildCommands commands) throws Exception {
        Side.await("all brokers are back", () -> brokerIds().equals(brokers));
        Side.await("the moves are under way", this::isMoving);
        if (hasNote()) {
            assertNotEquals(throttlesBefore, throttles(), "the moves have lost their throttle");
        } else {
            assertEquals(throttlesBefore, throttles());
            var status = commands.output("cluster status");
            assertTrue(status.contains("The job of \"barnabas cluster balance\""), status);
            assertTrue(isMoving(), "the moves have lost their throttle");
        }
    }

    private boolean hasNote() throws Exception {
        var defaults = new ConfigResource(ConfigResource.Type.BROKER, "");
        return cluster.admin()
                        .describeConfigs(List.of(defaults))
                        .all()
                        .get()
                        .get(defaults)
                        .get("balance.note")
                != null;
    }

    @Override
    public void finish(BuildCommands today) throws Exception {
        assertEquals(
                "done", today.succeed("cluster balance --yes").path("outcome").asText());
        Side.await("all brokers have their share", () -> {
            var all = cluster.admin().listTopics(new ListTopicsOptions().listInternal(true));
            var counts = replicasByBroker(List.copyOf(all.names().get())).values();
            return counts.size() == brokers.size() && Collections.max(counts) - Collections.min(counts) <= 1;
        });
        assertNothingIsLeft();
    }

    void cancel(BuildCommands today) throws Exception {
        today.succeed("cluster balance --cancel");
        Side.await("the moves are taken back", () -> !replicasByBroker(List.of(TOPIC))
                .containsKey(brokers.get(brokers.size() - 1)));
        assertNothingIsLeft();
    }

    private void assertNothingIsLeft() throws Exception {
        Side.await("no move is under way", () -> !isMoving());
        Side.await("only the operator's throttle is left", () -> throttles().equals(throttlesBefore));
        var now = cluster.read(TOPIC, false);
        assertEquals(records.size(), now.size());
        for (int i = 0; i < now.size(); i++) {
            assertEquals(records.get(i), now.get(i));
        }
    }

    private boolean isMoving() throws Exception {
        return !cluster.admin()
                .listPartitionReassignments()
                .reassignments()
                .get()
                .isEmpty();
    }

    private List<Integer> brokerIds() throws Exception {
        return cluster.admin().describeCluster().nodes().get().stream()
                .map(Node::id)
                .sorted()
                .toList();
    }

    private Map<Integer, Long> replicasByBroker(List<String> topics) throws Exception {
        return cluster.admin().describeTopics(topics).allTopicNames().get().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .flatMap(partition -> partition.replicas().stream())
                .collect(Collectors.groupingBy(Node::id, Collectors.counting()));
    }

    /** Those that are set on the topic, on a broker, or as the default of all brokers. */
    private Map<String, String> throttles() throws Exception {
        var resources = brokers.stream().map(InterruptedBalance::broker).collect(Collectors.toSet());
        resources.add(new ConfigResource(ConfigResource.Type.TOPIC, TOPIC));
        var found = new TreeMap<String, String>();
        cluster.admin().describeConfigs(resources).all().get().forEach((resource, config) -> config.entries().stream()
                .filter(entry -> entry.name().contains(".throttled.")
                        && entry.source().name().startsWith("DYNAMIC_"))
                .forEach(entry -> found.put(entry.name() + " of " + resource.name(), entry.value())));
        return found;
    }

    private static ConfigResource broker(int id) {
        return new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(id));
    }
}
