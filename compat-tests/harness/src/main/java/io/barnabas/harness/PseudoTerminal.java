package io.barnabas.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Runs a program at a real pseudo-terminal, which util-linux's "script" provides. Its keyboard stays open. */
public final class PseudoTerminal implements AutoCloseable {
    private static final Path SCRIPT = Path.of("/usr/bin/script");
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String QUESTION = "[y/N] ";

    private final Path screen = Files.createTempFile("barnabas-test", ".screen");
    private final Process process;
    /** The length of the screen when keys were last typed. A question before that has its answer. */
    private int typedAt;

    /** Takes the program, its folder and its environment from the builder, which it changes. */
    public PseudoTerminal(ProcessBuilder builder) throws IOException {
        var line = builder.command().stream()
                .map(word -> "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" ", "exec ", ""));
        builder.environment().put("SHELL", "/bin/sh");
        process = TestProcesses.start(builder.command(SCRIPT.toString(), "-qefc", line, "/dev/null")
                .redirectErrorStream(true)
                .redirectOutput(screen.toFile()));
    }

    public static boolean isPossible() {
        return System.getProperty("os.name").equals("Linux") && Files.isExecutable(SCRIPT);
    }

    public void type(String keys) throws IOException {
        typedAt = screen().length();
        process.getOutputStream().write(keys.getBytes(UTF_8));
        process.getOutputStream().flush();
    }

    public String screen() throws IOException {
        return new String(Files.readAllBytes(screen), UTF_8);
    }

    /** Waits until the screen has this text. Throws if the program ends or asks another question before that. */
    public void await(String text) throws IOException, InterruptedException {
        watchUntil(shown -> shown.contains(text));
        if (!screen().contains(text)) {
            throw new IOException("The terminal never showed " + text + ":\n" + screen());
        }
    }

    /** Waits for the end of the program. Throws if it asks a question. */
    public TestProcesses.Exit awaitExit() throws IOException, InterruptedException {
        watchUntil(shown -> false);
        return new TestProcesses.Exit(process.exitValue(), screen());
    }

    private void watchUntil(Predicate<String> isDone) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!process.waitFor(50, TimeUnit.MILLISECONDS)) {
            var shown = screen();
            if (isDone.test(shown)) {
                return;
            }
            boolean isAsking = shown.endsWith(QUESTION) && shown.length() > typedAt;
            if (isAsking || System.nanoTime() - deadline > 0) {
                throw new IOException("The program " + (isAsking ? "waits for an answer" : "hangs") + ":\n" + shown);
            }
        }
    }

    @Override
    public void close() throws IOException {
        TestProcesses.kill(process);
        Files.delete(screen);
    }
}
