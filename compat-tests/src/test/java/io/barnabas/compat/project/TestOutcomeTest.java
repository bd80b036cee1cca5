package io.barnabas.compat.project;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;

import io.barnabas.compat.releases.Build;
import io.barnabas.harness.TestProcesses;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Maven succeeds if a name matches no test, so {@code bin/test} gets its exit code from {@code .ci/test-outcome}. */
class TestOutcomeTest {
    private static final String GOOD = """
            <testcase name="plain" classname="a.GoodTest" time="0.1"/>
            <testcase name="withCases(int)[1]" classname="a.GoodTest" time="0.1"/>
            <testcase name="withCases(int)[2]" classname="a.GoodTest" time="0.0">
              <skipped/>
            </testcase>
            <testcase name="needsRoot" classname="a.GoodTest" time="0.0">
              <skipped/>
            </testcase>
            """;
    private static final String BAD = """
            <testcase name="plain" classname="a.BadTest" time="0.1">
              <failure message="no"/>
            </testcase>
            """;

    @ParameterizedTest
    @CsvSource({
        "GoodTest, 0",
        "GoodTest#plain+withCases, 0",
        "GoodTest#*Case?, 0",
        "BadTest, 1",
        "MissingTest, 2",
        "EarlierTest, 2",
        "GoodTest#plai, 2",
        "GoodTest#plain+misspelt, 2",
        "GoodTest#needsRoot, 2"
    })
    void passesOnlyIfAllThatIsNamedHasPassed(String selector, int code, @TempDir Path folder) throws IOException {
        var reports = Files.createDirectories(folder.resolve("target/surefire-reports"));
        var earlier = Files.writeString(reports.resolve("TEST-a.EarlierTest.xml"), GOOD);
        Files.setLastModifiedTime(earlier, FileTime.fromMillis(0));
        Files.setLastModifiedTime(Files.createFile(folder.resolve("began")), FileTime.fromMillis(60_000));
        Files.writeString(reports.resolve("TEST-a.GoodTest.xml"), GOOD);
        Files.writeString(reports.resolve("TEST-a.BadTest.xml"), BAD);

        var script = Build.SOURCES.resolve(".ci/test-outcome").toString();
        var exit = TestProcesses.run(new ProcessBuilder(script, "began", selector).directory(folder.toFile()));

        assertEquals(code, exit.code(), exit.text());
    }
}
