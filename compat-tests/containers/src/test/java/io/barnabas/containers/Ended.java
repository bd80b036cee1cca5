package io.barnabas.containers;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

import io.barnabas.harness.TestProcesses;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** The exit code of a program, and what it wrote to both of its outputs. */
record Ended(int code, String text) {
    static Ended run(List<String> command) throws IOException {
        var exit = TestProcesses.run(new ProcessBuilder(command));
        return new Ended(exit.code(), exit.text().strip());
    }

    static Ended run(String... command) throws IOException {
        return run(List.of(command));
    }

    /** Skips the test if a program is not on the path. */
    static void assumeInstalled(String program) {
        assumeTrue(
                Arrays.stream(System.getenv("PATH").split(File.pathSeparator, -1))
                        .anyMatch(folder -> Files.isExecutable(Path.of(folder, program))),
                program + " is not installed");
    }

    /** Returns the text of a program that must have succeeded. */
    String output() {
        assertEquals(0, code, text);
        return text;
    }
}
