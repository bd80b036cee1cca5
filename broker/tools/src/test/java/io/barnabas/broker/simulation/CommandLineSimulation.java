package io.barnabas.broker.simulation;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.tool.cluster.ClusterTool;
import io.barnabas.broker.tool.command.Commands;
import io.barnabas.broker.tool.launch.LauncherInvocation;
import io.barnabas.broker.tool.script.Scripts;
import io.barnabas.broker.tool.terminal.Streams;
import io.barnabas.protocol.TopicPartition;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs command lines of each family against three simulated nodes, one of which is killed on the way. */
class CommandLineSimulation {
    private static final String SERVERS = "--bootstrap-server broker1:9092,broker2:9092,broker3:9092";

    @TempDir
    Path folder;

    private SimulatedTime time;
    private Site site;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void commandsWorkAndTheSameSeedGivesTheSameRun(long seed) throws Exception {
        assertEquals(run(seed), run(seed));
    }

    private long run(long seed) throws Exception {
        var events = new EventQueue(seed);
        try (var failures = new UnexpectedFailures(true)) {
            time = new SimulatedTime(events, failures);
            site = new Site(time, "cluster", 3, false);
            site.awaitRest();
            assertPrints("topic create orders --partitions 3", "with 3 partitions");
            site.awaitRest();
            var written = new TopicPartition("orders", 1);
            new LedgerProducer(time, new Ledger(/* target= */ null), site).write(written, "a", "b");
            assertPrints("config set topic orders retention.ms=86400000", "Changed retention.ms");
            assertPrints("config show topic orders", "86400000");
            assertPrints("group reset shop orders --to 0 --execute", "orders");
            site.awaitRest();
            site.crash(site.partition(written).leader(), Crash.KILL);
            assertPrints("kafka-get-offsets --topic orders", "orders:1:2");
            site.awaitRest();
            var status = execute("cluster status --json").text();
            assertTrue(status.contains("\"silentVoters\":[],\"voters\":[1,2,3]") && status.contains("4/4"), status);
            assertPrints("group describe shop --json", "\"lag\":2");
            assertPrints("topic list --json", "\"records\":2");
            assertPrints("acl allow anna read topic:invoices", "anna");
            assertPrints("acl list", "invoices");
            assertPrints("mirror finish", "has no mirror");
            assertPrints("topic replicate orders --replicas 2 --yes", "Made 3 moves");
            assertPrints("cluster balance --yes --json", "\"outcome\":\"done\"");
            assertPrints("cluster status --wait --json", "\"healthy\":true");
            return events.fingerprint();
        }
    }

    private void assertPrints(String line, String expected) throws Exception {
        var result = execute(line);
        assertEquals(0, result.code(), () -> line + ": " + result.text());
        assertTrue(result.text().contains(expected), () -> line + ": " + result.text());
    }

    private record PrintedResult(int code, String text) {}

    private PrintedResult execute(String line) throws Exception {
        var words = List.of((line + " " + SERVERS).split(" ", -1));
        var rest = words.subList(1, words.size());
        var bytes = new ByteArrayOutputStream();
        var out = new PrintStream(bytes, true, UTF_8);
        var streams = new Streams(InputStream.nullInputStream(), out, out, false);
        var platform = new SimulatedPlatform(time, new CommandProcess(time, out::println), site);
        int code;
        if (words.get(0).equals("cluster")) {
            code = ClusterTool.run(rest, new LauncherInvocation(folder, folder, Map.of(), out, out, false), platform);
        } else if (Scripts.has(words.get(0))) {
            code = Scripts.run(words.get(0), rest, streams, platform);
        } else {
            code = Commands.run(words, streams, platform);
        }
        return new PrintedResult(code, bytes.toString(UTF_8));
    }
}
