package io.barnabas.broker.tool;

import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

import io.barnabas.broker.tool.process.BrokerProcess;
import io.barnabas.broker.tool.security.ClientFile;
import io.barnabas.harness.FreePorts;
import io.barnabas.harness.LiveFiles;
import io.barnabas.harness.TestProcesses;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Types the commands of the two guides to security into a shell. Only the ports differ. */
@Tag("long")
@Timeout(1_200)
@Tag("suite-security")
class SecurityManualIT {
    private static final Path GUIDES = Path.of("../../docs/guides");
    private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");
    private static final Duration PATIENCE = Duration.ofMinutes(6);

    @TempDir
    Path dir;

    private Process shell;
    private Writer keyboard;
    private int typed;

    /** Stands for the 190 with which the manual's ports begin. */
    private final int hundreds = freeHundreds();

    private static int freeHundreds() {
        while (true) {
            int first = FreePorts.take(1).get(0);
            if (first % 100 == 1 && FreePorts.take(39).get(38) == first + 39) {
                return first / 100;
            }
        }
    }

    @BeforeEach
    void openShell() throws IOException {
        var builder = new ProcessBuilder("bash", "-e", "-o", "pipefail")
                .directory(dir.toFile())
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve("shell.out").toFile());
        var java = System.getProperty("java.home");
        builder.environment().keySet().removeIf(name -> name.matches("(KAFKA|BARNABAS)_.*"));
        builder.environment().put("JAVA_HOME", java);
        builder.environment().put("KAFKA_JVM_PERFORMANCE_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        builder.environment().merge("PATH", Distribution.BIN + ":" + java + "/bin:", (old, first) -> first + old);
        shell = TestProcesses.start(builder);
        keyboard = shell.outputWriter(StandardCharsets.UTF_8);
    }

    @AfterEach
    void endProcesses() throws IOException {
        shell.descendants().forEach(ProcessHandle::destroyForcibly);
        shell.destroyForcibly();
        var home = dir.toRealPath();
        for (var node : BrokerProcess.all()) {
            if (node.directories().stream().anyMatch(data -> data.startsWith(home))) {
                node.handle().destroyForcibly();
                await().atMost(PATIENCE).until(() -> !node.isRunning());
            }
        }
    }

    /** Runs commands, which must all succeed, and returns what they print. */
    private String type(String commands) throws IOException {
        var script = Files.writeString(
                dir.resolve(++typed + ".sh"),
                commands.replace(":190", ":" + hundreds).replace("--port 190", "--port " + hundreds));
        var output = dir.resolve(typed + ".out");
        var end = dir.resolve(typed + ".done");
        keyboard.append(". '" + script + "' </dev/null >'" + output + "' 2>&1; : >'" + end + "'\n")
                .flush();
        await().atMost(PATIENCE).until(() -> Files.exists(end) || !shell.isAlive());
        var text = Files.readString(output);
        assertTrue(Files.exists(end), () -> commands + "\nfailed with:\n" + text);
        return text;
    }

    private static List<String> blocks(String guide) throws IOException {
        return BLOCK.matcher(Files.readString(GUIDES.resolve(guide)))
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    @Test
    void aNewClusterIsSecured() throws Exception {
        boolean hasKcat = !type("command -v kcat || :").isEmpty();
        var printed = new StringBuilder();
        for (var block : blocks("secure.md")) {
            var commands = block.replace("start --secure", "start --secure --port 19001")
                    .replace(":9092", ":19001");
            printed.append(type(hasKcat ? commands : commands.replaceAll("kcat .*", "cat >/dev/null")));
        }
        assertTrue(printed.toString().contains(hasKcat ? "\nfirst\nsecond\n" : "\nfirst\n"), printed::toString);
        assertTrue(printed.toString().contains("The web UI is at https://"), printed::toString);
        secretsAreOnlyInPrivateFiles(printed.toString());

        var stranger = type("""
                ! barnabas topic list --command-config /dev/null --server 127.0.0.1:19001
                grep -v '^sasl\\|^security' cluster/admin.properties >tls; echo security.protocol=SSL >>tls
                for port in 4 7; do ! barnabas topic list --command-config tls --server 127.0.0.1:1900$port; done
                """);
        assertEquals(
                3,
                stranger.lines()
                        .filter(line -> line.startsWith("barnabas topic list: "))
                        .count(),
                stranger);

        type("""
                unset BARNABAS_COMMAND_CONFIG
                barnabas cluster stop
                barnabas cluster start
                barnabas cluster status --wait
                barnabas stop cluster/node-3.properties
                LOG_DIR=logs barnabas start cluster/node-3.properties --daemon | grep 'is running'
                """);
        var withJaasFile = type("""
                sed -n 's/^sasl.jaas.config=\\(.*\\)/KafkaClient { \\1 };/p' shop.properties >jaas.conf
                grep -v '^sasl.jaas' shop.properties >no-login
                export KAFKA_OPTS="-javaagent:/no/such.jar -Djava.security.auth.login.config=$PWD/jaas.conf"
                kafka-topics.sh --bootstrap-server 127.0.0.1:19001 --command-config no-login --list
                """);
        assertEquals("orders\n", withJaasFile);
    }

    private void secretsAreOnlyInPrivateFiles(String printed) throws IOException {
        var cluster = dir.resolve("cluster");
        var secrets = Pattern.compile("\\b[0-9a-f]{32}\\b")
                .matcher(Files.readString(cluster.resolve("admin.properties"))
                        + Files.readString(cluster.resolve("node-1.properties"))
                        + Files.readString(cluster.resolve("secrets/ca.password")))
                .results()
                .map(found -> found.group())
                .toList();
        assertEquals(4, secrets.size());
        assertFalse(secrets.stream().anyMatch(printed::contains), printed);
        LiveFiles.checkEach(cluster, file -> {
            boolean isSecret = file.toString().endsWith(".p12")
                    || (Files.size(file) < 1 << 22
                            && secrets.stream()
                                    .anyMatch(Files.readString(file, StandardCharsets.ISO_8859_1)::contains));
            if (isSecret) {
                assertEquals(
                        "rw-------",
                        PosixFilePermissions.toString(Files.getPosixFilePermissions(file)),
                        file::toString);
            }
        });
    }

    @Test
    void aRunningClusterIsSecuredWhileClientsWrite() throws Exception {
        var steps = blocks("secure-running.md");
        assertEquals(6, steps.size());
        type(steps.get(0));
        var plain = new Application("plain", Map.of("bootstrap.servers", "127.0.0.1:" + hundreds + "01"));
        List<String> written = new ArrayList<>();
        try (plain) {
            type(steps.get(1) + steps.get(2) + steps.get(3));
            try (var secured = new Application(
                    "secured",
                    ClientFile.properties(dir.resolve("running/shop.properties").toString()))) {
                type(steps.get(4));
                written.addAll(plain.finish());
                type(steps.get(5));
                written.addAll(secured.finish());
            }
        }
        var read = type("barnabas consume orders --command-config shop.properties 2>/dev/null");
        assertEquals(written.stream().sorted().toList(), read.lines().sorted().toList());
        assertTrue(type("! barnabas topic list --command-config /dev/null --server 127.0.0.1:19001")
                .contains("No broker answers"));
    }

    /** Kafka's producer, which writes one record after the other. It fails if one is not acknowledged. */
    private static final class Application implements AutoCloseable {
        private final AtomicBoolean isRunning = new AtomicBoolean(true);
        private final CompletableFuture<List<String>> written;

        Application(String name, Map<String, String> settings) {
            written =
                    CompletableFuture.supplyAsync(() -> write(name, settings), task -> new Thread(task, name).start());
        }

        private List<String> write(String name, Map<String, String> settings) {
            Map<String, Object> all = new HashMap<>(settings);
            // This paces the records.
            all.put("linger.ms", "50");
            int count = 0;
            try (var producer = new KafkaProducer<>(all, new StringSerializer(), new StringSerializer())) {
                for (; isRunning.get(); count++) {
                    producer.send(new ProducerRecord<>("orders", "key-" + count, name + count))
                            .get();
                }
            } catch (Exception e) {
                throw new AssertionError("Record " + count + " of " + name + " failed", e);
            }
            return IntStream.range(0, count).mapToObj(i -> name + i).toList();
        }

        List<String> finish() throws Exception {
            close();
            var records = written.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            assertTrue(records.size() > 10, records::toString);
            return records;
        }

        @Override
        public void close() {
            isRunning.set(false);
        }
    }
}
