package io.barnabas.broker.fuzz;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.barnabas.broker.network.GuardedListener;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Fuzzes each {@link Target} with Jazzer: briefly and with a fixed seed, or for as long as bin/fuzz says. */
@Tag("slow")
class BeforeLoginFuzzTest {
    private static final Pattern LAST_STATE = Pattern.compile("#(\\d+)\\s+DONE\\s+cov: (\\d+)");

    @Test
    void noInputDoesHarm(@TempDir Path temporary) throws Exception {
        var targets = List.of(Target.values());
        Integer seconds = Integer.getInteger("fuzz.seconds");
        if (seconds == null) {
            fuzz(targets, temporary, "-seed=1", "-runs=10000");
            return;
        }
        for (var target : targets) {
            var name = target.name().toLowerCase(Locale.ROOT);
            var result = fuzz(
                    List.of(target),
                    Path.of("target", "fuzz", name).toAbsolutePath(),
                    "-max_total_time=" + Math.max(1, seconds / targets.size()));
            System.out.printf(Locale.ROOT, "%-18s %s%n", name, result);
        }
    }

    /** Returns what Jazzer has done. Inputs that reach new code stay in the folder, and so does one that fails. */
    private static String fuzz(List<Target> targets, Path folder, String... limits) throws Exception {
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=" + (Integer.getInteger("fuzz.seconds") == null ? 1 : 4),
                "-XX:-OmitStackTraceInFastThrow",
                "-cp",
                System.getProperty("java.class.path"),
                "com.code_intelligence.jazzer.Jazzer",
                "--target_class=" + JazzerEntry.class.getName(),
                "--target_args=" + targets.stream().map(Target::name).collect(Collectors.joining(" ")),
                "--instrumentation_includes=io.barnabas.**",
                "--instrumentation_excludes=io.barnabas.broker.config.**:io.barnabas.broker.fuzz.**",
                "--custom_hook_includes=io.barnabas.**",
                "-max_len=10000",
                "-timeout=120"));
        command.addAll(List.of(limits));
        command.add(seed(targets, folder.resolve("corpus")).toString());
        var log = folder.resolve("jazzer.log");
        var jazzer = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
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

    private static Path seed(List<Target> targets, Path corpus) throws IOException {
        Files.createDirectories(corpus);
        for (int index = 0; index < targets.size(); index++) {
            var seeds = targets.get(index).seeds();
            for (int i = 0; i < seeds.size(); i++) {
                Files.write(
                        corpus.resolve("seed-" + index + "-" + i),
                        GuardedListener.joined(new byte[] {(byte) index}, seeds.get(i)));
            }
        }
        return corpus;
    }
}
