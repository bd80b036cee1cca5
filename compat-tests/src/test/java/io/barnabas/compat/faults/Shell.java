package io.barnabas.compat.faults;

import java.io.IOException;
import java.util.List;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Runs short commands such as {@code ip} and {@code mount}. */
final class Shell {
    private Shell() {}

    /** Runs a command without a shell. Its words are separated by spaces. */
    static void run(String command) throws IOException {
        run(List.of(command.split(" ")));
    }

    static void run(List<String> command) throws IOException {
        output(command);
    }

    /** Runs a command, and returns what it has printed. */
    static String output(List<String> command) throws IOException {
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        var output = new String(process.getInputStream().readAllBytes(), UTF_8);
        try {
            int status = process.waitFor();
            if (status != 0) {
                throw new IOException(String.join(" ", command) + " ended with " + status + ": " + output.strip());
            }
            return output;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }
}
