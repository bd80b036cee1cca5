package io.barnabas.broker.balance;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.broker.testing.ClusterPlan;
import io.barnabas.broker.testing.TestCluster;
import io.barnabas.harness.FreePorts;
import io.barnabas.storage.testing.RoomyFolder;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.storage.testing.Wait.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The automatic balance in a cluster with logins and ACLs, whose controller is no broker. */
@Tag("slow")
class AutoBalanceIT {
    private static final String LOGIN =
            "org.apache.kafka.common.security.plain.PlainLoginModule required username=admin password=secret";
    private static final String THROTTLE = "follower.replication.throttled.rate";
    private static final int CONTROLLER = 1;
    private static final int PARTITIONS = 6;
    private static final int RECORDS = 60;

    private final HttpClient http = HttpClient.newHttpClient();
    private List<Integer> pagePorts;
    private TestCluster nodes;
    private Admin admin;

    @Test
    void aNewBrokerGetsItsShareAndAnAbsentOneIsReplaced(@TempDir(factory = RoomyFolder.class) Path home)
            throws Exception {
        pagePorts = FreePorts.take(4);
        try (var log = CapturedLog.of("io.barnabas.broker.balance");
                var started = new TestCluster(plan(home))) {
            nodes = started;
            nodes.start(CONTROLLER, 2, 3);
            try (var client = Admin.create(clientSettings())) {
                admin = client;
                fillTopic();
                assertEquals("off", moves("admin").at("/automatic/state").asText());
                set("auto.balance.enable", "true");
                showsTheMovesToANewBroker();
                replacesAnAbsentBroker(log);
                readsAllRecords();
            }
            assertEquals(List.of(), log.lines("unexpectedly"));
        }
    }

    private void showsTheMovesToANewBroker() throws Exception {
        set(THROTTLE, "1");
        nodes.launch(4);
        await("two moves with reasons", () -> {
            var moves = moves("admin").get("moves");
            return moves.size() == 2 && moves.findValues("reason").stream().allMatch(JsonNode::isTextual);
        });
        assertEquals("moving", moves("admin").at("/automatic/state").asText());
        var metrics = metrics();
        assertTrue(metrics.contains("barnabas_balance_moves{cause=\"share\"} 2"), metrics);
        assertEquals(
                "{\"restricted\":true,\"automatic\":null,\"count\":0,\"moves\":[]}",
                moves("guest").toString());

        set("auto.balance.enable", "false");
        await("moves of nobody", () -> metrics().contains("barnabas_balance_moves{cause=\"other\"} 2"));
        assertTrue(moves("admin").at("/moves/0/reason").isNull());
        set("auto.balance.enable", "true");
        set(THROTTLE, "1000000000");
        await("an even cluster", () -> {
            var partitions = partitions();
            var replicas = partitions.stream()
                    .flatMap(partition -> partition.replicas().stream())
                    .collect(Collectors.groupingBy(Node::id, Collectors.counting()));
            return replicas.equals(Map.of(2, 4L, 3, 4L, 4, 4L))
                    && moves("admin").at("/automatic/state").asText().equals("idle");
        });
    }

    private void replacesAnAbsentBroker(CapturedLog log) throws Exception {
        nodes.stop(3);
        await("two in-sync replicas on the other brokers", () -> partitions().stream()
                .allMatch(partition -> partition.isr().size() == 2
                        && partition.replicas().stream().noneMatch(node -> node.id() == 3)));
        await("the count", () -> metrics().contains("events_total{cause=\"repair\",event=\"finished\"} 4"));
        var lines = log.lines("Broker 3 has been away");
        assertEquals(4, lines.size(), lines::toString);
        lines.forEach(line -> assertFalse(line.contains(" 0 bytes"), "the brokers report sizes: " + line));
    }

    private void fillTopic() throws Exception {
        var topic = new NewTopic("t", PARTITIONS, (short) 2)
                .configs(Map.of("follower.replication.throttled.replicas", "*"));
        admin.createTopics(List.of(topic)).all().get();
        try (var producer = new KafkaProducer<>(clientSettings(), new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < RECORDS; i++) {
                producer.send(new ProducerRecord<>("t", i % PARTITIONS, "key " + i, "x".repeat(2_000)))
                        .get();
            }
        }
    }

    private void readsAllRecords() throws Exception {
        try (var consumer = new KafkaConsumer<>(clientSettings(), new StringDeserializer(), new StringDeserializer())) {
            var all = partitions().stream()
                    .map(partition -> new TopicPartition("t", partition.partition()))
                    .toList();
            consumer.assign(all);
            consumer.seekToBeginning(all);
            var keys = new ArrayList<String>();
            await("all records", () -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> keys.add(record.key()));
                return keys.size() >= RECORDS;
            });
            assertEquals(RECORDS, keys.stream().distinct().count());
        }
    }

    private ClusterPlan plan(Path home) {
        var plan = new ClusterPlan(home)
                .controllers(CONTROLLER)
                .brokers(2, 3, 4)
                .plainLogins("secret", "admin", List.of("guest"))
                .acls("admin")
                .set("auto.balance.interval.ms", "100")
                .set("auto.balance.stable.ms", "500")
                .set("auto.balance.absent.ms", "1000")
                .set("auto.balance.max.moves", "2")
                // The test must not depend on how full the disk of this machine is.
                .set("auto.balance.disk.percent", "100")
                // One batch at a time, so that the throttle can hold a move up.
                .setOnBrokers("replica.fetch.max.bytes", "1024");
        plan.ids().forEach(id -> plan.setOn(id, Map.of("admin.listeners", "127.0.0.1:" + pagePorts.get(id - 1))));
        return plan;
    }

    private Map<String, Object> clientSettings() {
        return Map.ofEntries(
                Map.entry("bootstrap.servers", "127.0.0.1:" + nodes.plan().brokerPort(2)),
                Map.entry("security.protocol", "SASL_PLAINTEXT"),
                Map.entry("sasl.mechanism", "PLAIN"),
                Map.entry("sasl.jaas.config", LOGIN + ";"));
    }

    private void set(String key, String value) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(change)))
                .all()
                .get();
    }

    private List<TopicPartitionInfo> partitions() throws Exception {
        return admin.describeTopics(List.of("t")).allTopicNames().get().get("t").partitions();
    }

    private JsonNode moves(String user) throws Exception {
        return new ObjectMapper().readTree(get(2, "/api/moves", user));
    }

    private String metrics() throws Exception {
        return get(CONTROLLER, "/metrics", "admin").replace(",}", "}");
    }

    private String get(int node, String path, String user) throws Exception {
        var login = Base64.getEncoder().encodeToString((user + ":secret").getBytes(UTF_8));
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + pagePorts.get(node - 1) + path))
                .header("Authorization", "Basic " + login)
                .build();
        var response = http.send(request, HttpResponse.BodyHandlers.ofString());
        assertEquals(200, response.statusCode(), response::body);
        return response.body();
    }
}
