package io.barnabas.containers;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.utility.DockerImageName;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Builds the Dockerfile from a local base image, with an empty Maven repository, and checks that its image stands in for the others. */
@Tag("long")
@Tag("suite-images")
class DockerfileIT extends ImageSwapChecks {
    private static final String BASE = "barnabas-test:base";

    private static LoopbackMavenRepository repository;
    private static DockerImageName built;

    @BeforeAll
    static void buildImage() throws Exception {
        Ended.assumeInstalled("dpkg");
        repository = new LoopbackMavenRepository();
        Images.run(
                "compat-tests/containers/src/test/base-image", BASE, System.getProperty("java.home"), repository.url());
        built = build("barnabas-test:dockerfile");
    }

    @AfterAll
    static void stopRepository() {
        if (repository != null) {
            repository.close();
        }
    }

    private static DockerImageName build(String name, String... arguments) throws Exception {
        var command = new ArrayList<>(
                List.of("docker", "build", "--network=host", "--tag=" + name, "--build-arg=BASE_IMAGE=" + BASE));
        Stream.of(arguments).forEach(argument -> command.add("--build-arg=" + argument));
        command.add(".");
        Images.run(command.toArray(String[]::new));
        return DockerImageName.parse(name).asCompatibleSubstituteFor("apache/kafka");
    }

    @Override
    DockerImageName image() {
        return built;
    }

    @Test
    void theLogNamesTheCommit() throws Exception {
        var commit = Ended.run("git", "rev-parse", "HEAD").text().substring(0, 10);
        try (var container =
                new GenericContainer<>(built).waitingFor(Wait.forLogMessage(".*Kafka Server started.*", 1))) {
            container.start();
            assertTrue(container.getLogs().contains("(commit " + commit + ")"), container::getLogs);
        }
    }

    @Test
    void withoutKafkasJarsTheirScriptsNameTheRemedy() throws Exception {
        var ended = Ended.run("docker", "run", "--rm", built.asCanonicalNameString(), "kafka-producer-perf-test");
        assertEquals(1, ended.code(), ended.text());
        assertTrue(ended.text().contains("kafka-jars"), ended.text());
    }

    @Test
    void withKafkasJarsItsToolsAndConnectAndStreamsRun() throws Exception {
        var withJars =
                build("barnabas-test:kafka-jars", "WITH_KAFKA_JARS=true", "KAFKA_JARS_REPOSITORY=" + repository.url());
        // Connect reads a file into a topic, whose words Streams counts in RocksDB.
        var script = """
                cd /tmp
                kafka-producer-perf-test --bootstrap-server localhost:9092 --topic streams-plaintext-input --num-records 1 --record-size 9 --throughput -1
                echo barnabas > test.txt
                sed 's/^topic=.*/topic=streams-plaintext-input/' /opt/kafka/config/connect-file-source.properties > source.properties
                echo plugin.path=libs/connect-file-4.4.0.jar | cat /opt/kafka/config/connect-standalone.properties - > worker.properties
                echo value.converter=org.apache.kafka.connect.storage.StringConverter >> worker.properties
                connect-standalone.sh worker.properties source.properties > connect.log 2>&1 &
                kafka-run-class.sh org.apache.kafka.streams.examples.wordcount.WordCountDemo > streams.log 2>&1 &
                trap 'tail -n 30 connect.log streams.log' ERR
                kafka-console-consumer.sh --bootstrap-server localhost:9092 --topic streams-wordcount-output --from-beginning \\
                  --max-messages 2 --timeout-ms 180000 --property print.key=true --property print.value=false | grep -x barnabas
                """;
        try (var container =
                new GenericContainer<>(withJars).waitingFor(Wait.forLogMessage(".*Kafka Server started.*", 1))) {
            container.start();
            var result = container.execInContainer("bash", "-ec", script);
            assertEquals(0, result.getExitCode(), result::toString);
            var mapped = container
                    .execInContainer("cat", "/proc/1/cmdline", "/proc/1/maps")
                    .getStdout();
            assertTrue(mapped.contains("/libs/broker-") && !mapped.contains("kafka-libs"), mapped);
        }
    }
}
