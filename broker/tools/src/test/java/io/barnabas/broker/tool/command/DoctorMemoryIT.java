package io.barnabas.broker.tool.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.barnabas.broker.Main;
import io.barnabas.broker.client.doctor.FindingKind;
import io.barnabas.harness.FreePorts;
import io.barnabas.harness.TestProcesses;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Fills the heap of a broker in its own process, and restarts it with the heap that the doctor names. */
@Tag("long")
@Tag("suite-tools")
class DoctorMemoryIT {
    private static final int PARTITIONS = 100;

    @TempDir
    Path home;

    private final List<Integer> ports = FreePorts.take(2);
    private final String server = "127.0.0.1:" + ports.get(0);
    private final DoctorTrial doctor = new DoctorTrial(() -> server);
    private Process broker;

    private void start(String heap) throws IOException {
        var file = Files.write(
                home.resolve("node.properties"),
                List.of(
                        Files.readString(Path.of("../../config/barnabas.properties"))
                                .replace("127.0.0.1:9092", server)
                                .replace(":9093", ":" + ports.get(1)),
                        "admin.listeners=",
                        "log.dirs=" + home.resolve("data")));
        var java = TestProcesses.ofJdk("java");
        broker = TestProcesses.start(new ProcessBuilder(
                        java,
                        heap,
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Main.class.getName(),
                        file.toString())
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(home.resolve(heap + ".log").toFile()));
        doctor.awaitQuiet();
    }

    @AfterEach
    void stop() throws InterruptedException {
        broker.destroyForcibly().waitFor();
    }

    @ParameterizedTest
    @EnumSource(names = {"STATE_MEMORY", "METADATA_MEMORY"})
    void theAdvisedHeapIsEnough(FindingKind kind) throws Exception {
        start("-Xmx64m");
        try (var admin = Admin.create(Map.<String, Object>of("bootstrap.servers", server))) {
            // A refusal fails the test, because the doctor must warn before it.
            for (int round = 0; DoctorTrial.find(doctor.examine(), kind).isEmpty(); round++) {
                if (round == 0 || kind == FindingKind.METADATA_MEMORY) {
                    admin.createTopics(List.of(new NewTopic("t" + round, PARTITIONS, (short) 1)))
                            .all()
                            .get();
                } else {
                    var offsets = IntStream.range(0, PARTITIONS)
                            .boxed()
                            .collect(Collectors.toMap(
                                    index -> new TopicPartition("t0", index),
                                    index -> new OffsetAndMetadata(0, "m".repeat(4_000))));
                    admin.alterConsumerGroupOffsets("g" + round, offsets).all().get();
                }
            }
        }

        var seen = doctor.awaitFinding(kind, "WARNING", "KAFKA_HEAP_OPTS=");
        stop();
        start(seen.text().replaceFirst("(?s).*KAFKA_HEAP_OPTS=(-Xmx\\w+).*", "$1"));
    }
}
