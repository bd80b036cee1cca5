package io.barnabas.broker.tool;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.testing.TestBroker;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** The launcher on a real pseudo-terminal, which util-linux's "script" provides. */
@Tag("slow")
class TerminalQuestionIT {
    private static final Path SCRIPT = Path.of("/usr/bin/script");

    @Test
    void asksOnlyIfItWasTypedAtATerminal(@TempDir Path dir) throws Exception {
        assumeTrue(System.getProperty("os.name").equals("Linux") && Files.isExecutable(SCRIPT), "script is missing");
        try (var broker = TestBroker.start(dir.resolve("data"))) {
            // With -m, the shell starts each command as it does for a person.
            Files.writeString(dir.resolve("job"), """
                    set -em
                    barnabas topic create one two three four
                    barnabas topic delete one </dev/null
                    barnabas topic delete two 2>/dev/null
                    sh -c 'barnabas topic delete four; exit $?'
                    barnabas topic delete three
                    """);
            var line = ": >screen; (until grep -q y/N screen || [ -e ended ]; do sleep 0.1; done; echo y) |"
                    + " (script -qefc 'sh job' screen; code=$?; : >ended; exit $code)";
            var environment = Map.of(
                    "PATH",
                    Distribution.BIN + ":" + System.getenv("PATH"),
                    "BARNABAS_SERVER",
                    broker.bootstrapServers());

            var answer = Distribution.run(dir, environment, List.of("sh", "-c", line));

            assertEquals(0, answer.code(), answer::text);
            assertEquals(
                    List.of("Delete topic three with 0 records? [y/N] y"),
                    answer.text().lines().filter(shown -> shown.contains("y/N")).toList());
            assertTrue(answer.text().contains("Deleted topic three."), answer::text);
        }
    }
}
