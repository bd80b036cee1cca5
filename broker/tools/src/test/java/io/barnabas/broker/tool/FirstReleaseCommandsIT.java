package io.barnabas.broker.tool;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

import io.barnabas.broker.tool.Distribution.Answer;
import io.barnabas.harness.FreePorts;
import io.barnabas.harness.TestProcesses;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.broker.tool.Distribution.BIN;
import static io.barnabas.broker.tool.Distribution.awaitText;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Scripts that were written for the first release keep working. Each test stops only its own broker. */
@Tag("slow")
class FirstReleaseCommandsIT {
    private static final Answer NONE = new Answer(1, "No kafka server to stop\n");

    private final String nodeId = Integer.toString(ThreadLocalRandom.current().nextInt(100_000_000, 900_000_000));
    private final String admin = "127.0.0.1:" + FreePorts.take(1).get(0);

    @TempDir
    Path dir;

    private String file;

    @BeforeEach
    void configure() throws Exception {
        file = Files.writeString(dir.resolve("node.properties"), """
                        process.roles=broker,controller
                        node.id=%1$s
                        controller.quorum.voters=%1$s@127.0.0.1:0
                        listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0
                        controller.listener.names=CONTROLLER
                        admin.listeners=%2$s
                        log.dirs=%3$s
                        """.formatted(nodeId, admin, dir.resolve("records")))
                .toString();
    }

    @AfterEach
    void stop() throws Exception {
        barnabas("stop", file);
    }

    private Answer barnabas(String... args) throws Exception {
        return Distribution.run(dir, Map.of("LOG_DIR", dir.toString()), BIN.resolve("barnabas"), args);
    }

    private void assertStopped(Answer answer) {
        assertEquals(0, answer.code(), answer::text);
        assertTrue(answer.text().endsWith("its data in " + dir.resolve("records") + ".\n"), answer::text);
        assertTrue(Files.exists(dir.resolve("records/.kafka_cleanshutdown")));
    }

    @Test
    void outputGroupsAndFiltersHaveTheirOldNames() throws Exception {
        var output = Files.writeString(dir.resolve("barnabas.out"), "of the first release\n");
        assertEquals(0, barnabas("start", "-daemon", file).code());
        awaitText(output, "Kafka Server started");
        assertEquals("of the first release\n", Files.readString(dir.resolve("barnabas.out.old")));

        var groups = barnabas("groups", "--admin", admin, "--limit", "1");
        assertTrue(groups.code() == 0 && groups.text().startsWith("GROUP "), groups::toString);
        var unknown = barnabas("groups", "--admin", admin, "--group", "a b");
        assertTrue(unknown.code() == 1 && unknown.text().contains("no rebalance of group a b"), unknown::toString);

        assertTrue(barnabas("stop", "--node-id=").text().contains("--node-id needs"));
        assertEquals(NONE, barnabas("stop", "--node-id", nodeId + "0", "--process-role", "broker"));
        assertStopped(barnabas("stop", "--node-id=" + nodeId, "--process-role", "controller"));
        assertEquals(NONE, barnabas("stop", "--node-id", nodeId));
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void stopFindsTheOldMainClassButOnlyInTheCurrentDirectory() throws Exception {
        List<String> jars = new ArrayList<>();
        try (var found = Files.newDirectoryStream(BIN.resolveSibling("libs"), "*.jar")) {
            found.forEach(jar -> jars.add(jar.toString()));
        }
        var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        var output = dir.resolve("old.out");
        var broker = TestProcesses.start(
                new ProcessBuilder(java, "-cp", String.join(":", jars), "io.barnabas.broker.Main", file)
                        .directory(dir.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile()));
        try {
            awaitText(output, "Kafka Server started");
            var elsewhere = Distribution.run(
                    Files.createDirectory(dir.resolve("other project")), Map.of(), BIN.resolve("barnabas"), "stop");
            assertEquals(1, elsewhere.code(), elsewhere::text);
            assertTrue(elsewhere.text().contains("process " + broker.pid() + " "), elsewhere::text);
            assertStopped(barnabas("stop"));
        } finally {
            broker.destroyForcibly().waitFor();
        }
    }
}
