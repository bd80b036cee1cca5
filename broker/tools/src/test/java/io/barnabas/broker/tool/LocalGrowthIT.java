package io.barnabas.broker.tool;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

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

/** Clusters on this machine get and lose nodes through bin/barnabas. */
@Tag("long")
@Timeout(900)
@Tag("suite-cluster")
class LocalGrowthIT {
    private static final String ADMIN = " --command-config cluster/admin.properties";

    @TempDir(factory = RoomyFolder.class)
    Path dir;

    private final String port = " --port " + FreePorts.take(30).get(0);

    @AfterEach
    void endNodes() throws Exception {
        var home = dir.toRealPath();
        for (var node : BrokerProcess.all()) {
            if (node.directories().stream().anyMatch(data -> data.startsWith(home))) {
                node.handle().destroyForcibly();
                await().atMost(Duration.ofMinutes(1)).until(() -> !node.isRunning());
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
        System.out.println("$ " + line + "\n" + answer.text());
        assertEquals(code, answer.code(), answer::text);
        return answer.text();
    }

    private void says(int code, String line, String expected) throws Exception {
        var text = sh(code, line);
        assertTrue(text.contains(expected), text);
    }

    @Test
    void aSecuredClusterGrowsAndLosesItsFirstNodeAndADeadOne() throws Exception {
        sh(0, "barnabas cluster start --nodes 1 --secure" + port);
        sh(0, "barnabas topic create t --partitions 4" + ADMIN + " && seq 100 | barnabas produce t" + ADMIN);
        says(1, "barnabas cluster remove 1 --yes", "it is the only voter");
        says(0, "barnabas cluster add", "Nothing was changed.");
        assertFalse(Files.exists(dir.resolve("cluster/node-2")));
        says(0, "barnabas cluster add --yes", "The voters are 1.");

        // The command is killed when it has written the file.
        sh(0, """
                barnabas cluster add --yes &
                until [ -e cluster/node-3.properties ] || ! kill -0 $!; do sleep 0.02; done
                kill -9 $!""");
        says(0, "barnabas cluster add --yes", "The voters are 1, 2, 3.");
        assertFalse(Files.exists(dir.resolve("cluster/node-4.properties")));
        sh(0, "barnabas topic replicate --all --replicas 3 --yes" + ADMIN);
        says(1, "barnabas cluster remove 3 --yes", "can hold only 2");
        says(0, "barnabas cluster add --yes --json", "\"voters\":[1,2,3]");

        var active = Pattern.compile("(?m)^ *(\\d) .*controller").matcher(sh(0, "barnabas cluster status --wait"));
        assertTrue(active.find());
        var first = active.group(1);
        says(0, "barnabas cluster remove " + first, "give node 4 a vote");
        var removal = sh(0, "barnabas cluster remove " + first + " --yes");
        assertTrue(removal.contains("is removed.") && removal.contains("need another address now"), removal);
        says(0, "barnabas cluster remove " + first + " --yes", "Nothing is left to do.");
        assertTrue(Files.isDirectory(dir.resolve("cluster/node-" + first)));
        says(0, "barnabas cluster add --yes", "Node 5 works");
        sh(0, "barnabas cluster kill 4");
        says(0, "barnabas cluster remove 4 --yes", "Node 5 has a vote.");
        assertFalse(sh(0, "barnabas acl list" + ADMIN + " --server $(" + server(5) + ")")
                .contains("node-4"));

        sh(0, "barnabas cluster stop");
        assertEquals(
                3,
                sh(0, "barnabas cluster start")
                        .lines()
                        .filter(line -> line.contains("The broker is running"))
                        .count());
        assertFalse(sh(0, "barnabas cluster status --wait").contains("throttle"));
        says(0, "barnabas consume t" + ADMIN + " 2>/dev/null | sort -nu | wc -l", "100");
    }

    private static String server(int id) {
        return "sed -n 's,^listeners=[A-Z_]*://\\([0-9.:]*\\).*,\\1,p' cluster/node-" + id + ".properties";
    }

    @Test
    void aControllerJoinsFromElsewhereAndLeaves() throws Exception {
        sh(0, "barnabas cluster start --nodes 1 --secure" + port);
        sh(0, "barnabas cluster add --yes");
        sh(0, """
                sed -e 's/^node.id=.*/node.id=9/; s/^process.roles=.*/process.roles=controller/; /^admin.listeners/d' \
                  -e 's,^listeners=.*,listeners=CONTROLLER://127.0.0.1:%d,; s,^log.dirs=.*,log.dirs='"$PWD/nine," \
                  cluster/node-2.properties >nine.properties""".replace("%d", FreePorts.take(1).get(0).toString()));
        var join = "barnabas format -c nine.properties --yes --join $(" + server(1) + ")";
        sh(1, join);
        says(0, join + ADMIN, "joins it when it starts");
        sh(0, "LOG_DIR=logs barnabas start nine.properties --daemon");
        sh(
                0,
                "cat nine.properties cluster/admin.properties >both; sed -i.old '/^ssl.keystore/d' both;"
                        + " kafka-metadata-quorum.sh --bootstrap-server $(" + server(1)
                        + ") --command-config both add-controller");
        says(
                1,
                "sed 's,/nine,/other,' nine.properties >other; " + join.replace("nine.properties", "other") + ADMIN,
                "Node 9 is running");
        says(2, "barnabas cluster remove 9 --yes", "Stop it now");
        sh(0, "barnabas stop nine.properties");
        says(0, "barnabas cluster remove 9 --yes", "Nothing is left to do.");
        sh(0, "barnabas cluster status --wait");
    }

    @Test
    void aClusterOfAnEarlierReleaseGetsABrokerWithoutAVote() throws Exception {
        sh(0, "barnabas cluster start --nodes 1" + port + " && barnabas cluster stop");
        sh(0, "sed -i.old 's/^controller.quorum.bootstrap.servers=/controller.quorum.voters=1@/' cluster/*.properties");
        sh(0, "barnabas cluster start");
        says(0, "barnabas cluster add --yes", "controller.quorum.voters fixes the voters");
        says(0, "barnabas cluster remove 2 --yes --server $(" + server(2) + ")", "Node 2 has stopped.");
        says(1, "barnabas cluster start 2", "There is no node 2");
        sh(0, "barnabas cluster status");
    }
}
