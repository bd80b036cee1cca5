package io.barnabas.broker.fuzz;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

import io.barnabas.harness.TestProcesses;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs Jazzer in a JVM of its own, and fails if an input does. */
final class JazzerProcess {
    private static final Pattern LAST_STATE = Pattern.compile("#(\\d+)\\s+DONE\\s+cov: (\\d+)");

    private JazzerProcess() {}

    /** Returns what Jazzer has done. Inputs that reach new code stay in the corpus; one that fails, beside it. */
    static String run(Class<?> entry, Path corpus, List<String> options, String... limits) throws Exception {
        var folder = corpus.getParent();
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=" + (Integer.getInteger("fuzz.seconds") == null ? 1 : 4),
                "-XX:-OmitStackTraceInFastThrow",
                "-cp",
                System.getProperty("java.class.path"),
                "com.code_intelligence.jazzer.Jazzer",
                "--target_class=" + entry.getName(),
                "--instrumentation_excludes=io.barnabas.broker.config.**:io.barnabas.broker.fuzz.**",
                "--custom_hook_includes=io.barnabas.**",
                "-max_len=10000",
                "-timeout=120"));
        command.addAll(options);
        command.addAll(List.of(limits));
        command.add(corpus.toString());
        var log = folder.resolve("jazzer.log");
        var jazzer = TestProcesses.start(new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile()));
        try {
            int status = jazzer.waitFor();
            var output = new String(Files.readAllBytes(log), UTF_8);
            var end = output.substring(Math.max(0, output.length() - 6_000));
            assertEquals(0, status, end);
            var state = LAST_STATE.matcher(output);
            assertTrue(state.find(), end);
            return state.group(1) + " inputs, " + state.group(2) + " edges covered, no failure";
        } finally {
            jazzer.destroyForcibly();
        }
    }
}
