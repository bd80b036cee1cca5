package io.barnabas.compat.faults;

import java.io.IOException;
import java.util.List;

import io.barnabas.harness.TestProcesses;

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
        return TestProcesses.succeed(new ProcessBuilder(command));
    }
}
