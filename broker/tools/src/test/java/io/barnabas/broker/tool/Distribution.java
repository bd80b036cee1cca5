package io.barnabas.broker.tool;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.barnabas.broker.testing.TestBroker;
import io.barnabas.broker.tool.command.Commands;
import io.barnabas.broker.tool.terminal.Streams;
import io.barnabas.harness.TestProcesses;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs the scripts of the distribution that the package phase has just unpacked. */
final class Distribution {
    static final Path BIN = bin();

    record Answer(int code, String text) {}

    private Distribution() {}

    private static Path bin() {
        try (var found = Files.find(Path.of("../target"), 4, (path, attributes) -> path.endsWith("bin/barnabas"))) {
            return found.findFirst().orElseThrow().toAbsolutePath().getParent();
        } catch (IOException e) {
            throw new IllegalStateException("No unpacked distribution under target", e);
        }
    }

    static Answer run(Path dir, Map<String, String> environment, Path script, String... args) throws Exception {
        return run(
                dir,
                environment,
                Stream.concat(Stream.of(script.toString()), Stream.of(args)).toList());
    }

    /** Runs a command in a directory, with the Java of this test. */
    static Answer run(Path dir, Map<String, String> environment, List<String> command) throws Exception {
        var exit = TestProcesses.run(process(dir, environment, command), Duration.ofSeconds(60));
        return new Answer(exit.code(), exit.text());
    }

    static ProcessBuilder process(Path dir, Map<String, String> environment, List<String> command) {
        var builder = new ProcessBuilder(command).directory(dir.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("KAFKA_"));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("POWERSHELL_TELEMETRY_OPTOUT", "1");
        builder.environment().putAll(environment);
        return builder;
    }

    /** Runs a command in this JVM, which is quicker where it only prepares a test. */
    static void succeed(TestBroker broker, String... words) {
        var line = new ArrayList<>(List.of(words));
        line.addAll(List.of("--server", broker.bootstrapServers()));
        assertEquals(0, Commands.run(line, new Streams(InputStream.nullInputStream(), System.out, System.err, false)));
    }

    static boolean isInstalled(String program) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
    }

    static void awaitText(Path file, String text) throws Exception {
        awaitText(file, text, Duration.ofSeconds(60));
    }

    static void awaitText(Path file, String text, Duration patience) throws Exception {
        long deadline = System.nanoTime() + patience.toNanos();
        while (!Files.exists(file) || !Files.readString(file).contains(text)) {
            assertTrue(System.nanoTime() < deadline, () -> file + " never had: " + text);
            Thread.sleep(50);
        }
    }
}
