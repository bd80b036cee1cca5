package io.barnabas.compat.schemas;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.databind.JsonNode;
import io.barnabas.compat.cluster.Extras;
import io.barnabas.compat.releases.Build;
import io.barnabas.harness.TestProcesses;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * {@code barnabas consume} and {@code produce} agree with the npm registry clients of Confluent and KafkaJS. The samples
 * are in {@code schema-clients.js}.
 */
@Tag("long")
@Tag("suite-schemas")
class SchemaClientsIT {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @TempDir
    static Path folder;

    private static RegistryNodes broker;
    private static ClientDriver script;
    private static String url;
    private static JsonNode samples;

    @BeforeAll
    static void start() throws Exception {
        var node = StockClient.node("schema-clients.js");
        broker = RegistryNodes.start(folder, 1, Extras.NONE, Map.of());
        url = broker.urls().get(0);
        node.command().add(url);
        script = ClientDriver.start(node, folder.resolve("node.log"));
        samples = script.call("samples", Map.of());
    }

    @AfterAll
    static void stop() {
        if (script != null) {
            script.close();
        }
        if (broker != null) {
            broker.close();
        }
    }

    @Test
    void consumePrintsWhatTheClientsSerialized() throws Exception {
        var expected = new ArrayList<String>();
        try (var producer = new KafkaProducer<>(settings(), new ByteArraySerializer(), new ByteArraySerializer())) {
            for (var sample : samples) {
                var name = sample.get("name").asText();
                var record = new ProducerRecord<>(
                        "all", name.getBytes(UTF_8), sample.get("value").binaryValue());
                assertEquals(name.endsWith("-guid"), sample.has("header"), name);
                if (sample.has("header")) {
                    record.headers()
                            .add("__value_schema_id", sample.get("header").binaryValue());
                }
                producer.send(record).get();
                expected.add(name + "\t" + sample.get("json").asText());
            }
        }

        var printed = TestProcesses.succeed(command("consume", "all", "--keys"));

        assertEquals(String.join("\n", expected), printed.strip());
    }

    static List<String> names() {
        return samples.findValuesAsText("name");
    }

    @ParameterizedTest
    @MethodSource("names")
    void theClientsDeserializeWhatProduceWrote(String name) throws Exception {
        var sample = samples.get(names().indexOf(name));
        var input = Files.writeString(folder.resolve(name), sample.get("json").asText() + "\n");
        var produce = command("produce", name).redirectInput(input.toFile());
        sample.get("options").forEach(option -> produce.command().add(option.asText()));

        TestProcesses.succeed(produce);

        assertEquals(
                "same",
                script.call("check", Map.of("name", name, "value", firstValue(name)))
                        .asText());
    }

    private static byte[] firstValue(String topic) {
        try (var consumer = new KafkaConsumer<>(settings(), new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            consumer.seekToBeginning(consumer.assignment());
            return consumer.poll(PATIENCE).iterator().next().value();
        }
    }

    private static Map<String, Object> settings() {
        return Map.of("bootstrap.servers", broker.cluster().bootstrapServers(), "fetch.max.wait.ms", "10");
    }

    private static ProcessBuilder command(String... words) throws IOException {
        var command = new ProcessBuilder(
                Build.in(Build.SOURCES).distribution().resolve("bin/barnabas").toString());
        command.command().addAll(List.of(words));
        command.command()
                .addAll(List.of("--bootstrap-server", broker.cluster().bootstrapServers(), "--schema-registry", url));
        return command;
    }
}
