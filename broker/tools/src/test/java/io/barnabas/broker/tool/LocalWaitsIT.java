package io.barnabas.broker.tool;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.barnabas.broker.controlplane.quorum.MetadataFolders;
import io.barnabas.broker.tool.process.BrokerProcess;
import io.barnabas.harness.FreePorts;
import io.barnabas.storage.testing.RoomyFolder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** {@code cluster start} and {@code cluster status} on nodes whose processes live, but that serve no clients yet. */
@Tag("long")
@Timeout(900)
@Tag("suite-tools")
class LocalWaitsIT {
    private static final Duration PATIENCE = Duration.ofMinutes(4);

    @TempDir(factory = RoomyFolder.class)
    Path dir;

    /** The commands in the background end with the nodes. */
    @AfterEach
    void endNodes() throws Exception {
        var home = dir.toRealPath();
        for (var node : BrokerProcess.all()) {
            if (node.directories().stream().anyMatch(data -> data.startsWith(home))) {
                node.handle().destroyForcibly();
                await().atMost(PATIENCE).until(() -> !node.isRunning());
            }
        }
    }

    private String sh(int code, String line) throws Exception {
        var environment = Map.of(
                "PATH",
                Distribution.BIN + ":" + System.getenv("PATH"),
                "KAFKA_JVM_PERFORMANCE_OPTS",
                "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        var answer = Distribution.run(dir, environment, List.of("sh", "-c", line));
        assertEquals(code, answer.code(), answer::text);
        return answer.text();
    }

    /** Returns the file with the command's output, which ends with its exit code. */
    private Path inBackground(String name, String command) throws Exception {
        sh(0, ": >" + name + "; (" + command + "; echo exit $?) >>" + name + " 2>&1 &");
        return dir.resolve(name);
    }

    private static String awaitText(Path output, String text) {
        return await().atMost(PATIENCE).until(() -> Files.readString(output), found -> found.contains(text));
    }

    /** The file that keeps a node from voting. */
    private Path mark(int node) {
        return new MetadataFolders(dir.resolve("cluster/node-" + node)).ours().resolve("catching-up");
    }

    @Test
    void commandsWaitUntilTheNodesHaveAController() throws Exception {
        sh(0, "barnabas cluster start --port " + FreePorts.take(12).get(0));
        await().atMost(PATIENCE).until(() -> Stream.of(1, 2, 3).map(this::mark).allMatch(Files::notExists));
        sh(0, "barnabas cluster stop");
        Files.write(mark(2), new byte[0]);

        var alone = sh(0, "barnabas cluster start 1");
        assertFalse(alone.contains("Clients connect to"), alone);
        var second = inBackground("second", "barnabas cluster start 2");
        var report = await().atMost(PATIENCE)
                .until(() -> sh(1, "barnabas cluster status"), text -> text.contains("Controller 2 does not vote"));
        assertTrue(report.contains("The voters are 1, 2, 3."), report);
        var again = inBackground("again", "barnabas cluster start 1");
        var status = inBackground("status", "barnabas cluster status --wait");
        awaitText(again, "Node 1 is already running.");
        awaitText(status, "Waiting ...");
        for (var output : List.of(second, again, status)) {
            var text = Files.readString(output);
            assertFalse(text.contains("Clients connect to") || text.contains("\nexit "), text);
        }

        sh(0, "barnabas cluster start 3");

        for (var output : List.of(second, again, status)) {
            var text = awaitText(output, "\nexit ");
            assertTrue(text.contains(output.equals(status) ? "All replicas are in sync" : "Clients connect to"), text);
            assertTrue(text.contains("\nexit 0"), text);
        }
        var log = Files.readString(dir.resolve("cluster/node-1-logs/kafkaServer.out"));
        assertTrue(log.matches("(?s).*one of the controllers \\[[^,\\]]+(, [^,\\]]+){2}].*"), log);
        assertFalse(log.matches("(?s).*one of the controllers \\[[^,\\]]+(, [^,\\]]+){3}.*"), log);
    }
}
