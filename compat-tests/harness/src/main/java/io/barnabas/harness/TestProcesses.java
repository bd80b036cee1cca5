package io.barnabas.harness;

import java.io.File;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Starts the processes of all tests. So none outlives its test class and takes the CPU from the next, and the report of a
 * failure knows their logs. Any thread.
 */
public final class TestProcesses {
    private static final Duration PATIENCE = Duration.ofMinutes(20);
    private static final int LOGS_KEPT = 12;

    private static final List<Process> RUNNING = new ArrayList<>();
    /** The oldest first. */
    private static final Set<Path> LOGS = new LinkedHashSet<>();

    private TestProcesses() {}

    /** How a program has ended, with its standard output and standard error in one text. */
    public record Exit(int code, String text) {}

    /** The program {@code java}, or another one, of the JDK that runs the tests. */
    public static String ofJdk(String program) {
        return Path.of(System.getProperty("java.home"), "bin", program).toString();
    }

    public static Process start(ProcessBuilder builder) throws IOException {
        var process = builder.start();
        remember(process, builder.redirectOutput().file());
        return process;
    }

    private static synchronized void remember(Process process, File output) {
        RUNNING.removeIf(each -> !each.isAlive());
        RUNNING.add(process);
        if (output != null && output.isFile()) {
            var log = output.toPath().toAbsolutePath();
            LOGS.remove(log);
            LOGS.add(log);
            if (LOGS.size() > LOGS_KEPT) {
                LOGS.remove(LOGS.iterator().next());
            }
        }
    }

    public static Exit run(String... command) throws IOException {
        return run(new ProcessBuilder(command));
    }

    public static Exit run(ProcessBuilder builder) throws IOException {
        return run(builder, PATIENCE);
    }

    /** Runs a program without input to its end. If it takes too long, kills it and throws. */
    public static Exit run(ProcessBuilder builder, Duration limit) throws IOException {
        // A pipe would stay open as long as a daemon that the program has started.
        var output = Files.createTempFile("barnabas-test", ".out");
        var process = builder.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            remember(process, null);
            process.getOutputStream().close();
            boolean hasEnded = process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS);
            var text = new String(Files.readAllBytes(output), UTF_8);
            if (!hasEnded) {
                throw new IOException(builder.command() + " did not end in " + limit.toSeconds() + " s:\n" + text);
            }
            return new Exit(process.exitValue(), text);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(builder.command() + " was interrupted");
        } finally {
            kill(process);
            Files.delete(output);
        }
    }

    /** Like {@link #run}, for a program that must end with the exit code 0. Returns its output. */
    public static String succeed(ProcessBuilder builder) throws IOException {
        var exit = run(builder);
        if (exit.code() != 0) {
            throw new IOException(String.join(" ", builder.command()) + " ended with " + exit.code() + ": "
                    + exit.text().strip());
        }
        return exit.text();
    }

    public static String succeed(String... command) throws IOException {
        return succeed(new ProcessBuilder(command));
    }

    /** The files to which the latest processes have written their output, as far as they still exist. */
    static synchronized List<Path> logs() {
        return LOGS.stream().filter(Files::exists).toList();
    }

    /** Kills what a test class has left running, and forgets its logs. */
    static synchronized void endAll() {
        RUNNING.forEach(TestProcesses::kill);
        RUNNING.clear();
        LOGS.clear();
    }

    static void kill(Process process) {
        if (process.isAlive()) {
            // The children are listed first, because they are nobody's after the end of their parent.
            Stream.concat(Stream.of(process.toHandle()), process.descendants())
                    .toList()
                    .forEach(ProcessHandle::destroyForcibly);
        }
    }
}
