package io.barnabas.compat.platforms;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.barnabas.compat.mirror.Side;
import io.barnabas.compat.releases.Build;
import io.barnabas.harness.FreePorts;
import io.barnabas.harness.TestProcesses;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The broker of the README's quick start, which runs in the foreground of a folder on Linux. */
final class QuickStartBroker implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(4);

    private final int port = FreePorts.take(30).get(0);
    private final Path folder;
    private final Map<String, String> variables;
    private Process process;

    QuickStartBroker(Path folder, Map<String, String> variables) {
        this.folder = folder;
        this.variables = variables;
    }

    void start() throws IOException {
        var log = folder.resolve("start.out");
        process = TestProcesses.start(barnabas("start", "--port", Integer.toString(port))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile()));
        Side.await("the broker serves or ends", () -> !process.isAlive() || log().contains("can connect to"));
        assertTrue(process.isAlive(), log());
    }

    String log() throws IOException {
        return Files.readString(folder.resolve("start.out"));
    }

    TestProcesses.Exit produce(String topic, String line, String... options) throws IOException {
        var input = Files.writeString(folder.resolve("input.txt"), line + "\n");
        var builder = barnabas("produce", topic).redirectInput(input.toFile());
        builder.command().addAll(List.of(options));
        return TestProcesses.run(builder, PATIENCE);
    }

    void write(String topic, String line, String... options) throws IOException {
        var exit = produce(topic, line, options);
        assertEquals(0, exit.code(), exit.text());
    }

    List<String> consume(String topic) throws IOException {
        var exit = TestProcesses.run(barnabas("consume", topic), PATIENCE);
        assertEquals(0, exit.code(), exit.text());
        return exit.text().lines().toList();
    }

    private ProcessBuilder barnabas(String... words) throws IOException {
        var builder = new ProcessBuilder(Build.in(Build.SOURCES).distribution() + "/bin/barnabas");
        builder.command().addAll(List.of(words));
        builder.environment().putAll(variables);
        builder.environment().put("BARNABAS_SERVER", "127.0.0.1:" + port);
        return builder.directory(folder.toFile());
    }

    /** Stops the broker as Ctrl-C does. */
    @Override
    public void close() {
        if (process != null) {
            process.destroy();
            process.onExit().join();
        }
    }
}
