package io.barnabas.broker.tool.script;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.barnabas.broker.testing.TestBroker;
import io.barnabas.broker.tool.command.Commands;
import io.barnabas.broker.tool.terminal.Streams;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What commands and scripts make of the names and positions that users give them. */
@Timeout(60)
@Tag("slow")
class UsersTextIT {
    private static final String LINE = "evil\u001b[2J\u009b\u202e";
    private static final String NAME = LINE + "\r!";

    @TempDir
    static Path folder;

    private static TestBroker broker;

    @BeforeAll
    static void start() throws Exception {
        broker = TestBroker.start(folder.resolve("data"));
        run("topic create orders");
        run("produce orders");
        run("group reset NAME orders --to end --execute");
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    /** Returns both outputs. The input is one line. */
    private static String run(String line) {
        var output = new ByteArrayOutputStream();
        var print = new PrintStream(output, true, UTF_8);
        var streams = new Streams(new ByteArrayInputStream((LINE + "\n").getBytes(UTF_8)), print, print, false);
        List<String> words = new ArrayList<>(List.of(line.replace("NAME", NAME).split(" ", -1)));
        words.addAll(List.of("--bootstrap-server", broker.bootstrapServers()));
        if (Scripts.has(words.get(0))) {
            Scripts.run(words.get(0), words.subList(1, words.size()), streams);
        } else {
            Commands.run(words, streams);
        }
        return output.toString(UTF_8);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "group list",
                "group list --json",
                "group describe NAME",
                "group delete NAME2",
                "config set topic orders cleanup.policy=NAME",
                "kafka-consumer-groups --list",
                "kafka-consumer-groups --list --state",
                "kafka-consumer-groups --describe --all-groups",
                "kafka-configs --describe --entity-type groups",
                "kafka-topics --create --topic NAME"
            })
    void noControlCharacterIsPrinted(String line) {
        String output = run(line);
        assertTrue(output.contains("evil"), output);
        assertTrue(output.chars().noneMatch(c -> "\u001b\u009b\r\u202e".indexOf(c) >= 0), output);
    }

    @Test
    void aFileWithSettingsMayComeFromWindows() throws IOException {
        var file = Files.writeString(folder.resolve("topic.properties"), "\ufeffretention.ms = 9000000 \r\n");
        run("kafka-configs --alter --topic orders --add-config-file " + file);
        assertTrue(run("kafka-configs --describe --topic orders").contains("  retention.ms=9000000 sensitive"));
    }

    @Test
    void recordsStayAsTheyAre() {
        assertTrue(run("consume orders").startsWith(LINE));
    }

    @Test
    void timesAreNoOffsets() {
        for (var time : List.of("1500000000000", "99999d", "1h30m", "2017-07-14T02:40:00+00:00")) {
            assertTrue(run("consume orders --from " + time).startsWith(LINE), time);
            assertTrue(
                    run("group reset other orders --to " + time).lines().anyMatch(row -> row.matches("orders .* 0")),
                    time);
        }
    }

    @Test
    void offsetsBeyondTheEndGetAWarning() {
        String warning = "Warning: Offset 1500000000 is beyond the end of orders-0, which is 1.";
        assertEquals(
                warning + " For seconds since 1970, write @1500000000.",
                run("group reset other orders --to 1500000000")
                        .lines()
                        .findFirst()
                        .orElseThrow());
        assertTrue(run("kafka-consumer-groups --reset-offsets --group other --topic orders --to-offset 1500000000")
                .contains(warning));
    }
}
