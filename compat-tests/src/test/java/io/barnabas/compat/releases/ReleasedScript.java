package io.barnabas.compat.releases;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.Product;
import io.barnabas.compat.mirror.Side;
import io.barnabas.compat.programs.Outcome;
import io.barnabas.harness.PseudoTerminal;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Shell lines that were written for a release. In their file, "$" marks a line of the release's guides, and "+" one that
 * follows their rules. After "~" come the options with which today's build prints what the line before it printed.
 */
final class ReleasedScript {
    static final Path FOLDER = Path.of("src/test/resources/release-scripts");
    static final ObjectMapper JSON = JsonMapper.builder()
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS, DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .build();

    private static final String GUIDES_REGISTRY = "http://localhost:8081";
    private static final List<String> LITTLE_WORK = List.of("-XX:TieredStopAtLevel=1");
    private static final Map<String, String> SETTINGS = Map.of(
            "offsets.topic.num.partitions", "1",
            "group.initial.rebalance.delay.ms", "0",
            "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users", "User:ANONYMOUS");

    /** Who runs the lines, and where. */
    enum Runner {
        RELEASE,
        TODAY,
        /** Nobody types at the terminal, and the shell starts each command as it does for a person. */
        TODAY_AT_A_TERMINAL
    }

    private final Released release;
    private final List<String> lines;

    ReleasedScript(Released release) throws IOException {
        this.release = release;
        lines = Files.readAllLines(FOLDER.resolve(release + ".txt"));
    }

    List<String> linesOfGuides() {
        return lines.stream()
                .filter(line -> line.startsWith("$ "))
                .map(line -> line.substring(2))
                .toList();
    }

    /** Runs the lines on a new node. Returns their exit codes and data, and then the stored records. */
    List<JsonNode> run(Runner runner, Path folder) throws Exception {
        boolean isToday = runner != Runner.RELEASE;
        var build = isToday ? Build.in(Build.SOURCES) : release.build();
        var work = Files.createDirectories(folder.resolve("work"));
        try (var files = Files.list(FOLDER.resolve("files"))) {
            for (var file : files.toList()) {
                Files.copy(file, work.resolve(file.getFileName()));
            }
        }
        Files.createSymbolicLink(work.resolve("bin"), build.distribution().resolve("bin"));
        try (var node = new ChildBroker(Product.BARNABAS, folder.resolve("node"), SETTINGS, LITTLE_WORK);
                var foreign = new ChildBroker(Product.BARNABAS, folder.resolve("registry"), Map.of(), LITTLE_WORK)) {
            RegistryCalls.turnOn(release.hasRegistry() ? node : foreign);
            node.install(build.distribution());
            node.start();
            var registry = release.hasRegistry() ? new RegistryCalls(node) : withSchemas(foreign, work);
            var environment = Map.of(
                    "PATH", build.distribution().resolve("bin") + ":" + System.getenv("PATH"),
                    "XDG_CONFIG_HOME", work.toString(),
                    "BARNABAS_SERVER", node.bootstrapServers());
            var answers = new ArrayList<JsonNode>();
            for (int i = 0; i < lines.size(); i++) {
                if (lines.get(i).matches("[$+] .*")) {
                    var line = lines.get(i).substring(2);
                    var next = i + 1 < lines.size() ? lines.get(i + 1) : "";
                    var options = isToday && next.startsWith("~") ? next.substring(1) : "";
                    var typed = line.replace(GUIDES_REGISTRY, registry.url()) + options;
                    var outcome = runner == Runner.TODAY_AT_A_TERMINAL
                            ? atATerminal(work, environment, typed)
                            : Build.run(work, environment, List.of("bash", "-o", "pipefail", "-c", typed));
                    answers.add(answer(line, outcome.status(), outcome.out()));
                }
            }
            answers.addAll(stored(node.bootstrapServers()));
            return answers;
        }
    }

    /** Without the last line, the shell would replace itself with the command. */
    private static Outcome atATerminal(Path work, Map<String, String> environment, String line)
            throws IOException, InterruptedException {
        var script = "exec >printed\n" + line + "\nexit";
        var shell = Build.process(work, environment, List.of("bash", "-m", "-o", "pipefail", "-c", script));
        try (var terminal = new PseudoTerminal(shell)) {
            var exit = terminal.awaitExit();
            return new Outcome(exit.code(), Files.readString(work.resolve("printed")), exit.text());
        }
    }

    /** A node of today stands for the registry that a release without one was used with. */
    private static RegistryCalls withSchemas(ChildBroker foreign, Path work) throws IOException, InterruptedException {
        foreign.install(Build.in(Build.SOURCES).distribution());
        foreign.start();
        var registry = new RegistryCalls(foreign);
        for (var subject : List.of(
                List.of("orders", "AVRO", "order.avsc"),
                List.of("events", "PROTOBUF", "event.proto"),
                List.of("clicks", "JSON", "click.json"))) {
            registry.succeed(
                    "POST",
                    "/subjects/" + subject.get(0) + "-value/versions",
                    Map.of("schemaType", subject.get(1), "schema", Files.readString(work.resolve(subject.get(2)))));
        }
        return registry;
    }

    /** Text for people may change, so only records and JSON count. Partitions are read in any order. */
    private static JsonNode answer(String line, int status, String out) {
        var answer = JSON.createObjectNode().put("line", line).put("status", status);
        if (line.contains(" consume ") || asksForJson(line)) {
            var printed = answer.putArray("out");
            var whole = parsed(out);
            (whole.isArray() ? Stream.of(whole) : out.lines().sorted().map(ReleasedScript::parsed))
                    .forEach(printed::add);
        }
        return answer;
    }

    static boolean asksForJson(String line) {
        return line.matches(".* --js(on)?( .*)?");
    }

    private static JsonNode parsed(String text) {
        try {
            var json = JSON.readTree(text);
            if (json instanceof ObjectNode record) {
                record.remove("timestamp");
            }
            return json.isContainerNode() ? json : TextNode.valueOf(text);
        } catch (JsonProcessingException plainText) {
            return TextNode.valueOf(text);
        }
    }

    private static List<JsonNode> stored(String servers) throws IOException {
        var records = new ArrayList<String>();
        try (var consumer = new KafkaConsumer<>(
                Map.<String, Object>of("bootstrap.servers", servers, "fetch.max.wait.ms", 50),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer())) {
            var partitions = consumer.listTopics().values().stream()
                    .flatMap(List::stream)
                    .filter(partition -> !partition.topic().startsWith("_"))
                    .map(partition -> new TopicPartition(partition.topic(), partition.partition()))
                    .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            long count = consumer.endOffsets(partitions).values().stream()
                    .mapToLong(Long::longValue)
                    .sum();
            Side.await("all records are read", () -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> records.add(describe(record)));
                return records.size() == count;
            });
        }
        return records.stream()
                .sorted()
                .<JsonNode>map(record -> JSON.createObjectNode().put("stored", record))
                .toList();
    }

    /** A record without a key goes to any partition. */
    private static String describe(ConsumerRecord<byte[], byte[]> record) {
        return record.topic() + (record.key() == null ? "" : "-" + record.partition()) + " " + hex(record.key()) + " "
                + hex(record.value());
    }

    private static String hex(byte[] bytes) {
        return bytes == null ? "null" : HexFormat.of().formatHex(bytes);
    }
}
