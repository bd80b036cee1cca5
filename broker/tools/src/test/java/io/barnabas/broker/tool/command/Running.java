package io.barnabas.broker.tool.command;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.tool.script.Scripts;
import io.barnabas.broker.tool.terminal.Streams;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

/** A command or one of Kafka's scripts that runs on a thread of this JVM. */
final class Running {
    static final Duration PATIENCE = Duration.ofSeconds(90);

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final CompletableFuture<Integer> code;

    record Answer(int code, String out, String err) {}

    Running(String servers, String input, String command) {
        this(servers, new ByteArrayInputStream(input.getBytes(UTF_8)), command);
    }

    Running(String servers, InputStream input, String command) {
        // A script with commands wants the server before the command.
        var line = command.contains("--bootstrap-server") ? command : command + " --bootstrap-server " + servers;
        var words = List.of(line.split(" ", -1));
        var streams = new Streams(input, new PrintStream(out, false, UTF_8), new PrintStream(err, true, UTF_8), false);
        code = CompletableFuture.supplyAsync(
                () -> Scripts.has(words.get(0))
                        ? Scripts.run(words.get(0), words.subList(1, words.size()), streams)
                        : Commands.run(words, streams),
                task -> {
                    var thread = new Thread(task, words.get(0));
                    thread.setDaemon(true);
                    thread.start();
                });
    }

    void awaitOutput(String text) {
        await().atMost(PATIENCE).until(() -> out.toString(UTF_8), printed -> printed.contains(text));
    }

    void awaitNotice(String text) {
        await().atMost(PATIENCE).until(() -> err.toString(UTF_8), printed -> printed.contains(text));
    }

    /** Waits for the end of the program. */
    Answer answer() {
        int exit = code.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
        return new Answer(exit, out.toString(UTF_8), err.toString(UTF_8));
    }
}
