package io.barnabas.compat.programs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.broker.testing.ManualClassicMember;
import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.Product;
import io.barnabas.compat.cluster.Role;
import io.barnabas.harness.SeedRange;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.compat.programs.Program.BROKER_API_VERSIONS;
import static io.barnabas.compat.programs.Program.CLUSTER;
import static io.barnabas.compat.programs.Program.CONFIGS;
import static io.barnabas.compat.programs.Program.CONSOLE_PRODUCER;
import static io.barnabas.compat.programs.Program.CONSUMER_GROUPS;
import static io.barnabas.compat.programs.Program.GET_OFFSETS;
import static io.barnabas.compat.programs.Program.METADATA_QUORUM;
import static io.barnabas.compat.programs.Program.TOPICS;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Runs our administrative scripts and Kafka's on generated input, and compares output, effect and exit code. The
 * cluster is Apache Kafka, which also has quotas and users. One of its two brokers is down.
 */
@Tag("long")
@Timeout(300)
@Tag("suite-tools")
class AdminScriptsAlikeIT {
    private static final String LONG_TOPIC = "com.example.payments.orders.created.v1";

    @TempDir
    static Path folder;

    private static List<ChildBroker> nodes;
    private static String server;
    private static String controller;

    private final Random random = new Random(SeedRange.single(25));
    private final List<String> differences = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        InThisJvm.quiet();
        nodes = ChildBroker.unformatted(
                Product.APACHE_KAFKA,
                folder,
                List.of(Role.BOTH, Role.BROKER),
                Map.of("offsets.topic.num.partitions", "1", "offsets.topic.replication.factor", "1"),
                List.of("-XX:TieredStopAtLevel=1"));
        for (var node : nodes) {
            Product.APACHE_KAFKA.format(node.configFile());
            node.launch();
        }
        for (var node : nodes) {
            node.awaitStart();
        }
        server = "--bootstrap-server " + nodes.get(0).bootstrapServers() + " ";
        controller = "--bootstrap-controller 127.0.0.1:" + nodes.get(0).controllerPort() + " ";
        for (var topic : List.of("half", "orders", "gone", LONG_TOPIC)) {
            done(
                    TOPICS,
                    server + "--create --topic " + topic + " --replica-assignment 1," + (topic.equals("half") ? 2 : 1));
        }
        assertEquals(
                0,
                OwnScripts.run(CONSOLE_PRODUCER, "a\nb\nc\n", words(server + "--topic orders"))
                        .status());
        nodes.get(1).stop();
        eventually(() -> done(TOPICS, server + "--describe --topic half").contains("Leader: none"));
    }

    @AfterAll
    static void stop() {
        nodes.forEach(ChildBroker::close);
    }

    @AfterEach
    void nothingDiffers() {
        assertEquals("", String.join("\n", differences));
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(Duration.ofMinutes(1)).pollInSameThread().until(condition);
    }

    private static List<String> words(String line) {
        return List.of(line.strip().split(" +", -1));
    }

    private static Outcome kafkas(Program program, List<String> arguments) {
        return InThisJvm.run(program, "", arguments.toArray(String[]::new));
    }

    /** Runs our script, which must succeed. */
    private static String done(Program program, String line) {
        var outcome = OwnScripts.run(program, "", words(line));
        assertEquals(0, outcome.status(), () -> line + ": " + outcome);
        return outcome.out();
    }

    private String same(Program program, String line) {
        return same(program, words(line));
    }

    /** Compares the lines in any order. Of the quorum's numbers, which grow all the time, only the places count. */
    private String same(Program program, List<String> arguments) {
        var expected = kafkas(program, arguments);
        var actual = OwnScripts.run(program, "", arguments);
        String ignored = arguments.contains("describe") ? "\\d+ *" : "^$";
        if (expected.status() != actual.status()
                || !sorted(expected.out().replaceAll(ignored, ""))
                        .equals(sorted(actual.out().replaceAll(ignored, "")))) {
            differences.add(
                    program.script() + " " + arguments + "\nApache Kafka: " + expected + "\nBarnabas: " + actual);
        }
        return actual.out();
    }

    private static List<String> sorted(String text) {
        return text.lines().sorted().toList();
    }

    private String any(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private String address() {
        String address =
                any("", "PLAINTEXT://", "MY_LISTENER://") + nodes.get(0).bootstrapServers();
        return address + any("", "," + address);
    }

    /** Writes the options in any order, with one or two dashes, and with or without equals signs. */
    private String spelled(String... options) {
        var all = new ArrayList<>(List.of(options));
        all.add("bootstrap-server " + address());
        Collections.shuffle(all, random);
        return all.stream()
                .map(option -> any("--", "-") + option.replaceFirst(" ", any(" ", "=")))
                .collect(Collectors.joining(" "));
    }

    private String abbreviated(String option, int shortest) {
        return option.substring(0, shortest + random.nextInt(option.length() - shortest + 1));
    }

    @Test
    void allSpellingsOfOptionsMeanTheSame() {
        for (int i = 0; i < 10; i++) {
            same(TOPICS, spelled("describe", "topic orders", "exclude-internal"));
            same(GET_OFFSETS, spelled("topic orders", "time " + any("-1", "-2", "-6", "earliest-pending-upload")));
            same(CONFIGS, spelled("describe", "entity-type topics", "entity-name orders", "all"));
            same(CONSUMER_GROUPS, spelled("reset-offsets", "group none", "topic orders", "dry-run", "to-offset 1"));
            same(
                    CLUSTER,
                    "list-endpoints " + any("", "-b nothing ") + any("-b", "-b ", "-b=", "--bootstrap-s=") + address()
                            + " " + abbreviated("--include-fenced-brokers", 3));
            same(
                    METADATA_QUORUM,
                    abbreviated("--bootstrap-server", 13) + any(" ", "=") + address() + " remove-controller "
                            + abbreviated("--dry-run", 3) + any(" -i", " -i ", " -i=", " -i 7 --controller-i=") + "1"
                            + any(" -d ", " -d=", " --controller-d ") + "AAAAAAAAAAAAAAAAAAAAAg" + any("", " --u"));
        }
        same(TOPICS, server + "--list --topic a --topic b");
        same(
                CONSUMER_GROUPS,
                server + "--reset-offsets --group none --topic orders --dry-run --to-offset 1 --to-offset 2");
        Stream.of(TOPICS, CONFIGS, CONSUMER_GROUPS, GET_OFFSETS, BROKER_API_VERSIONS)
                .forEach(program -> same(program, "--version"));
    }

    @Test
    void theClusterIsDescribedAtBrokersAndControllers() {
        for (var target : List.of(server, controller)) {
            for (var command : List.of("cluster-id ", "list-endpoints ", "api-versions ")) {
                same(CLUSTER, command + target);
            }
            same(CLUSTER, "unregister-controller --id 1 " + target);
            same(METADATA_QUORUM, target + "describe --status");
            String add = target + "--command-config " + nodes.get(0).configFile() + " add-controller";
            assertTrue(same(METADATA_QUORUM, add + " --dry-run").startsWith("DRY RUN of adding controller 1"));
            same(METADATA_QUORUM, add);
            same(METADATA_QUORUM, target + "remove-controller -i 5 -d AAAAAAAAAAAAAAAAAAAAAg");
            same(CONFIGS, target + "--describe --broker 1 --all");
            same(CONFIGS, target + "--describe --broker 9");
            same(CONFIGS, target + "--describe --broker-logger 1");
            same(CONFIGS, target + "--alter --broker-logger 1 --add-config no.such.logger=INFO");
            same(CONFIGS, target + "--alter --broker-defaults --add-config log.retention.ms=900000000");
        }
    }

    /** Changes settings with our script alone, and waits until Kafka's shows the effect. */
    private void altered(String entity, String change, String shown) {
        done(CONFIGS, server + "--alter " + entity + " " + change);
        eventually(() ->
                kafkas(CONFIGS, words(server + "--describe " + entity)).out().contains(shown));
        same(CONFIGS, server + "--describe " + entity);
    }

    @Test
    void everyKindOfEntityIsChangedAndDescribed() {
        String rates = "--add-config producer_byte_rate=1024,consumer_byte_rate=20000000";
        for (var entity : List.of(
                "--user ann",
                "--client app",
                "--user-defaults",
                "--client-defaults",
                "--user ann --client app",
                "--entity-type users --entity-default --entity-type clients --entity-name app")) {
            altered(entity, rates, "2.0E7");
            same(CONFIGS, server + "--alter " + entity + " " + rates);
        }
        altered("--client app", "--delete-config consumer_byte_rate", "are producer_byte_rate=1024.0\n");
        altered("--ip 127.0.0.9", "--add-config connection_creation_rate=70", "70.0");
        altered("--user bob", "--add-config SCRAM-SHA-256=[iterations=8192,password=x]", "8192");
        altered("--user bob", "--add-config SCRAM-SHA-512=[password=y]", "4096");
        altered("--user bob", "--delete-config SCRAM-SHA-256", "are SCRAM-SHA-512=iterations=4096\n");
        altered("--client-metrics all", "--add-config interval.ms=60000,metrics=[a,b]", "metrics=a,b");
        altered("--group idle", "--add-config consumer.session.timeout.ms=50000", "50000");
        for (var type :
                List.of("users", "clients", "ips", "client-metrics", "groups", "users --entity-type clients", "cats")) {
            same(CONFIGS, server + "--describe --entity-type " + type);
        }
        for (var line : List.of(
                "--describe --user nobody",
                "--describe --client-metrics none",
                "--describe --topic none --all",
                "--alter --client app --add-config no_such_rate=1",
                "--alter --client app --delete-config request_percentage",
                "--alter --user-defaults --add-config SCRAM-SHA-256=[password=x]",
                "--alter --topic orders --add-config segment.ms=60000 --delete-config segment.ms",
                "--alter --topic orders --delete-config flush.ms --delete-config flush.messages,retention.bytes")) {
            same(CONFIGS, server + line);
        }
    }

    @Test
    void untidyFilesHaveTheSameEffect() throws IOException {
        for (int i = 0; i < 8; i++) {
            String end = any("\n", "\r\n", " \n", "\r\n\r\n");
            int value = 70_000_000 + i;
            var settings = file(any("", "# kept longer" + end) + any("", "  ") + "retention.ms" + any("=", " = ", ": ")
                    + value + end);
            altered("--topic " + LONG_TOPIC, "--add-config-file " + settings, "retention.ms=" + value + " sensitive");
            same(CONFIGS, server + "--alter --topic " + LONG_TOPIC + " --add-config-file " + settings);
            var offsets = file(any("orders", "\"orders\"") + any(",", ", ") + "0" + any(",", ", ") + i
                    + any("\n", "\r\n") + "orders,\"1\",\"1\"" + any("", "\n", "\n\n"));
            same(CONSUMER_GROUPS, server + "--reset-offsets --group none --dry-run --from-file " + offsets);
        }
    }

    private static Path file(String text) throws IOException {
        return Files.writeString(Files.createTempFile(folder, "input", null), text);
    }

    @Test
    void eachScriptReadsTheExportsOfBoth() throws IOException {
        for (int i = 0; i < 6; i++) {
            var reset = new ArrayList<>(words(server + "--reset-offsets --dry-run"));
            for (int group = 0; group <= i % 3; group++) {
                reset.addAll(List.of("--group", any("g", "a,b", " é ", "say \"a\"", "#", LONG_TOPIC) + group));
            }
            var export = new ArrayList<>(reset);
            export.addAll(words("--export --to-latest --topic orders --topic " + LONG_TOPIC));
            String ours = same(CONSUMER_GROUPS, export);
            for (var text : List.of(ours, kafkas(CONSUMER_GROUPS, export).out())) {
                var readBack = new ArrayList<>(reset);
                readBack.addAll(List.of("--export", "--from-file", file(text).toString()));
                assertEquals(sorted(ours), sorted(same(CONSUMER_GROUPS, readBack)));
            }
        }
    }

    @Test
    void aGroupOfConnectIsNoConsumerGroup() {
        var refusal = "GroupId sinks is not a consumer group (connect).";
        var address = nodes.get(0).bootstrapServers();
        try (var member = new ManualClassicMember(address, "sinks", "connect", new byte[] {0, 1, 2})) {
            for (var view : List.of("", "--members", "--state")) {
                var out = same(CONSUMER_GROUPS, server + "--describe --group sinks " + view);
                assertTrue(out.contains(refusal) && !out.contains(member.id()), out);
            }
            assertFalse(same(CONSUMER_GROUPS, server + "--list").contains("sinks"));
        }
        var reset = server + "--reset-offsets --group sinks --topic orders --to-earliest --execute";
        assertTrue(same(CONSUMER_GROUPS, reset).contains(refusal));
        done(CONSUMER_GROUPS, server + "--delete --group sinks");
    }

    @Test
    void onlyOurScriptDescribesAGroupWithAMalformedAssignment() {
        var address = nodes.get(0).bootstrapServers();
        try (var member = new ManualClassicMember(address, "bad", "consumer", new byte[] {0, 1, 2})) {
            var line = words(server + "--describe --group bad --members");
            assertTrue(kafkas(CONSUMER_GROUPS, line).out().contains("Error: "));
            var ours = OwnScripts.run(CONSUMER_GROUPS, "", line);
            assertTrue(ours.out().contains(member.id()), ours::toString);
            assertTrue(ours.err().contains(member.id() + " a malformed assignment"), ours::toString);
        }
        done(CONSUMER_GROUPS, server + "--delete --group bad");
    }

    @Test
    void timesAndDurationsGiveTheSameOffsets() {
        for (var target : List.of(
                "--to-datetime 2020-12-5T2:50:00.000",
                "--to-datetime 2120-12-05T02:50:00.000+01",
                "--to-datetime 2020-13-05T02:50:00.000",
                "--by-duration P1DT1H",
                "--by-duration P1M")) {
            same(CONSUMER_GROUPS, server + "--reset-offsets --group none --topic orders:0 --dry-run " + target);
        }
    }

    @Test
    void aNodeThatIsDownAndADeletedTopicBlockNothing() throws IOException {
        String reset = server + "--reset-offsets --group stale --to-earliest --execute --topic ";
        same(CONSUMER_GROUPS, reset + "half");
        same(CONSUMER_GROUPS, reset + "half:0 --topic gone");
        same(TOPICS, server + "--describe --unavailable-partitions");
        same(
                GET_OFFSETS,
                server + "--topic half --command-config "
                        + file("request.timeout.ms=3000\ndefault.api.timeout.ms=3000"));
        done(TOPICS, server + "--delete --topic gone");
        eventually(() -> !kafkas(CONSUMER_GROUPS, words(server + "--describe --group stale"))
                .out()
                .contains("gone"));
        same(CONSUMER_GROUPS, server + "--describe --group stale");
        same(GET_OFFSETS, server + "--topic gone");
        same(TOPICS, server + "--delete --topic gone");
        same(CONFIGS, server + "--describe --topic gone");
    }
}
