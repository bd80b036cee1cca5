package io.barnabas.harness.bugs;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;

import io.barnabas.harness.TestProcesses;

/**
 * Runs tests of one module in a new JVM, with a limit on its CPU time.
 *
 * @param slot different for JVMs that run at the same time, so that their ports differ
 * @param classes these come before the product's own
 */
record TestJvm(int slot, Path classes, Duration cpuLimit, List<String> options) {
    private static final long LOOK_MS = 100;
    private static final int WALL_TIME_FACTOR = 5;

    /**
     * What a JVM has done.
     *
     * @param failures an empty text for each test that has passed, and no entry for one without a result
     */
    record Result(Map<NamedTest, String> failures, Duration cpu) {}

    Result run(List<NamedTest> tests, Path log) throws IOException, InterruptedException {
        var module = tests.get(0).module();
        var results = log.resolveSibling(log.getFileName() + ".properties");
        var command = new ArrayList<>(List.of(
                TestProcesses.ofJdk("java"),
                "-ea",
                "-Xmx1g",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Dbasedir=" + module.folder(),
                "-Dtest.fork=" + slot,
                "-Dtest.reports=" + log.getParent(),
                "-Djunit.jupiter.execution.timeout.default=10m"));
        command.addAll(options);
        command.addAll(List.of(
                "-cp", classes + File.pathSeparator + module.classPath(), MethodRunner.class.getName(), "" + results));
        tests.forEach(test -> command.add(selector(test)));
        var cpu = await(TestProcesses.start(new ProcessBuilder(command)
                .directory(module.folder().toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())));
        return new Result(read(results, tests), cpu);
    }

    private static String selector(NamedTest test) {
        return test.className() + "#" + test.method();
    }

    private Duration await(Process process) throws InterruptedException {
        var cpu = Duration.ZERO;
        // A test that waits for ever uses no CPU time.
        long endNs = System.nanoTime() + cpuLimit.multipliedBy(WALL_TIME_FACTOR).toNanos();
        try {
            while (cpu.compareTo(cpuLimit) < 0
                    && System.nanoTime() - endNs < 0
                    && !process.waitFor(LOOK_MS, TimeUnit.MILLISECONDS)) {
                cpu = process.info().totalCpuDuration().orElse(cpu);
            }
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().waitFor();
        }
        return cpu;
    }

    private static Map<NamedTest, String> read(Path results, List<NamedTest> tests) throws IOException {
        var written = new Properties();
        if (Files.exists(results)) {
            try (var in = Files.newBufferedReader(results)) {
                written.load(in);
            }
        }
        var failures = new HashMap<NamedTest, String>();
        tests.stream()
                .filter(test -> written.containsKey(selector(test)))
                .forEach(test -> failures.put(test, written.getProperty(selector(test))));
        return failures;
    }
}
