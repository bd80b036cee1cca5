package io.barnabas.compat.project;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

import io.barnabas.compat.releases.Build;
import io.barnabas.harness.TestProcesses;
import io.barnabas.harness.TestProcesses.Exit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** {@code .ci/full} in a small repository, in which shell scripts stand in for the build and the test classes. */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
class FullScriptTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @TempDir
    Path dir;

    private Path repository;

    @BeforeEach
    void createRepository() throws IOException {
        repository = dir.resolve("a repository");
        for (var script : List.of("full", "suites", "suite-step", "stages.sh")) {
            write(".ci/" + script, Files.readString(Build.SOURCES.resolve(".ci/" + script)));
        }
        for (var script : List.of(".ci/install", "bin/bugs", "bin/faults")) {
            write(script, "#!/bin/sh\n");
        }
        write(".ci/build", "#!/bin/sh\necho built >> \"$CONTROL/builds\"\n[ ! -e \"$CONTROL/fail-build\" ]\n");
        // A class fails if its file has the word "broken". Files in the folder CONTROL also fail it, or hold it.
        write(".ci/suite-class", """
                #!/bin/sh
                name=$(basename "$2" .java)
                echo "$name $4" >> "$CONTROL/calls"
                [ ! -e "$CONTROL/hold-$name" ] || echo $$ > "$CONTROL/held"
                while [ -e "$CONTROL/hold-$name" ]; do sleep 0.1; done
                [ ! -e "$CONTROL/fail-$name" ] && ! grep -q broken "$2"
                """);
        write(".ci/with-chromium", "#!/bin/sh\n[ ! -e \"$CONTROL/fail-chromium\" ] || exit 125\nexec \"$@\"\n");
        write(source("AIT"), tagged("alpha"));
        write(source("BIT"), tagged("alpha"));
        write(source("CIT"), tagged("browser"));
        write(source("DIT"), tagged("browser"));
        write(source("ReplayingIT"), "\n");
        write("compat-tests/src/test/kafka-answers/1.0/ReplayingIT/answers.txt", "\n");
        write(".gitignore", "target\n");
        git("init", "-q");
        commit();
    }

    private static String source(String name) {
        return "compat-tests/src/test/java/some/" + name + ".java";
    }

    private static String tagged(String suite) {
        return "@Tag(\"long\")\n@Tag(\"suite-" + suite + "\")\n";
    }

    private void write(String path, String text) throws IOException {
        var file = repository.resolve(path);
        Files.createDirectories(file.getParent());
        assertTrue(Files.writeString(file, text).toFile().setExecutable(true));
    }

    private String git(String... arguments) throws IOException {
        var command = new ArrayList<>(List.of("git", "-c", "user.name=Test", "-c", "user.email=test@localhost"));
        command.addAll(List.of(arguments));
        return TestProcesses.succeed(inRepository(command));
    }

    private void commit() throws IOException {
        git("add", "-A");
        git("commit", "-q", "--allow-empty", "-m", "Change");
    }

    private ProcessBuilder inRepository(List<String> command) {
        var builder = new ProcessBuilder(command).directory(repository.toFile());
        var environment = builder.environment();
        environment.put("GIT_CONFIG_GLOBAL", "/dev/null");
        environment.put("CONTROL", dir.toString());
        environment.put("TMPDIR", dir.toString());
        environment.put("BARNABAS_SUITES_DIR", dir.resolve("the store").toString());
        return builder;
    }

    private ProcessBuilder command(String arguments) {
        return inRepository(List.of((".ci/full " + arguments).strip().split(" ", -1)));
    }

    private String full(int expectedCode, String arguments) throws IOException {
        Exit exit = TestProcesses.run(command(arguments), PATIENCE);
        assertEquals(expectedCode, exit.code(), exit::text);
        return exit.text().replaceAll(" +", " ");
    }

    private List<String> calls() throws IOException {
        return Files.readAllLines(dir.resolve("calls"));
    }

    private List<String> classesRun() throws IOException {
        return calls().stream().map(call -> call.split(" ", -1)[0]).sorted().toList();
    }

    /** Returns when the class DIT runs, which ends only after {@link #releaseClass}. */
    private Process startUntilHeld(String arguments) throws IOException {
        Files.createFile(dir.resolve("hold-DIT"));
        var run = TestProcesses.start(command(arguments)
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve("output").toFile()));
        await().atMost(PATIENCE).until(() -> dir.resolve("held").toFile().length() > 0);
        return run;
    }

    private void releaseClass() throws IOException {
        Files.delete(dir.resolve("hold-DIT"));
    }

    private static void assertHas(String part, String text) {
        assertTrue(text.contains(part), text);
    }

    @Test
    void itGoesOnAfterAFailureAndThenRepeatsOnlyThatWithTheSameDraw() throws IOException {
        Files.createFile(dir.resolve("fail-AIT"));
        assertHas("failed: AIT", full(1, "alpha browser"));
        assertEquals(List.of("AIT", "BIT", "CIT", "DIT"), classesRun());
        assertHas("alpha FAILED 1 of 2 passed", full(1, "--status alpha"));

        Files.delete(dir.resolve("fail-AIT"));
        assertHas("failed in another run: AIT", full(0, "alpha browser"));
        full(0, "alpha browser");

        assertEquals(List.of("AIT", "AIT", "BIT", "CIT", "DIT"), classesRun());
        var draws = calls().stream().map(call -> call.split(" ", -1)[1]).collect(Collectors.toSet());
        var commit = git("rev-parse", "HEAD").strip();
        assertEquals(
                Set.of("-Ddraw="
                        + Files.readString(dir.resolve("the store/draws/" + commit))
                                .strip()),
                draws);
        assertEquals(List.of("built"), Files.readAllLines(dir.resolve("builds")));
        assertEquals("", git("status", "--porcelain", "--ignored"));
    }

    @Test
    void theStatusListsEverySuiteAndFailsWhileOneIsMissing() throws IOException {
        var suites = full(0, "--list").lines().toList();
        assertEquals(
                List.of("alpha", "browser", "bugs", "disk-faults", "kafka-answers", "network-faults", "process-faults"),
                suites);
        full(0, String.join(" ", suites.subList(1, suites.size())));

        var status = full(1, "--status");
        suites.forEach(suite -> assertHas("\n" + suite + (suite.equals("alpha") ? " missing" : " passed"), status));

        full(0, "");
        full(0, "--status");
        assertEquals(List.of("AIT", "BIT", "CIT", "DIT", "ReplayingIT"), classesRun());
    }

    @Test
    void aResultCountsOnlyForItsCommitAndItsOptions() throws IOException {
        full(0, "alpha -Dreleases.only=one");
        full(0, "--status alpha -Dreleases.only=one");
        full(1, "--status alpha");
        full(0, "alpha");
        full(1, "--status alpha -Ddraw=7");

        commit();
        full(1, "--status alpha");
        full(0, "--status alpha --commit HEAD~1");
    }

    @Test
    void editsAndCommitsDoNotChangeARun() throws Exception {
        write(source("AIT"), tagged("alpha") + "broken\n");
        var run = startUntilHeld("browser alpha");
        write(source("BIT"), tagged("alpha") + "broken\n");
        for (var script : List.of("full", "suites", "suite-step", "stages.sh", "suite-class")) {
            write(".ci/" + script, "exit 9\n".repeat(5_000));
        }
        commit();
        releaseClass();

        int code = run.waitFor();
        var output = Files.readString(dir.resolve("output"));
        assertEquals(0, code, output);
        assertHas("The changes in the work tree are NOT tested", output);
        assertEquals(List.of("AIT", "BIT", "CIT", "DIT"), classesRun());
    }

    @ParameterizedTest
    @ValueSource(strings = {"TERM", "KILL"})
    void aKilledRunEndsItsClassesAndGoesOnWhereItWas(String signal) throws Exception {
        var run = startUntilHeld("alpha browser");
        var held = ProcessHandle.of(
                        Long.parseLong(Files.readString(dir.resolve("held")).strip()))
                .orElseThrow();
        TestProcesses.succeed("bash", "-c", "kill -" + signal + " " + run.pid());
        run.waitFor();
        // A process that has ended has no command, even if nobody has collected its exit code.
        await().atMost(PATIENCE).until(() -> held.info().command().isEmpty());
        releaseClass();
        assertHas("browser missing 1 of 2 passed", full(1, "--status alpha browser"));

        assertFalse(full(0, "alpha browser").contains("failed"));
        assertEquals(List.of("AIT", "BIT", "CIT", "DIT", "DIT"), classesRun());
    }

    @Test
    void aFixInTheCopyIsNoPassOfTheCommit() throws IOException {
        write(source("AIT"), tagged("alpha") + "broken\n");
        commit();
        full(1, "alpha");
        try (var copies = Files.list(dir.resolve("the store/copies"))) {
            Files.writeString(copies.findAny().orElseThrow().resolve(source("AIT")), tagged("alpha"));
        }
        assertHas("failed: AIT", full(1, "alpha"));
    }

    @Test
    void theUsersSettingsOfGitChangeNothing() throws IOException {
        git("config", "grep.lineNumber", "true");
        git("config", "grep.patternType", "extended");
        var branch = git("symbolic-ref", "HEAD");
        var run = command("alpha");
        run.environment().put("GIT_DIR", repository.resolve(".git").toString());
        TestProcesses.succeed(run);
        assertEquals(List.of("AIT", "BIT"), classesRun());
        assertEquals(branch, git("symbolic-ref", "HEAD"));
    }

    @Test
    void aProcessThatAStepLeavesBehindHoldsUpNoLaterRun() throws IOException {
        write("bin/bugs", "#!/bin/sh\nwhile [ -e \"$CONTROL/builds\" ]; do sleep 0.1; done &\n");
        commit();
        full(0, "bugs");
        assertFalse(full(0, "alpha").contains("Waiting"));
    }

    @Test
    void aFailedBuildOrAMissingProgramIsNoPass() throws IOException {
        Files.createFile(dir.resolve("fail-build"));
        full(1, "browser");
        Files.move(dir.resolve("fail-build"), dir.resolve("fail-chromium"));
        assertHas("browser missing 0 of 2 passed", full(1, "browser"));
        assertFalse(Files.exists(dir.resolve("calls")));
    }

    @Test
    void theSlowestClassOfEarlierCommitsBeginsFirst() throws IOException {
        Files.writeString(Files.createDirectory(dir.resolve("the store")).resolve("results.tsv"), """
                older\t17\tbrowser\tCIT\tpassed\t9\tcommand
                older\t17\tbrowser\tDIT\tpassed\t80\tcommand
                """);
        assertEquals(" 80 s browser DIT\n 9 s browser CIT\n", full(0, "--times"));
        full(0, "browser");
        assertTrue(calls().get(0).startsWith("DIT "), calls().toString());
    }

    @Test
    void wrongArgumentsAreRefused() throws IOException {
        assertHas("\"alhpa\" is no option and no suite", full(2, "alhpa"));
        assertHas("\"nowhere\" is no commit", full(2, "--commit nowhere"));
        assertFalse(Files.exists(dir.resolve("builds")));
    }
}
