package io.barnabas.broker.tool.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipInputStream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.broker.testing.TestCluster;
import io.barnabas.broker.tool.bundle.BundleFile;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("suite-tools")
@Tag("slow")
class DoctorBundleIT {
    private static final String SECRET = "73914628051";

    @TempDir
    Path home;

    @Test
    void itHasTheStateOfTheClusterButNoSecretOrRecord() throws Exception {
        var keys = Map.of(
                "ssl.key.password", SECRET,
                "admin.metrics.token", SECRET,
                "plugin.pin", SECRET,
                "sasl.oauthbearer.client.credentials.client.id", SECRET,
                "sasl.oauthbearer.token.endpoint.url", "https://localhost/token?key=" + SECRET);
        var file = home.resolve("bug report.zip");
        var clientFile = Files.writeString(home.resolve(SECRET + ".properties"), "ssl.key.password=" + SECRET);
        try (var broker = TestBroker.start(home.resolve("data"), keys);
                var admin = Admin.create(broker.clientSettings())) {
            var topic = new NewTopic("orders", 1, (short) 1)
                    .configs(Map.of("segment.ms", "86400001", "cleanup.policy", "compact"));
            admin.createTopics(List.of(topic)).all().get();
            var settings = broker.clientSettings();
            settings.put("transactional.id", "checkout");
            try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
                producer.initTransactions();
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("orders", SECRET, SECRET)).get();
                admin.alterConsumerGroupOffsets(
                                "billing", Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(1, SECRET)))
                        .all()
                        .get();
                // These wait until all coordinators have loaded.
                admin.listGroups().all().get();
                admin.listTransactions().all().get();

                var answer = new DoctorTrial(broker::bootstrapServers, "--command-config", clientFile.toString())
                        .examine("--json", "--bundle", file.toString());
                assertTrue(answer.err().contains("Wrote " + file), answer::toString);
                assertEquals(1, answer.out().lines().count(), answer::toString);
            }
        }
        var files = read(file);
        assertFalse(files.toString().contains(SECRET), files::toString);
        assertHas(files.get("broker-configs.json"), "token.endpoint.url\",\"value\":\"(left out)\"");
        assertHas(files.get("topic-configs.json").get("orders"), "86400001", "compact");
        assertHas(files.get("brokers.json"), "\"UP\"", "orders-0");
        assertHas(files.get("partitions.json"), "orders-0");
        assertHas(files.get("groups.json"), "billing", "\"orders-0\":1");
        assertHas(files.get("transactions.json"), "checkout", "\"orders-0\":0");
        assertEquals(1, files.get("quorum.json").get("voters").size());
    }

    @Test
    @Tag("long")
    void inAnOutageItSaysWhatItLacks() throws Exception {
        var file = home.resolve("outage.zip");
        try (var cluster = TestCluster.start(home, Map.of())) {
            var servers = cluster.bootstrapServers();
            cluster.stop(1);
            cluster.stop(3);
            var answer = new DoctorTrial(() -> servers).examine("--bundle", file.toString());
            assertEquals(2, answer.code(), answer::toString);
            assertTrue(answer.err().contains("configs of brokers: 2 of 3 could not be read."), answer::toString);
        }
        assertEquals(3, read(file).get("brokers.json").size());
        assertHas(read(file).get("bundle.json"), "2 of 3");
    }

    @Test
    void aUrlLosesItsUserAndPassword() throws IOException {
        var file = home.resolve("url.zip");
        new BundleFile(file).write(Map.of("a.json", "The server https://me:p@ss@localhost/a@b fails."));
        assertEquals(
                "The server https://localhost/a@b fails.",
                read(file).get("a.json").asText());
    }

    @Test
    void itNeedsANewFileInADirectoryThatExists() throws IOException {
        var file = Files.writeString(home.resolve("notes"), "mine");
        Map.of(file, "exists already", home, "exists already", home.resolve("absent/a.zip"), "is not a directory")
                .forEach((path, reason) -> {
                    var refusal = assertThrows(IllegalArgumentException.class, () -> new BundleFile(path));
                    assertTrue(refusal.getMessage().contains(reason), refusal::getMessage);
                });
    }

    private static void assertHas(JsonNode json, String... texts) {
        for (var text : texts) {
            assertTrue(json.toString().contains(text), () -> text + " is not in " + json);
        }
    }

    private static Map<String, JsonNode> read(Path file) throws IOException {
        var files = new TreeMap<String, JsonNode>();
        try (var zip = new ZipInputStream(Files.newInputStream(file))) {
            for (var entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                files.put(entry.getName(), new ObjectMapper().readTree(zip.readAllBytes()));
            }
        }
        return files;
    }
}
