package io.barnabas.compat.clients;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

import io.barnabas.compat.cluster.BrokerPair;
import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.KafkaAnswers;
import io.barnabas.harness.TestProcesses;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Runs {@link ClientTour} with several versions of Apache Kafka's clients, each in its own JVM. It must print the same
 * for Kafka and for Barnabas. Maven copies the older clients to {@code target/clients}.
 */
@Tag("slow")
class ClientVersionsIT {
    private static final int DEADLINE_SECONDS = 120;

    @TempDir
    private static Path folder;

    private static BrokerPair brokers;

    @BeforeAll
    static void start() {
        brokers = BrokerPair.started(
                KafkaAnswers.of(ClientVersionsIT.class),
                folder.resolve("brokers"),
                Map.of("offsets.topic.num.partitions", "1"));
    }

    @AfterAll
    static void stop() {
        brokers.close();
    }

    @TestFactory
    Stream<DynamicTest> everyVersionGetsTheSame() throws IOException {
        List<Path> clients;
        try (var jars = Files.list(OtherClient.FOLDER)) {
            clients = Stream.concat(jars, Stream.of(OtherClient.current()))
                    .distinct()
                    .sorted()
                    .toList();
        }
        assertEquals(4, clients.size(), clients::toString);
        return clients.stream().map(client -> {
            String name = client.getFileName().toString();
            return limited(name, () -> {
                var printed = printed(
                        "tour-" + nameOf(client), broker -> run(client, ClientTour.class, broker, nameOf(client)));
                assertEquals(printed.get(0), printed.get(1));
                assertTrue(printed.get(1).startsWith("client: " + name + "\n"), printed.get(1));
            });
        });
    }

    /** Flink uses these clients, some older and some newer than the change of the transaction protocol. */
    @TestFactory
    Stream<DynamicTest> aTransactionIsCommittedByAnotherProcess() {
        return Stream.of(OtherClient.jar("3.9.2"), OtherClient.current())
                .map(client -> limited(client.getFileName().toString(), () -> {
                    var printed = printed("commit-" + nameOf(client), broker -> {
                        var identity = run(client, TwoPhaseCommit.class, broker, "txn-" + nameOf(client));
                        return run(
                                client,
                                TwoPhaseCommit.class,
                                broker,
                                Stream.concat(Stream.of("txn-" + nameOf(client)), Stream.of(identity.split("\\s")))
                                        .toArray(String[]::new));
                    });
                    assertEquals(printed.get(0), printed.get(1));
                    assertTrue(printed.get(1).contains("first: committed\n"), printed.get(1));
                }));
    }

    /** The output with Kafka, and that with Barnabas. */
    private static List<String> printed(String scenario, Function<ChildBroker, String> program) {
        var results = brokers.play(scenario, broker -> List.of(program.apply(broker)));
        return List.of(results.kafka().get(0), results.peer().get(0));
    }

    private static String nameOf(Path client) {
        return client.getFileName().toString().replace(".jar", "");
    }

    /** Runs the program and returns its output. */
    private static String run(Path client, Class<?> program, ChildBroker broker, String... arguments) {
        var command = new ArrayList<>(OtherClient.command(client, program));
        command.add(broker.bootstrapServers());
        command.addAll(List.of(arguments));
        var name = program.getSimpleName() + "-" + nameOf(client) + "-" + broker.product();
        try {
            Path out = folder.resolve(name + ".out");
            Path err = folder.resolve(name + ".err");
            var process = TestProcesses.start(
                    new ProcessBuilder(command).redirectOutput(out.toFile()).redirectError(err.toFile()));
            boolean ended = process.waitFor(DEADLINE_SECONDS, TimeUnit.SECONDS);
            process.destroyForcibly();
            assertTrue(ended && process.exitValue() == 0, () -> read(out) + read(err));
            return read(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** JUnit's default timeout does not apply to dynamic tests. */
    private static DynamicTest limited(String name, Executable test) {
        return DynamicTest.dynamicTest(name, () -> assertTimeoutPreemptively(Duration.ofMinutes(5), test));
    }
}
