package io.barnabas.broker.tool;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.barnabas.harness.FreePorts;
import io.barnabas.harness.TestProcesses;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Follows Apache Kafka's quick start in the unpacked archive. In the examples, only addresses and folders are changed. */
@Tag("long")
@Tag("suite-tools")
@Timeout(600)
class KafkaQuickStartIT {
    private static final Duration PATIENCE = Duration.ofMinutes(4);

    @TempDir
    static Path dir;

    private static Path home;
    private static String server;
    private static Process broker;
    private final List<Process> programs = new ArrayList<>();

    @BeforeAll
    static void unpackFetchAndStart() throws Exception {
        home = Files.createDirectory(dir.resolve("my kafka"));
        var archive = Distribution.BIN.getParent().getParent() + ".tgz";
        TestProcesses.succeed("tar", "-xzf", archive, "--strip-components=1", "-C", home.toString());
        TestProcesses.succeed(
                "src/kafka-jars/pin",
                Files.createDirectory(dir.resolve("repository")).toString());
        var ports = FreePorts.take(2);
        server = "127.0.0.1:" + ports.get(0);
        for (var example : List.of("server", "connect-standalone", "connect-distributed")) {
            var file = home.resolve("config/" + example + ".properties");
            Files.writeString(
                    file,
                    Files.readString(file)
                            .replaceAll("(localhost)?:9092", server)
                            .replaceAll("(localhost)?:9093", "127.0.0.1:" + ports.get(1))
                            .replaceAll("(?m):(8083|9644)$", ":0")
                            .replaceAll("=/(tmp|var/lib)/", "=" + dir + "/"));
        }
        run("bin/barnabas kafka-jars --repository ../repository");
        run(
                "bin/kafka-storage.sh format --standalone -t $(bin/kafka-storage.sh random-uuid) -c config/server.properties");
        broker = start("broker", "bin/kafka-server-start.sh config/server.properties");
        await("broker.out", "Kafka Server started");
    }

    @AfterEach
    void stopPrograms() throws InterruptedException {
        for (var program : programs) {
            program.destroyForcibly().waitFor();
        }
    }

    @AfterAll
    static void stopBroker() throws InterruptedException {
        if (broker != null) {
            broker.descendants().forEach(ProcessHandle::destroyForcibly);
            broker.destroyForcibly().waitFor();
        }
    }

    private static ProcessBuilder shell(String lines) {
        var builder = new ProcessBuilder("sh", "-ec", lines).directory(home.toFile());
        builder.environment().keySet().removeIf(name -> name.matches("(KAFKA|BARNABAS)_.*"));
        builder.environment()
                .putAll(Map.of(
                        "JAVA_HOME",
                        System.getProperty("java.home"),
                        "SERVER",
                        server,
                        "AT",
                        "--bootstrap-server " + server,
                        "KAFKA_JVM_PERFORMANCE_OPTS",
                        "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"));
        return builder;
    }

    private static String run(String lines) throws IOException {
        var exit = TestProcesses.run(shell(lines), PATIENCE);
        assertEquals(0, exit.code(), lines + "\n" + exit.text());
        return exit.text();
    }

    private static void expect(String text, String lines) throws IOException {
        var output = run(lines);
        assertTrue(output.contains(text), output);
    }

    private static Process start(String name, String line) throws IOException {
        return TestProcesses.start(shell("exec " + line)
                .redirectErrorStream(true)
                .redirectOutput(home.resolve(name + ".out").toFile()));
    }

    private static void await(String file, String text) throws Exception {
        Distribution.awaitText(home.resolve(file), text, PATIENCE);
    }

    @Test
    void mavenResolvesThePinnedList() throws IOException {
        assertEquals(
                Files.readString(Path.of("src/main/resources/io/barnabas/broker/tool/launch/kafka-jars.txt")),
                Files.readString(dir.resolve("repository/kafka-jars.txt")));
    }

    @Test
    void everyScriptFindsItsClass() throws IOException {
        var scripts = run("ls bin/*.sh").lines().toList();
        assertEquals(44, scripts.size());
        for (var script : scripts) {
            if (home.resolve(script).toRealPath().endsWith("run-kafka-jars") && !script.contains("run-class")) {
                for (var word : script.contains("trogdor")
                        ? List.of("agent", "agent-client", "client", "coordinator")
                        : List.of("")) {
                    assertEquals("", run("KAFKA_OPTS=--dry-run " + script + " " + word), script);
                }
            }
        }
    }

    @Test
    void eventsAreWrittenAndReadWithNewAndOldFlags() throws IOException {
        run("bin/kafka-topics.sh --create --topic events $AT");
        expect(
                "PartitionCount: 1",
                "BARNABAS_SERVER=$SERVER bin/kafka-topics.sh --describe --topic events --zookeeper zk");
        run("echo one | bin/kafka-console-producer.sh --topic events $AT");
        run("echo two | bin/kafka-console-producer.sh --topic events --broker-list $SERVER");
        expect("one\ntwo\n", "bin/kafka-console-consumer.sh --whitelist events --from-beginning --max-messages 2 $AT");
        expect("events:0:2", "bin/kafka-run-class.sh kafka.tools.GetOffsetShell --topic events --broker-list $SERVER");
    }

    @Test
    void connectCopiesAFile() throws Exception {
        run("echo plugin.path=libs/connect-file-" + System.getProperty("kafka.version")
                + ".jar >> config/connect-standalone.properties");
        run("printf 'foo\\nbar\\n' > test.txt");
        programs.add(start(
                "standalone",
                "bin/connect-standalone.sh config/connect-standalone.properties"
                        + " config/connect-file-source.properties config/connect-file-sink.properties"));
        await("test.sink.txt", "foo\nbar\n");
        expect(
                "\"payload\":\"foo\"",
                "bin/kafka-console-consumer.sh --topic connect-test --from-beginning --max-messages 1 $AT");
        run("echo more >> test.txt");
        await("test.sink.txt", "bar\nmore\n");
        await("logs/connect.log", "local-file-sink");
    }

    @Test
    void aDistributedWorkerJoinsItsGroup() throws Exception {
        programs.add(start("distributed", "bin/connect-distributed.sh config/connect-distributed.properties"));
        await("distributed.out", "Finished starting connectors and tasks");
        expect("connect-cluster", "bin/kafka-groups.sh --list $AT");
    }

    @Test
    void theStreamsDemoCountsWords() throws Exception {
        run("""
                bin/kafka-topics.sh --create --topic streams-plaintext-input $AT
                bin/kafka-topics.sh --create --topic streams-wordcount-output --config cleanup.policy=compact $AT
                echo to be or not to be | bin/kafka-console-producer.sh --topic streams-plaintext-input $AT
                """);
        Files.writeString(home.resolve("demo.properties"), "state.dir=state\nbootstrap.servers=" + server);
        programs.add(start(
                "demo",
                "bin/kafka-run-class.sh org.apache.kafka.streams.examples.wordcount.WordCountDemo demo.properties"));
        expect(
                "to\t2\nbe\t2\n",
                "bin/kafka-console-consumer.sh --topic streams-wordcount-output --from-beginning $AT"
                        + " --max-messages 6 --formatter-property print.key=true"
                        + " --formatter-property value.deserializer=org.apache.kafka.common.serialization.LongDeserializer");
    }

    @Test
    void aLoadIsWrittenAndItsPartitionIsReassigned() throws IOException {
        run("bin/kafka-topics.sh --create --topic load $AT");
        expect(
                "1000 records sent",
                "bin/kafka-producer-perf-test.sh --topic load --num-records 1000 --record-size 100 --throughput -1 $AT");
        expect("load:0:1000", "bin/kafka-get-offsets.sh --topic load $AT");
        expect("load-0 is completed", """
                echo '{"version": 1, "topics": [{"topic": "load"}]}' > topics.json
                bin/kafka-reassign-partitions.sh --generate --topics-to-move-json-file topics.json --broker-list 1 $AT > plans
                tail -n 1 plans > plan.json
                bin/kafka-reassign-partitions.sh --execute --reassignment-json-file plan.json $AT
                bin/kafka-reassign-partitions.sh --verify --reassignment-json-file plan.json $AT
                """);
    }
}
