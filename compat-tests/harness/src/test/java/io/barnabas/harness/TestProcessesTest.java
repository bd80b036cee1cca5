package io.barnabas.harness;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

@DisabledOnOs(OS.WINDOWS)
class TestProcessesTest {
    @Test
    void runReturnsTheCodeAndBothOutputs() throws IOException {
        assertEquals(
                new TestProcesses.Exit(3, "out\nerr\n"),
                TestProcesses.run("sh", "-c", "cat; echo out; echo err >&2; exit 3"));
        var failure = assertThrows(IOException.class, () -> TestProcesses.succeed("sh", "-c", "echo why; exit 3"));
        assertTrue(failure.getMessage().endsWith("ended with 3: why"), failure::getMessage);
    }

    @Test
    void aProgramThatDoesNotEndIsKilled() {
        assertThrows(IOException.class, () -> TestProcesses.run(new ProcessBuilder("sleep", "600"), Duration.ZERO));
        await().until(() -> ProcessHandle.current().children().noneMatch(ProcessHandle::isAlive));
    }

    @Test
    void whatAClassLeavesRunningEndsWithIt(@TempDir Path folder) throws IOException {
        var log = folder.resolve("log");
        var parent =
                TestProcesses.start(new ProcessBuilder("sh", "-c", "sleep 600 & wait").redirectOutput(log.toFile()));
        var child = await().until(() -> parent.children().toList(), found -> !found.isEmpty())
                .get(0);
        assertEquals(List.of(log), TestProcesses.logs());

        TestProcesses.endAll();

        // A process that nobody has waited for is alive, but has no command any more.
        await().until(() -> !parent.isAlive() && child.info().command().isEmpty());
        assertEquals(List.of(), TestProcesses.logs());
    }
}
