package io.barnabas.compat.project;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.barnabas.compat.releases.Build;
import io.barnabas.harness.TestProcesses;
import io.barnabas.harness.TestProcesses.Exit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Which steps {@code bin/release} counts as passed. It runs in a small repository whose tests take no time. */
@EnabledOnOs(OS.LINUX)
@EnabledIfSystemProperty(named = "user.name", matches = "root")
class ReleaseScriptTest {
    /** Stands for bin/test. Its reports are dated ahead, because the file system's clock may not have ticked yet. */
    private static final String TEST_SCRIPT = """
            #!/usr/bin/env bash
            echo "$1" >> "$TMPDIR/calls"
            mkdir -p target/failsafe-reports && cd target/failsafe-reports && rm -f ./*
            report() { echo "<testcase name=\\"a\\">$2" > "TEST-a.$1.xml" && touch -d tomorrow "TEST-a.$1.xml"; }
            eval "$TESTS"
            """;

    @TempDir
    private Path folder;

    private Path repository;

    @BeforeEach
    void commit() throws IOException {
        repository = folder.resolve("repository");
        for (var script : List.of("bin/release", ".ci/test-outcome")) {
            write(script, Files.readString(Build.SOURCES.resolve(script)));
        }
        write("bin/test", TEST_SCRIPT);
        write(".ci/install", "#!/bin/sh\n");
        write(".gitignore", "target\n");
        write("pom.xml", "  <version>1.0.0</version>\n");
        write("compat-tests/harness/src/main/resources/io/barnabas/harness/rotation.txt", "1 FirstIT SecondIT\n");
        write("jdk/release", "JAVA_VERSION=\"25\"\n");
        assertCode(0, run("git init && git add . && git -c user.name=test -c user.email= commit -m test", ""));
    }

    @Test
    void theNextCallRunsOnlyTheClassThatHasFailed() throws IOException {
        assertCode(1, run("bin/release long", "report FirstIT; report SecondIT '<failure>'; exit 1"));
        assertEquals(List.of("long:FirstIT"), passed());

        assertCode(0, run("bin/release long", "report SecondIT"));
        assertEquals(List.of("long:FirstIT", "long:SecondIT"), passed());
        assertEquals(List.of("FirstIT,SecondIT", "SecondIT"), Files.readAllLines(folder.resolve("calls")));
    }

    @Test
    void aFailureThatNoReportExplainsFailsAllClasses() throws IOException {
        assertCode(1, run("bin/release long", "report FirstIT; report SecondIT; exit 1"));
        assertEquals(List.of(), passed());
    }

    @Test
    void aStepLeavesNoProcessBehind() throws IOException {
        // The child holds the lock as long as it lives.
        assertCode(1, run("bin/release long", "exec 8> \"$TMPDIR/alive\"; flock 8; sleep 600 & exit 1"));
        assertCode(0, run("flock --timeout 60 \"$TMPDIR/alive\" true", ""));
    }

    @Test
    void theCallersOptionsDoNotReachTheTests() throws IOException {
        var options = "MAVEN_ARGS=-Dmaven.test.failure.ignore MAVEN_OPTS=-Dseeds=1 JAVA_OPTS=-Dproduct=APACHE_KAFKA";
        var tests = "test -z \"$MAVEN_ARGS$MAVEN_OPTS$JAVA_OPTS\" && report FirstIT";
        assertCode(0, run(options + " bin/release long:First", tests));
    }

    @Test
    void filesAreMadeOnlyAfterAllChecks() throws IOException {
        assertCode(1, run("bin/release files", ""));
        assertEquals(
                "The step reproducible has not passed.\n",
                run("cat target/release/*/logs/files.log", "").text());
    }

    private void write(String name, String text) throws IOException {
        var file = repository.resolve(name);
        Files.createDirectories(file.getParent());
        assertTrue(Files.writeString(file, text).toFile().setExecutable(true));
    }

    private Exit run(String command, String tests) throws IOException {
        var builder = new ProcessBuilder("sh", "-c", command).directory(repository.toFile());
        // In a hook, these would lead git to the developer's repository.
        builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
        builder.environment().put("GIT_CONFIG_GLOBAL", "/dev/null");
        builder.environment().putAll(Map.of("TMPDIR", folder.toString(), "JDK25_HOME", "jdk", "TESTS", tests));
        return TestProcesses.run(builder);
    }

    private List<String> passed() throws IOException {
        return run("bin/release --list | sed -n 's/^passed  //p'", "")
                .text()
                .lines()
                .toList();
    }

    private static void assertCode(int code, Exit exit) {
        assertEquals(code, exit.code(), exit.text());
    }
}
