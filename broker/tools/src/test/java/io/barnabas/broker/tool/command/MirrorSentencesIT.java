package io.barnabas.broker.tool.command;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.client.MirrorAlteration;
import io.barnabas.broker.client.connection.SystemClientClock;
import io.barnabas.broker.tool.Tools;
import io.barnabas.broker.tool.mirror.HaltReason;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.check.NoOutput;
import io.barnabas.harness.TestProcesses;
import io.barnabas.protocol.message.AlterMirrorRequest.MirrorTopicChange;
import io.barnabas.protocol.mirror.MirrorAction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What the commands tell a user who interrupts them, or runs one beside another. */
@Tag("slow")
class MirrorSentencesIT extends OnMirrorPair {
    private static final String CUT_SHORT = "Interrupted in the middle of a step.";

    MirrorSentencesIT() {
        super(WITH_ACLS, WITH_ACLS);
    }

    /** Starts a command in a JVM of its own, interrupts it once the moment has come, and returns all that it printed. */
    private String interrupt(String words, Duration grace, Executable moment) throws Throwable {
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Dbarnabas.grace.ms=" + grace.toMillis(),
                "-cp",
                System.getProperty("java.class.path"),
                Tools.class.getName()));
        command.addAll(List.of(words.split(" ")));
        var printed = folder.resolve("printed");
        var process = TestProcesses.start(
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(printed.toFile()));
        try {
            moment.execute();
            // Send SIGTERM, because a background process may ignore SIGINT. Both run the shutdown hooks.
            process.destroy();
            assertTrue(process.waitFor(Running.PATIENCE.toSeconds(), TimeUnit.SECONDS));
        } finally {
            process.destroyForcibly();
        }
        return Files.readString(printed);
    }

    @Test
    void anInterruptedCutOverSaysThatTheFenceIsLifted() throws Throwable {
        pair.mirror("busy", 1);
        var member = source.join("readers", "classic", "busy");
        try (member) {
            member.commitSync();
            var text = interrupt(
                    "mirror cut-over --fence acl --accept refused-writes --topics busy --yes --server "
                            + target.servers(),
                    Running.PATIENCE,
                    () -> source.shows("acl list", "(?i:deny)"));
            assertTrue(text.contains("The write block is lifted. Applications can go on at the source."), text);
            assertFalse(text.contains(CUT_SHORT), text);
        }
    }

    @Test
    void aCommandThatOutlastsItsGraceTimeSaysHowToGoOn() throws Throwable {
        // The connection stays open without an answer, so the command is in a step that does not end.
        var connections = new ArrayList<Socket>();
        try (var mute = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            mute.setSoTimeout((int) Running.PATIENCE.toMillis());
            var text = interrupt(
                    "mirror detach --yes --server 127.0.0.1:" + mute.getLocalPort(),
                    Duration.ZERO,
                    () -> connections.add(mute.accept()));
            assertTrue(text.contains("barnabas mirror detach: " + CUT_SHORT), text);
            assertTrue(text.contains("\"barnabas mirror status\" shows how far it has come"), text);
        } finally {
            for (var connection : connections) {
                connection.close();
            }
        }
    }

    @Test
    void aWatchTellsWithTheTimeThatADetachHasHaltedACopy() {
        pair.mirror("tried", 1);
        var clock = new SystemClientClock(() -> false);
        try (var client = target.client()) {
            var migration = new MirrorClusters(client.useClock(clock), null, new NoOutput());
            var halt = new MirrorTopicChange()
                    .name("tried")
                    .topicId(migration.state().topic("tried").topicId())
                    .reason(HaltReason.DETACH.sentence());
            migration.alter(new MirrorAlteration(MirrorAction.STOP).topics(List.of(halt)));
        }
        var watch = new Running(target.servers(), "", "mirror sync --watch --topics tried");
        watch.awaitNotice("is making them writable: tried.");
        target.done("mirror cut-over --force --yes");
        target.done("mirror finish --yes");

        var answer = watch.answer();
        var text = answer.out() + answer.err();
        assertFalse(text.contains("changed nothing") || text.contains("have stopped"), text);
        assertTrue(text.lines().allMatch(line -> line.matches("(WARN )?[-0-9]{10}T[:0-9]{8}Z .*")), text);
    }
}
