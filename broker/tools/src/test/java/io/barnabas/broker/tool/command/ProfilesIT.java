package io.barnabas.broker.tool.command;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.client.ClientPlatform;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.broker.tool.Launcher;
import io.barnabas.broker.tool.launch.LauncherInvocation;
import io.barnabas.broker.tool.security.ClientFile;
import io.barnabas.broker.tool.security.ClientProfiles;
import io.barnabas.broker.tool.terminal.Streams;
import io.barnabas.harness.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("slow")
class ProfilesIT {
    @TempDir
    Path dir;

    private final Map<String, String> environment = new HashMap<>();

    private Running.Answer run(int expected, String line) {
        environment.put("XDG_CONFIG_HOME", dir.toString());
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        var call = new LauncherInvocation(
                dir, dir, environment, new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8), false);
        var streams = new Streams(InputStream.nullInputStream(), call.out(), call.err(), false);
        var words = List.of(line.split(" ", -1));
        int code = line.startsWith("cluster")
                ? Launcher.run(words, call)
                : Commands.run(words, streams, ClientPlatform.SYSTEM, call.shell());
        var answer = new Running.Answer(code, out.toString(UTF_8), err.toString(UTF_8));
        assertEquals(expected, code, answer::toString);
        return answer;
    }

    @Test
    void commandsGoToTheProfileBesideALocalClusterAndSaySo() throws Exception {
        Files.writeString(
                Files.createDirectory(dir.resolve("cluster")).resolve("node-1.properties"),
                "listeners=PLAINTEXT://127.0.0.1:" + FreePorts.take(1).get(0));
        try (var broker = TestBroker.start(dir.resolve("data"))) {
            run(0, "profile add prod --server " + broker.bootstrapServers());
            var notice = "Cluster: " + broker.bootstrapServers() + " (profile prod)\n";
            assertEquals(
                    notice,
                    run(0, "topic create orders --config retention.ms=7d --profile prod")
                            .err());
            assertTrue(run(0, "cluster upgrade --profile prod").err().startsWith(notice));

            environment.put(ClientProfiles.VARIABLE, "prod");
            await().untilAsserted(() -> {
                run(0, "config set topic orders retention.bytes=1GiB");
                var shown = run(0, "config show topic orders");
                assertTrue(shown.out().contains(" 604800000 ") && shown.out().contains(" 1073741824 "), shown::out);
                assertEquals("", shown.err());
            });
            assertTrue(run(0, "cluster status --wait").out().contains(":" + broker.port()));
        }
    }

    @Test
    void aProfileIsAPrivateCopyThatWorksInAnyDirectory() throws IOException {
        Files.writeString(dir.resolve("client"), """
                bootstrap.servers=prod:9093
                security.protocol=SASL_SSL
                ssl.truststore.location=ca.pem
                sasl.mechanism=SCRAM-SHA-512
                sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="ann" password="hidden";
                """);
        run(0, "profile add prod --command-config client");
        var file = dir.resolve("barnabas/profiles/prod.properties");
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        var expected = ClientFile.properties(dir.resolve("client").toString());
        expected.put("ssl.truststore.location", dir.resolve("ca.pem").toString());
        assertEquals(expected, ClientFile.properties(file.toString()));

        assertTrue(run(1, "profile add prod --server other").err().contains("--replace"));
        assertTrue(run(1, "profile add bare").err().contains("needs --server"));
        assertEquals("""
                [
                {"profile":"prod","current":false,"servers":"prod:9093","protocol":"SASL_SSL","user":"ann"}
                ]
                """, run(0, "profile list --json").out());
        run(0, "profile add prod --server other --replace");
        assertEquals("bootstrap.servers=other:9092\n", Files.readString(file));
        run(0, "profile remove prod");
        assertEquals("[]\n", run(0, "profile list --json").out());
    }

    @Test
    void theWordsOfOtherToolsLeadToOurs() {
        assertTrue(run(1, "config get").err().contains("Did you mean show?"));
        assertTrue(run(1, "profile new").err().contains("Did you mean add?"));
    }
}
