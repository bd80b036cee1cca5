package io.barnabas.broker.tool.command;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.client.ClientPlatform;
import io.barnabas.broker.tool.launch.ShellContext;
import io.barnabas.broker.tool.terminal.Streams;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What holds for every row of the table of commands. No test here needs a broker. */
class CommandFamilyTest {
    @TempDir
    Path dir;

    private String run(int code, Map<String, String> environment, List<String> words) {
        var bytes = new ByteArrayOutputStream();
        var out = new PrintStream(bytes, true, UTF_8);
        var streams = new Streams(InputStream.nullInputStream(), out, out, false);
        int actual = Commands.run(words, streams, ClientPlatform.SYSTEM, new ShellContext(dir, environment));
        assertEquals(code, actual, () -> words + ": " + bytes.toString(UTF_8));
        return bytes.toString(UTF_8);
    }

    private String run(int code, Map<String, String> environment, String line) {
        return run(code, environment, List.of(line.split(" ", -1)));
    }

    @ParameterizedTest
    @ValueSource(ints = {60, 80, 100, 200})
    @Tag("slow")
    void eachCommandHasItsOwnHelpThatFits(int columns) {
        var environment = Map.of("COLUMNS", Integer.toString(columns));
        var all = new StringBuilder(run(0, environment, "help"));
        for (var family : CommandFamily.values()) {
            all.append(run(0, environment, family.word() + " --help"));
            for (var command : family.commands()) {
                var help = run(0, environment, command.name() + " --help");
                assertTrue(help.startsWith("usage: " + command.typed()), help);
                assertEquals(help, run(0, environment, "help " + command.name()));
                all.append(help);
            }
        }
        assertFalse(all.toString().contains(Command.UNLISTED));
        assertEquals(
                List.of(),
                all.toString()
                        .lines()
                        .filter(line -> line.length() > Math.min(columns, 100))
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({
        "topic ls,topic list",
        "topic show,topic describe",
        "topic add,topic create",
        "topic rm,topic delete",
        "schema create,schema register",
        "schema describe,schema show",
        "user delete,user remove",
        "quota add,quota set",
        "acl add,acl allow",
        "config describe,config show",
        "config rm,config unset",
        "cluster ls,cluster status",
        "backup ls,backup list",
        "consume list,consume"
    })
    void theUsualVerbsWork(String typed, String meant) {
        assertEquals(run(0, Map.of(), meant + " --help"), run(0, Map.of(), typed + " --help"));
    }

    @Test
    void aVerbThatReadsChangesNothing() {
        for (var family : CommandFamily.values()) {
            for (var verb : List.of("list", "ls", "describe", "show", "get", "status")) {
                family.find(List.of(verb))
                        .filter(command -> !command.verb().isEmpty())
                        .ifPresent(command -> assertFalse(command.changesCluster(), family + " " + verb));
            }
        }
        assertTrue(run(1, Map.of(), "cluster create --yes").contains("Did you mean start?"));
    }

    @Test
    void theOutputOfClusterCommandsIsEscaped() {
        assertTrue(run(1, Map.of(), "cluster kill \u001b[2J").contains("\"\\u001b[2J\" is not the number"));
    }

    @Test
    void releasedOptionsThatDoNothingAreAcceptedButNotOffered() {
        assertFalse(run(1, Map.of(), "cluster stop --secure --wait --nodes 3").contains("no option"));
        assertEquals(
                "names\ndata\nhelp\n", run(0, Map.of(), List.of("completion", "--line", "barnabas cluster stop --")));
        assertEquals("names\nemon\n", run(0, Map.of(), List.of("completion", "--line", "barnabas start -da")));
        assertEquals("files\n", run(0, Map.of(), List.of("completion", "--line", "barnabas adopt ")));
    }
}
