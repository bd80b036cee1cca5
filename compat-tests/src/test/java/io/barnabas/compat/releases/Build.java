package io.barnabas.compat.releases;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.Product;
import io.barnabas.compat.programs.Outcome;
import io.barnabas.harness.TestProcesses;

/**
 * What users get of one version of Barnabas.
 *
 * @param distribution the unpacked distribution
 * @param junitClasses the classes of {@code broker/junit}; the folder does not exist if the version has none
 */
public record Build(Path distribution, Path junitClasses) {
    /** The root of this source tree. */
    public static final Path SOURCES = Path.of("..").toAbsolutePath().normalize();

    private static final int PATIENCE_MINUTES = 20;

    /** Finds what Maven has built in a source tree. */
    public static Build in(Path sources) throws IOException {
        var target = sources.resolve("broker/target");
        if (Files.isDirectory(target)) {
            try (var found = Files.find(target, 3, (path, attributes) -> path.endsWith("libs"))) {
                var libs = found.findFirst();
                if (libs.isPresent()) {
                    return new Build(libs.get().getParent(), sources.resolve("broker/junit/target/classes"));
                }
            }
        }
        throw new IllegalStateException(
                "There is no distribution in " + target + ". Build it with: ./mvnw package -DskipTests");
    }

    /** Makes a node run this build, and formats its directories with the build's own tool. */
    void installOn(ChildBroker node) throws IOException, InterruptedException {
        var file = node.configFile();
        var format = List.of("kafka-storage.sh", "format", "-t", Product.CLUSTER_ID, "-c", file.toString());
        check(run(file.getParent(), format), distribution + " could not format a node.");
        node.install(distribution);
    }

    /**
     * Runs a script of the distribution.
     *
     * @param command the name of the script, and its arguments
     */
    Outcome run(Path folder, List<String> command) throws IOException, InterruptedException {
        var line = new ArrayList<>(command);
        line.set(0, distribution.resolve("bin").resolve(command.get(0)).toString());
        // Signal 0 does nothing. Even if a script took --help for an order to stop, the machine's brokers would go on.
        return run(
                folder,
                Map.of("SIGNAL", "0", "XDG_CONFIG_HOME", folder.toAbsolutePath().toString()),
                line);
    }

    static void check(Outcome outcome, String failure) {
        if (outcome.status() != 0) {
            throw new IllegalStateException(failure + "\n" + outcome.out() + outcome.err());
        }
    }

    /** A program with the JDK of the tests. */
    static ProcessBuilder process(Path folder, Map<String, String> environment, List<String> command) {
        var builder = new ProcessBuilder(command).directory(folder.toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().putAll(environment);
        return builder;
    }

    /** Runs a program with the JDK of the tests. */
    static Outcome run(Path folder, Map<String, String> environment, List<String> command)
            throws IOException, InterruptedException {
        var out = Files.createTempFile("barnabas", ".out");
        var err = Files.createTempFile("barnabas", ".err");
        var builder = process(folder, environment, command)
                .redirectInput(new File("/dev/null"))
                .redirectOutput(out.toFile())
                .redirectError(err.toFile());
        try {
            var process = TestProcesses.start(builder);
            if (!process.waitFor(PATIENCE_MINUTES, TimeUnit.MINUTES)) {
                process.destroyForcibly();
                throw new IllegalStateException(command + " did not end:\n" + Files.readString(out));
            }
            return new Outcome(process.exitValue(), Files.readString(out), Files.readString(err));
        } finally {
            Files.delete(out);
            Files.delete(err);
        }
    }
}
