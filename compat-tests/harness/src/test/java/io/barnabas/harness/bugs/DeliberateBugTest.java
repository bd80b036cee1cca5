package io.barnabas.harness.bugs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

import io.barnabas.harness.TestProcesses;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class DeliberateBugTest {
    private static final Path ROOT = Path.of("../..");
    private static final String SOURCE = "storage/src/main/java/Answer.java";

    @TempDir
    Path folder;

    @Test
    @Tag("slow")
    void eachPatchAppliesAndNamesTestsThatExist() throws IOException {
        var tests = new NamedTest.Index(ROOT);
        assertAll(DeliberateBug.all(ROOT).stream().<Executable>map(bug -> () -> {
            bug.applyToCopy(ROOT, Files.createDirectories(folder.resolve(bug.name())));
            for (var test : bug.tests()) {
                tests.find(test);
            }
        }));
    }

    @Test
    void eachRegressionTestHasABug() throws IOException {
        var named = Pattern.compile("`(\\w+)\\.(\\w+)`")
                .matcher(Files.readString(ROOT.resolve("docs/internals/regression-tests.md")))
                .results()
                .map(test -> test.group(1) + "#" + test.group(2))
                .toList();
        var tried = DeliberateBug.all(ROOT).stream()
                .flatMap(bug -> bug.tests().stream())
                .toList();
        assertFalse(named.isEmpty());
        assertEquals(
                List.of(), named.stream().filter(test -> !tried.contains(test)).toList());
    }

    @Test
    void aPatchChangesOnlyTheCopy() throws IOException {
        var project = projectWith("int answer = 42;\n");
        var copy = Files.createDirectories(project.resolve("target/copy"));
        bug().applyToCopy(project, copy);
        assertEquals("int answer = 41;\n", Files.readString(copy.resolve(SOURCE)));
        assertEquals("int answer = 42;\n", Files.readString(project.resolve(SOURCE)));
    }

    @Test
    void aPatchThatNoLongerAppliesFails() throws IOException {
        var project = projectWith("long answer = 42;\n");
        var copy = Files.createDirectories(project.resolve("target/copy"));
        var failure = assertThrows(IOException.class, () -> bug().applyToCopy(project, copy));
        assertTrue(failure.getMessage().startsWith("answer no longer applies"), failure.getMessage());
    }

    private Path projectWith(String source) throws IOException {
        var project = folder.resolve("project");
        Files.createDirectories(project.resolve(SOURCE).getParent());
        Files.writeString(project.resolve(SOURCE), source);
        TestProcesses.succeed("git", "init", "-q", project.toString());
        return project;
    }

    private DeliberateBug bug() throws IOException {
        var patch = Files.writeString(
                folder.resolve("answer.patch"),
                String.join(
                        "\n",
                        "Bug: The answer is wrong.",
                        "Test: AnswerTest#isRight",
                        "",
                        "--- a/" + SOURCE,
                        "+++ b/" + SOURCE,
                        "@@ -1 +1 @@",
                        "-int answer = 42;",
                        "+int answer = 41;\n"));
        return DeliberateBug.read("answer", patch);
    }
}
