package io.barnabas.harness.bugs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/** Tries deliberate bugs on their own tests and on the simulation of everything. Thread-safe. */
final class BugHunt {
    private static final String SIMULATION = "EverythingSimulation#nothingIsLostWhileADiskHasIt";
    private static final Pattern SEED = Pattern.compile("(?:-Dseed=|\\b[Ss]eed )(\\d+)");
    private static final Duration TEST_LIMIT = Duration.ofMinutes(3);
    private static final Duration CONTROL_LIMIT = Duration.ofMinutes(60);
    private static final int CHARACTERS_OF_A_REASON = 160;

    private final Path folder;
    private final NamedTest.Index tests;
    private final BugCompiler compiler;
    private final Set<NamedTest> failedTests = ConcurrentHashMap.newKeySet();
    private final AtomicLong highestSeed = new AtomicLong();

    /** What the simulation of everything has made of a bug. */
    enum Simulated {
        NOT_TRIED,
        FOUND,
        MISSED,
        NEVER_RAN
    }

    /** The result for one bug, with the lines that tell it. */
    record Verdict(boolean failsItsTests, Simulated simulated, List<String> lines) {}

    /** Takes an empty folder for the patched classes and the logs. */
    BugHunt(Path root, Path folder) throws IOException {
        this.folder = folder;
        this.tests = new NamedTest.Index(root);
        this.compiler = new BugCompiler(root);
    }

    /** Tries one bug. With no time for the simulation, only its own tests run. */
    Verdict tryOut(DeliberateBug bug, int slot, boolean runsTests, Duration simulationLimit)
            throws IOException, InterruptedException {
        var own = folder.resolve(bug.name());
        var compiled = compiler.compile(bug, own);
        var lines = new ArrayList<String>();
        boolean failsItsTests = true;
        for (var selector : runsTests ? bug.tests() : List.<String>of()) {
            var test = tests.find(selector);
            var failure = new TestJvm(slot, compiled.classes(), TEST_LIMIT, List.of())
                    .run(List.of(test), own.resolve(test.method() + ".log"))
                    .failures()
                    .get(test);
            if (failure == null || failure.isEmpty()) {
                failsItsTests = false;
                lines.add(test + (failure == null ? " has NO RESULT" : " PASSES with the bug"));
            } else {
                failedTests.add(test);
                var seed = seedIn(failure);
                lines.add(test + " finds it" + (seed.isPresent() ? " with seed " + seed.getAsLong() : "") + ": "
                        + reason(failure));
            }
        }
        var simulated =
                simulationLimit.isZero() ? Simulated.NOT_TRIED : simulate(compiled, own, slot, simulationLimit, lines);
        return new Verdict(failsItsTests, simulated, lines);
    }

    private Simulated simulate(BugCompiler.Compiled compiled, Path own, int slot, Duration limit, List<String> lines)
            throws IOException, InterruptedException {
        var test = tests.find(SIMULATION);
        var mark = own.resolve("has-run");
        // With one processor, the seeds run in their order.
        var options = List.of(
                "-XX:ActiveProcessorCount=1",
                "-Dseeds=" + Integer.MAX_VALUE,
                "-D" + PatchedMethod.FILE_PROPERTY + "=" + mark);
        var result =
                new TestJvm(slot, compiled.classes(), limit, options).run(List.of(test), own.resolve("simulation.log"));
        var failure = result.failures().getOrDefault(test, "");
        var seed = seedIn(failure);
        var time = result.cpu().toSeconds() + " CPU seconds";
        if (seed.isPresent()) {
            highestSeed.accumulateAndGet(seed.getAsLong(), Math::max);
            lines.add("The simulation finds it after " + seed.getAsLong() + " seeds and " + time + ": "
                    + reason(failure));
            return Simulated.FOUND;
        }
        if (result.cpu().compareTo(limit) < 0) {
            throw new IOException("The simulation has ended early, see " + own.resolve("simulation.log"));
        }
        boolean hasRun = !compiled.hasMarks() || Files.exists(mark);
        lines.add("The simulation " + (hasRun ? "MISSES it" : "never runs its methods") + " in " + time);
        return hasRun ? Simulated.MISSED : Simulated.NEVER_RAN;
    }

    private static OptionalLong seedIn(String failure) {
        var seed = SEED.matcher(failure);
        return seed.find() ? OptionalLong.of(Long.parseLong(seed.group(1))) : OptionalLong.empty();
    }

    private static String reason(String failure) {
        var cause = failure.substring(failure.lastIndexOf('\n') + 1).replaceFirst("^[\\w.]*Assertion\\w*: ", "");
        return cause.length() > CHARACTERS_OF_A_REASON ? cause.substring(0, CHARACTERS_OF_A_REASON) + " ..." : cause;
    }

    /** Repeats all that has found a bug without one, and returns the tests that do not pass then. */
    List<NamedTest> failingWithoutBugs(int slot) throws IOException, InterruptedException {
        var byModule = new LinkedHashMap<TestModule, List<NamedTest>>();
        failedTests.forEach(test -> byModule.computeIfAbsent(test.module(), first -> new ArrayList<>())
                .add(test));
        var failing = new ArrayList<NamedTest>();
        for (var some : byModule.values()) {
            failing.addAll(failing(some, slot, List.of()));
        }
        if (highestSeed.get() > 0) {
            failing.addAll(failing(List.of(tests.find(SIMULATION)), slot, List.of("-Dseeds=" + highestSeed.get())));
        }
        return failing;
    }

    private List<NamedTest> failing(List<NamedTest> some, int slot, List<String> options)
            throws IOException, InterruptedException {
        var nothing = Files.createDirectories(folder.resolve("without-bugs"));
        Map<NamedTest, String> failures = new TestJvm(slot, nothing, CONTROL_LIMIT, options)
                .run(some, nothing.resolve(some.get(0).method() + ".log"))
                .failures();
        return some.stream().filter(test -> !"".equals(failures.get(test))).toList();
    }
}
