package io.barnabas.containers;

import java.io.IOException;
import java.util.List;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** The exit code of a program, and what it wrote to both of its outputs. */
record Ended(int code, String text) {
    static Ended run(List<String> command) throws IOException {
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        var text = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Ended(process.onExit().join().exitValue(), text.strip());
    }

    static Ended run(String... command) throws IOException {
        return run(List.of(command));
    }

    /** Returns the text of a program that must have succeeded. */
    String output() {
        assertEquals(0, code, text);
        return text;
    }
}
