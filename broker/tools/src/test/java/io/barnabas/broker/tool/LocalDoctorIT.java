package io.barnabas.broker.tool;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.barnabas.harness.FreePorts;
import io.barnabas.storage.testing.RoomyFolder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The doctor beside the quick start and a local cluster. A shell runs the remedies as they are printed. */
@Tag("long")
@Tag("suite-tools")
@Timeout(900)
class LocalDoctorIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String DATA = " --data 'my cluster'";

    @TempDir(factory = RoomyFolder.class)
    Path dir;

    @Test
    void theQuickStartHasNoFindings() throws Exception {
        int port = FreePorts.take(1).get(0);
        var server = " --server 127.0.0.1:" + port;
        try {
            sh(0, "barnabas start -daemon --port " + port);
            sh(0, "echo hello | barnabas produce greetings" + server);
            assertEquals(1, sh(0, "barnabas doctor" + server).lines().count());
        } finally {
            run("barnabas stop");
        }
    }

    @Test
    void anOutageEndsWithThePrintedCommand() throws Exception {
        try {
            sh(0, "barnabas cluster start --port " + FreePorts.take(1).get(0) + DATA);
            sh(0, "barnabas topic create orders --partitions 6" + DATA);
            sh(0, "echo a | barnabas produce orders" + DATA + " && barnabas consume orders --group billing" + DATA);
            awaitQuiet();

            sh(0, "barnabas cluster kill 1" + DATA);
            mend(awaitReport("node-down: Node 1", "partition-under-replicated", "cluster start 1"));

            sh(0, "barnabas cluster kill 1" + DATA + " && barnabas cluster kill 3" + DATA);
            var outage = awaitReport("CRITICAL no-controller", "CRITICAL partition-", "Not checked:");
            assertTrue(outage.startsWith("CRITICAL no-controller"), outage);
            var status = sh(2, "barnabas cluster status" + DATA);
            assertTrue(status.contains(" cannot be ") && !status.contains("is led by node 3"), status);
            mend(outage);
        } finally {
            run("barnabas cluster stop" + DATA);
        }
    }

    private void mend(String report) throws Exception {
        sh(
                0,
                report.lines()
                        .filter(line -> line.startsWith("    barnabas "))
                        .findFirst()
                        .orElseThrow());
        awaitQuiet();
    }

    private void awaitQuiet() {
        await().atMost(PATIENCE).untilAsserted(() -> sh(0, "barnabas doctor" + DATA));
    }

    private String awaitReport(String... parts) {
        return await().atMost(PATIENCE).until(() -> sh(2, "barnabas doctor" + DATA), text -> Stream.of(parts)
                .allMatch(text::contains));
    }

    private String sh(int code, String line) throws Exception {
        var answer = run(line);
        assertEquals(code, answer.code(), () -> line + ": " + answer.text());
        return answer.text();
    }

    private Distribution.Answer run(String line) throws Exception {
        var environment = Map.of(
                "PATH",
                Distribution.BIN + ":" + System.getenv("PATH"),
                "KAFKA_JVM_PERFORMANCE_OPTS",
                "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        return Distribution.run(dir, environment, List.of("sh", "-c", line));
    }
}
