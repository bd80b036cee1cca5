package io.barnabas.broker.tool.command;

import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.testing.ManualClassicMember;
import io.barnabas.broker.testing.TestBroker;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs {@code barnabas group} for classic groups whose assignments are not those of consumers. */
@Tag("slow")
class OtherProtocolsIT {
    private static final byte[] NOT_FOR_CONSUMERS = "{\"error\":0,\"master\":\"a\"}".getBytes(UTF_8);

    private static TestBroker broker;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        broker = TestBroker.start(dir, Map.of("group.initial.rebalance.delay.ms", "0"));
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    /** The lines of the output and then those of the standard error, with one blank between columns. */
    private static List<String> run(String command) {
        var answer = new Running(broker.bootstrapServers(), "", command).answer();
        assertEquals(0, answer.code(), answer::toString);
        return (answer.out() + answer.err())
                .lines()
                .map(line -> line.replaceAll(" +", " "))
                .toList();
    }

    private static ManualClassicMember join(String group, String protocolType, byte[] assignment) {
        return new ManualClassicMember(broker.bootstrapServers(), group, protocolType, assignment);
    }

    /** A classic group may also give itself the name of another kind. */
    @ParameterizedTest
    @ValueSource(strings = {"connect", "sr", "share", "streams"})
    void aGroupIsListedDescribedAndDeleted(String protocol) {
        var group = "of-" + protocol;
        try (var member = join(group, protocol, NOT_FOR_CONSUMERS)) {
            assertTrue(run("group list").contains(group + " Stable " + protocol + " -"));
            var described = List.of(
                    protocol + " group " + group + ", Stable, 1 member, coordinated by broker 1",
                    "",
                    "MEMBER CLIENT HOST",
                    member.id() + " worker /127.0.0.1");
            assertEquals(described, run("group describe " + group));
            assertEquals(described, run("group describe " + group + " --members"));
            assertEquals(
                    "{\"member\":\"" + member.id() + "\",\"client\":\"worker\",\"host\":\"/127.0.0.1\"}",
                    run("group describe " + group + " --json").get(1));
        }
        assertTrue(run("group list").contains(group + " Empty " + protocol + " -"));
        assertEquals(List.of("Deleted group " + group + "."), run("group delete " + group));
    }

    @Test
    void committedOffsetsAreShownWithAnyProtocol() {
        run("topic create input");
        join("committing", "own", NOT_FOR_CONSUMERS).close();
        run("group reset committing input --to 0 --execute");
        assertEquals("input 0 0 0 0 - -", run("group describe committing").get(3));
    }

    @Test
    void aProtocolTypeCannotControlTheTerminal() {
        try (var member = join("escaping", "\u001b[2J", NOT_FOR_CONSUMERS)) {
            var output = run("group list") + " " + run("group describe escaping");
            assertTrue(output.contains("[2J") && output.contains(member.id()), output);
            assertFalse(output.contains("\u001b"), output);
        }
    }

    /** Half a version, no topics, a negative version, null topics, too many topics, and a name that is cut off. */
    @ParameterizedTest
    @ValueSource(strings = {"00", "0000", "ffff00000000ffffffff", "0000ffffffff", "00007fffffff", "00000000000100ff61"})
    void aMalformedAssignmentOfAConsumerIsNamed(String hex) {
        try (var member = join(hex, "consumer", HexFormat.of().parseHex(hex))) {
            var warning = "The leader of the group has given the member " + member.id()
                    + " a malformed assignment, so its partitions are not known.";
            assertEquals(
                    List.of(member.id() + " worker /127.0.0.1 -", warning),
                    run("group describe " + hex + " --members").subList(3, 5));
            assertTrue(run("group describe " + hex).contains(warning));
        }
    }

    @Test
    void anAssignmentMayNamePartitionsThatCannotExist() {
        var topicWithABlank =
                HexFormat.of().parseHex("0000" + "00000001" + "0003612062" + "00000001ffffffff" + "ffffffff");
        try (var member = join("odd", "consumer", topicWithABlank)) {
            assertEquals(
                    "a b -1 - - - worker /127.0.0.1", run("group describe odd").get(3));
            assertEquals(
                    member.id() + " worker /127.0.0.1 a b--1",
                    run("group describe odd --members").get(3));
        }
    }
}
