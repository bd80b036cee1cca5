package io.barnabas.compat.plugins;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

import io.barnabas.compat.cluster.BrokerPair;
import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.Extras;
import io.barnabas.compat.cluster.KafkaAnswers;
import io.barnabas.compat.cluster.Product;
import io.barnabas.compat.cluster.SetUp;
import io.barnabas.compat.differential.Connection;
import io.barnabas.compat.plugins.sample.EchoPolicy;
import io.barnabas.compat.plugins.sample.EchoProvider;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Policies and a config provider that are compiled against Kafka, on a broker with a separate controller. */
@Tag("slow")
class PoliciesAndProvidersIT {
    private static final Map<String, String> SETTINGS = SamplePlugins.with(Map.of(
            "create.topic.policy.class.name",
            EchoPolicy.class.getName(),
            "alter.config.policy.class.name",
            EchoPolicy.class.getName(),
            "config.providers",
            "echo",
            "config.providers.echo.class",
            EchoProvider.class.getName(),
            "config.providers.echo.param.colour",
            "red",
            "echo.greeting",
            "${echo:vault:user} ${echo:vault:password} ${echo:alone}",
            "num.partitions",
            "2"));

    private static BrokerPair pair;

    @BeforeAll
    static void start(@TempDir Path home) {
        pair = BrokerPair.started(
                KafkaAnswers.of(PoliciesAndProvidersIT.class), home, SetUp.SEPARATE_CONTROLLER, SETTINGS, Extras.NONE);
    }

    @AfterAll
    static void stop() {
        pair.close();
    }

    private static Admin admin(ChildBroker broker) {
        return Admin.create(Map.of("bootstrap.servers", broker.bootstrapServers()));
    }

    private static NewTopic topic(String name) {
        return new NewTopic(name, Optional.empty(), Optional.empty());
    }

    private static String outcome(Future<?> result) {
        try {
            result.get();
            return "done";
        } catch (ExecutionException | InterruptedException e) {
            return String.valueOf(e.getCause());
        }
    }

    private static Future<?> alter(Admin admin, String topic, OpType operation, String key, String value) {
        return admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.TOPIC, topic),
                        List.of(new AlterConfigOp(new ConfigEntry(key, value), operation))))
                .all();
    }

    @Test
    void newTopicsGetKafkasAnswers() {
        var topics = List.of(
                topic("new-good"),
                topic("new-defaults"),
                topic("new-invalid"),
                topic("new-bad name"),
                new NewTopic("new-placed", Map.of(0, List.of(1))).configs(Map.of("retention.ms", "5")),
                new NewTopic("new-empty", 0, (short) 1),
                topic("with-configs").configs(Map.of("retention.ms", "5")),
                topic("wrong-configs").configs(Map.of("retention.ms", "x")));
        var both = pair.play("topics", broker -> {
            var lines = new ArrayList<String>();
            try (var admin = admin(broker)) {
                for (boolean validateOnly : List.of(true, false, false)) {
                    new TreeMap<>(admin.createTopics(topics, new CreateTopicsOptions().validateOnly(validateOnly))
                                    .values())
                            .forEach((name, result) -> lines.add(name + ": " + outcome(result)));
                }
            }
            return lines;
        });
        assertEquals(String.join("\n", both.kafka()), String.join("\n", both.peer()));
    }

    @Test
    void changesOfConfigsGetKafkasAnswers() {
        var both = pair.play("configs", broker -> {
            var lines = new ArrayList<String>();
            try (var admin = admin(broker);
                    var connection = new Connection(broker.port())) {
                for (var name : List.of("good", "echo", "invalid", "config", "broken")) {
                    lines.add(outcome(admin.createTopics(
                                    List.of(topic(name).configs(Map.of("segment.ms", "100000", "retention.ms", "7"))))
                            .all()));
                    lines.add(outcome(alter(admin, name, OpType.SET, "retention.ms", "8")));
                }
                lines.add(outcome(alter(admin, "echo", OpType.SET, "retention.ms", "7")));
                lines.add(outcome(alter(admin, "echo", OpType.DELETE, "retention.ms", null)));
                lines.add(outcome(alter(admin, "echo", OpType.APPEND, "cleanup.policy", "compact")));
                lines.add(outcome(alter(admin, "absent", OpType.SET, "retention.ms", "7")));
                var replaced = new AlterConfigsRequestData.AlterConfigsResource()
                        .setResourceType(ConfigResource.Type.TOPIC.id())
                        .setResourceName("echo");
                replaced.configs()
                        .add(new AlterConfigsRequestData.AlterableConfig()
                                .setName("flush.ms")
                                .setValue("9"));
                var legacy = new AlterConfigsRequestData();
                legacy.resources().add(replaced);
                lines.add(connection.exchange(legacy, (short) 2).toString());
            }
            return lines;
        });
        assertEquals(String.join("\n", both.kafka()), String.join("\n", both.peer()));
    }

    /** Kafka's controller would resign. */
    @Test
    void aPolicyThatThrowsDeniesOnlyItsTopic() throws Exception {
        try (var admin = admin(pair.peer())) {
            var results = admin.createTopics(List.of(topic("new-broken"), topic("new-good-too")))
                    .values();
            var refusal = outcome(results.get("new-broken"));
            assertTrue(refusal.contains("UnknownServerException") && !refusal.contains("secret"), refusal);
            assertEquals("done", outcome(results.get("new-good-too")));
            assertFalse(admin.listTopics().names().get().contains("new-broken"));
        }
    }

    @Test
    void aPolicyThatBlocksDelaysOnlyWhatItMustJudge() throws Exception {
        try (var gate = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var waiting = admin(pair.peer());
                var other = admin(pair.peer())) {
            other.createTopics(List.of(topic("good-other"))).all().get();
            var creation = waiting.createTopics(List.of(topic("new-blocked-" + gate.getLocalPort())))
                    .all();
            var blocked = gate.accept();
            try (blocked) {
                other.describeMetadataQuorum().quorumInfo().get();
                other.createPartitions(Map.of("good-other", NewPartitions.increaseTo(3)))
                        .all()
                        .get();
                alter(other, "good-other", OpType.SET, "retention.ms", "8").get();
                assertFalse(creation.isDone());
            }
            assertEquals("done", outcome(creation));
        }
    }

    @Test
    void theStartSaysWhatIsMissing(@TempDir Path home) throws Exception {
        assertRefused(
                home.resolve("a"),
                Map.of("plugin.path", SamplePlugins.placeOf(EchoPolicy.class).toString()),
                "Add kafka-clients-VERSION.jar");
        assertRefused(home.resolve("b"), Map.of("broker.rack", "${echo:broken:rack}"), "the vault is sealed");
    }

    private static void assertRefused(Path home, Map<String, String> changes, String words) throws IOException {
        var settings = new HashMap<>(SETTINGS);
        settings.putAll(changes);
        try (var broker = new ChildBroker(Product.BARNABAS, home, settings, List.of())) {
            assertEquals(1, broker.startInVain());
            var output = Files.readString(broker.output());
            assertTrue(output.contains(words) && !output.contains("\tat "), output);
        }
    }
}
