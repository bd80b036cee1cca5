package io.barnabas.compat.schemas;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;

import io.barnabas.compat.cluster.FolderLock;
import io.barnabas.harness.TestProcesses;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** The registry clients that the tests run. Each is installed at its first use. */
public enum StockClient {
    CONFLUENT_JS,
    KAFKA_JS,
    PYTHON;

    private static final Path NODE_SCRIPTS = Path.of("src/test/node");
    private static final Path PYTHON_SCRIPTS = Path.of("src/test/python");
    private static final Duration INSTALLATION = Duration.ofMinutes(10);

    /** Skips the test if Node.js or micromamba is missing. The client's log goes into the folder. */
    public ClientDriver start(Path folder) throws IOException {
        var command =
                switch (this) {
                    case CONFLUENT_JS -> node("confluent-driver.js");
                    case KAFKA_JS -> node("kafkajs-driver.js");
                    case PYTHON -> python("registry_driver.py");
                };
        return ClientDriver.start(command, folder.resolve(this + ".log"));
    }

    static ProcessBuilder node(String script) throws IOException {
        install(
                NODE_SCRIPTS.resolve("package-lock.json"),
                NODE_SCRIPTS.resolve("node_modules"),
                "npm",
                "ci",
                "--silent",
                "--no-audit",
                "--no-fund",
                "--ignore-scripts");
        return new ProcessBuilder("node", NODE_SCRIPTS.resolve(script).toString());
    }

    /** The command for a script with Confluent's Python client, which contains librdkafka. */
    public static ProcessBuilder python(String script) throws IOException {
        return new ProcessBuilder(
                pythonInterpreter().toString(),
                "-Xutf8",
                PYTHON_SCRIPTS.resolve(script).toString());
    }

    /** Skips the test if micromamba is missing. */
    public static Path pythonInterpreter() throws IOException {
        var environment = Path.of("target/python").toAbsolutePath();
        install(
                PYTHON_SCRIPTS.resolve("environment.yml"),
                environment,
                "micromamba",
                "create",
                "-qy",
                "--no-pyc",
                "--override-channels",
                "-c",
                "conda-forge",
                "-f",
                "environment.yml",
                "-p",
                environment.toString());
        return environment.resolve("bin/python");
    }

    /** A copy of the list of packages marks a finished installation. Tests in other JVMs wait for it. */
    private static synchronized void install(Path list, Path target, String... command) throws IOException {
        assumeTrue(
                TestProcesses.run("sh", "-c", "command -v " + command[0]).code() == 0,
                command[0] + " is not installed");
        var installed = target.resolve(".installed");
        var lock = FolderLock.take(Path.of("target", command[0]));
        try (lock) {
            if (!Files.exists(installed) || Files.mismatch(list, installed) >= 0) {
                var exit = TestProcesses.run(
                        new ProcessBuilder(command).directory(list.getParent().toFile()), INSTALLATION);
                assertEquals(0, exit.code(), exit.text());
                Files.copy(list, installed, StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }
}
