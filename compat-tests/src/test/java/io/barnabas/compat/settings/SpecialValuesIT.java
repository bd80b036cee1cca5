package io.barnabas.compat.settings;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.Product;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Runs nodes with the special values of {@code configs.tsv}. With {@code -Dproduct=APACHE_KAFKA} it checks the table
 * against Kafka, and {@code -Dkey=REGEX} selects the keys that are tried one by one.
 */
@Tag("long")
@Timeout(300)
@Tag("suite-configuration")
class SpecialValuesIT {
    private static final Product PRODUCT = Product.valueOf(System.getProperty("product", "BARNABAS"));
    private static final Duration WINDOW = Duration.ofSeconds(1);
    private static final int MAX_WINDOWS = 60;

    @TempDir
    Path home;

    static List<String> columns() {
        return SpecialValue.COLUMNS;
    }

    static Stream<SpecialValue> singleValues() {
        return values().filter(
                        value -> !List.of("-", "refused", "works", "useless").contains(value.meaning()))
                .filter(value -> value.name().matches(System.getProperty("key", ".*")));
    }

    private static Stream<SpecialValue> values() {
        return SpecialValue.all().stream()
                .filter(value -> PRODUCT == Product.BARNABAS || !value.key().own());
    }

    /** Two nodes, so that the keys of replication and of the quorum have an effect. */
    @ParameterizedTest
    @MethodSource("columns")
    void harmlessValuesWorkTogether(String column) throws Exception {
        var values = values().filter(value -> value.column().equals(column))
                .filter(value -> value.meaning().equals("works"))
                .toList();
        run(2, values, "works");
    }

    @ParameterizedTest
    @MethodSource("singleValues")
    void otherValuesMeanWhatTheTableSays(SpecialValue value) throws Exception {
        run(value.name().startsWith("replica.") ? 2 : 1, List.of(value), value.meaning());
    }

    private void run(int nodeCount, List<SpecialValue> values, String meaning) throws Exception {
        var file = new HashMap<>(Map.of(
                "default.replication.factor", "" + nodeCount,
                "offsets.topic.replication.factor", "" + nodeCount,
                "offsets.topic.num.partitions", "1",
                "transaction.state.log.replication.factor", "" + nodeCount,
                "transaction.state.log.min.isr", "1",
                "transaction.state.log.num.partitions", "1",
                "group.initial.rebalance.delay.ms", "0"));
        file.putAll(configs(values, "broker"));
        var nodes = ChildBroker.cluster(PRODUCT, home, nodeCount, file, List.of("-XX:TieredStopAtLevel=1"));
        try {
            for (var node : nodes) {
                node.launch();
            }
            for (var node : nodes) {
                node.awaitStart();
            }
            setAtRunTime(nodes, values);
            ClientSteps.check(nodes.get(0).bootstrapServers(), meaning);
            for (var node : nodes) {
                if (!meaning.equals("busy")) {
                    awaitQuiet(node);
                }
                var output = Files.readString(node.output());
                assertFalse(PRODUCT == Product.BARNABAS && output.matches("(?s).*(] ERROR |\tat ).*"), output);
            }
            assertEquals(143, nodes.get(0).stop(), "a clean stop");
        } finally {
            nodes.forEach(ChildBroker::close);
        }
    }

    private static Map<String, String> configs(List<SpecialValue> values, String scope) {
        var configs = new HashMap<String, String>();
        values.stream()
                .filter(value -> value.scope().equals(scope))
                .forEach(value -> configs.put(value.name(), value.text()));
        return configs;
    }

    private static void setAtRunTime(List<ChildBroker> nodes, List<SpecialValue> values) throws Exception {
        try (var admin = Admin.create(Map.of("bootstrap.servers", nodes.get(0).bootstrapServers()))) {
            while (admin.describeCluster().nodes().get().size() < nodes.size()) {
                Thread.sleep(100);
            }
            var ofTopic = configs(values, "topic");
            if (!ofTopic.isEmpty()) {
                admin.createTopics(List.of(new NewTopic(ClientSteps.NAME, 1, (short) nodes.size()).configs(ofTopic)))
                        .all()
                        .get();
            }
            admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.BROKER, "1"),
                            changes(values, "broker-dynamic"),
                            new ConfigResource(ConfigResource.Type.GROUP, ClientSteps.NAME + "-consumer"),
                            changes(values, "group")))
                    .all()
                    .get();
        }
    }

    private static Collection<AlterConfigOp> changes(List<SpecialValue> values, String scope) {
        return configs(values, scope).entrySet().stream()
                .map(entry ->
                        new AlterConfigOp(new ConfigEntry(entry.getKey(), entry.getValue()), AlterConfigOp.OpType.SET))
                .toList();
    }

    /** Waits until the node uses hardly any CPU. One with a busy loop never does. */
    private static void awaitQuiet(ChildBroker node) throws InterruptedException {
        var process = ProcessHandle.of(node.pid()).orElseThrow();
        Duration used = WINDOW;
        for (int window = 0; used.compareTo(WINDOW.dividedBy(20)) > 0; window++) {
            assertTrue(window < MAX_WINDOWS, "the idle node stays busy");
            var before = process.info().totalCpuDuration().orElseThrow();
            Thread.sleep(WINDOW.toMillis());
            used = process.info().totalCpuDuration().orElseThrow().minus(before);
        }
    }
}
