package io.barnabas.compat.programs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.barnabas.compat.cluster.FolderLock;

/**
 * kafkajs, a client in JavaScript. It needs node. npm installs the package in {@code target/kafkajs} at the first run.
 */
public final class KafkaJs {
    private static final String VERSION = "2.2.4";
    private static final Path HOME = Path.of("target", "kafkajs").toAbsolutePath();
    private static final Path PACKAGE =
            HOME.resolve("node_modules").resolve("kafkajs").resolve("package.json");
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private KafkaJs() {}

    /** Installs the package if necessary. If this is not possible, returns the reason. */
    public static Optional<String> missing() throws InterruptedException {
        try (var unused = FolderLock.take(HOME)) {
            if (Files.exists(PACKAGE)) {
                return Optional.empty();
            }
            List<String> install = List.of(
                    "npm",
                    "install",
                    "--prefix",
                    HOME.toString(),
                    "--prefer-offline",
                    "--no-audit",
                    "--no-fund",
                    "--ignore-scripts",
                    "kafkajs@" + VERSION);
            try (var npm = ChildProcess.start(HOME, "npm", null, install)) {
                Outcome outcome = npm.await(PATIENCE);
                return outcome.status() == 0
                        ? Optional.empty()
                        : Optional.of("npm cannot install kafkajs " + VERSION + ": " + outcome.err());
            }
        } catch (IOException e) {
            return Optional.of("node and npm are not installed: " + e.getMessage());
        } catch (IllegalStateException e) {
            return Optional.of(e.getMessage());
        }
    }

    /** The folder {@code node_modules} with the package. */
    public static Path modules() {
        return HOME.resolve("node_modules");
    }

    /** The command line of a group member. */
    static List<String> member(String bootstrapServers, String group, String topic) {
        return command("member.js", bootstrapServers, group, topic);
    }

    /** The command line of one of the scripts among the resources. */
    public static List<String> command(String name, String... arguments) {
        // Copy the script next to the package, because node looks for packages there.
        Path script = HOME.resolve(name);
        try (var source = KafkaJs.class.getResourceAsStream("/kafkajs/" + name)) {
            Files.write(script, source.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        var command = new ArrayList<>(List.of("node", script.toString()));
        command.addAll(List.of(arguments));
        return command;
    }
}
