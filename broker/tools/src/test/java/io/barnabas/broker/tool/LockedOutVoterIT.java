package io.barnabas.broker.tool;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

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

/** Node 3 returns from an old copy, and elects a controller with node 1, which was away. Only node 2 has all records. */
@Tag("long")
@Tag("suite-cluster")
@Timeout(900)
class LockedOutVoterIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Pattern SECTION = Pattern.compile("follow \"(.+)\" in (\\S+\\.md)");

    @TempDir(factory = RoomyFolder.class)
    Path dir;

    @AfterEach
    void stop() throws Exception {
        run("barnabas cluster stop");
    }

    @Test
    void thePrintedWayKeepsAllRecords() throws Exception {
        lockOutNodeTwo();

        var status = await().atMost(PATIENCE)
                .until(() -> run("barnabas cluster status").text(), text -> text.contains("Node 2 is locked out"));
        assertFalse(status.contains("cluster elect") || status.contains("does not answer"), status);
        var doctor = sh(2, "barnabas doctor");
        assertTrue(doctor.contains("CRITICAL voter-locked-out: Node 2") && !doctor.contains("cluster elect"), doctor);
        // There is nothing to elect before the controller has fenced node 2.
        await().atMost(PATIENCE)
                .until(() -> run("barnabas cluster status").text(), text -> text.contains("has no leader"));
        assertFalse(sh(2, "barnabas cluster elect").contains("--without"));
        assertTrue(sh(1, "barnabas cluster elect --without 2 --yes").contains("Node 2 is locked out"));
        sh(0, "grep -r 'A voter is locked out' cluster/node-2-logs");
        sh(0, "seq 13 15 | barnabas produce single && barnabas topic create meanwhile --replicas 1");

        for (var step : stepsNamedIn(status).split("\n(?=barnabas)", -1)) {
            sh(0, "set -e\n" + step);
        }

        sh(0, "seq 1501 1510 | barnabas produce orders && seq 16 20 | barnabas produce single");
        assertHas("orders", 1_510);
        assertHas("single", 20);
        sh(0, "barnabas topic describe later");
        assertFalse(sh(0, "barnabas cluster status --wait").contains("locked out"));
    }

    private void lockOutNodeTwo() throws Exception {
        sh(0, "barnabas cluster start --port " + FreePorts.take(1).get(0));
        sh(0, "barnabas topic create orders --partitions 6 && seq 1200 | barnabas produce orders");
        sh(
                0,
                "kafka-topics.sh --bootstrap-server " + addressOfNodeOne()
                        + " --create --topic single --replica-assignment 1");
        sh(0, "seq 12 | barnabas produce single");
        sh(0, "barnabas cluster stop 3 && cp -a cluster/node-3 snapshot && barnabas cluster start 3");
        sh(0, "barnabas cluster status --wait && barnabas cluster stop 1");
        sh(0, "seq 1201 1500 | barnabas produce orders && barnabas topic create later --replicas 2");
        sh(0, "barnabas cluster kill 2 && barnabas cluster kill 3 && rm -f cluster/node-2/barnabas-boot");
        sh(0, "rm -r cluster/node-3 && mv snapshot cluster/node-3");
        sh(0, "barnabas cluster start 1 & barnabas cluster start 3; wait");
        sh(1, "barnabas cluster start 2");
    }

    private String addressOfNodeOne() throws Exception {
        return sh(0, "barnabas cluster status | awk '$1 == 1 { print $2 }'").strip();
    }

    private static String stepsNamedIn(String status) throws Exception {
        var named = SECTION.matcher(status);
        assertTrue(named.find(), status);
        var page = Files.readString(Path.of("../..", named.group(2)));
        return page.split("\n## " + named.group(1) + "\n", -1)[1].split("```(sh)?\n", -1)[1];
    }

    private void assertHas(String topic, int count) throws Exception {
        assertEquals(
                IntStream.rangeClosed(1, count).mapToObj(String::valueOf).toList(),
                sh(0, "barnabas consume " + topic + " 2>/dev/null | sort -n")
                        .lines()
                        .toList());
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
                "BARNABAS_DATA",
                dir.resolve("cluster").toString(),
                "KAFKA_JVM_PERFORMANCE_OPTS",
                "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        return Distribution.run(dir, environment, List.of("sh", "-c", line));
    }
}
