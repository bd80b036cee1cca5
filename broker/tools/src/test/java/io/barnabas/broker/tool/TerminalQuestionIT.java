package io.barnabas.broker.tool;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.testing.TestBroker;
import io.barnabas.harness.PseudoTerminal;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** The launcher on a real pseudo-terminal. */
@Tag("slow")
@EnabledIf("io.barnabas.harness.PseudoTerminal#isPossible")
class TerminalQuestionIT {
    @TempDir
    static Path dir;

    private static TestBroker broker;

    @BeforeAll
    static void start() throws Exception {
        broker = TestBroker.start(dir.resolve("data"), Map.of("offsets.topic.num.partitions", "1"));
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static PseudoTerminal terminal(String... command) throws IOException {
        var environment = Map.of(
                "PATH",
                Distribution.BIN + ":" + System.getenv("PATH"),
                "BARNABAS_SERVER",
                broker.bootstrapServers(),
                "HOME",
                dir.toString(),
                "TERM",
                "dumb");
        return new PseudoTerminal(Distribution.process(dir, environment, List.of(command)));
    }

    /** With -m, a shell starts each command as it does for a person, and so does the init of a container. */
    @Test
    void asksOnlyIfItWasTypedAtATerminal() throws Exception {
        Distribution.succeed(
                broker, "topic", "create", "no-in", "no-err", "script", "line", "piped", "behind", "typed");
        Files.writeString(dir.resolve("job"), "set -em\nbarnabas topic delete script\nexit\n");
        Files.writeString(dir.resolve("launcher"), "exec barnabas \"$@\"\n");
        try (var terminal = terminal("bash", "--norc")) {
            terminal.type(String.join(
                    " && ",
                    "barnabas topic delete no-in </dev/null",
                    "barnabas topic delete no-err 2>/dev/null",
                    "sh job",
                    "bash -imc 'barnabas topic delete line; exit'",
                    "echo 'barnabas topic delete piped </dev/tty; exit' | bash",
                    "{ barnabas topic delete behind & wait $!; }",
                    "sh launcher topic delete typed; exit\n"));
            terminal.await("typed with 0 records? [y/N] ");
            terminal.type("y\n");
            terminal.await("Deleted topic typed.");

            var exit = terminal.awaitExit();
            assertEquals(0, exit.code(), exit::text);
            assertEquals(
                    List.of("Delete topic typed with 0 records? [y/N] y"),
                    exit.text().lines().filter(shown -> shown.contains("y/N")).toList());
        }
    }

    /** No shell is its parent, as under "docker exec -it" or "ssh -t". */
    @Test
    void aCutOverAsksAtAnyTerminal() throws Exception {
        try (var source = TestBroker.start(dir.resolve("source"), Map.of("offsets.topic.num.partitions", "1"))) {
            Distribution.succeed(source, "topic", "create", "orders");
            Distribution.succeed(broker, "mirror", "start", "--from", source.bootstrapServers(), "--yes");
            try (var terminal = terminal("barnabas", "mirror", "cut-over", "--writers-stopped", "--yes")) {
                terminal.await("Type yes when all producers and consumers have stopped");
                terminal.type("yes\n");

                var exit = terminal.awaitExit();
                assertEquals(0, exit.code(), exit::text);
            }
        }
    }
}
