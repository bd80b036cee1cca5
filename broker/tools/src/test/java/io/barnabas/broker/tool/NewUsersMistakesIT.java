package io.barnabas.broker.tool;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.testing.TestCluster;
import io.barnabas.broker.tool.command.Commands;
import io.barnabas.broker.tool.launch.LauncherInvocation;
import io.barnabas.broker.tool.process.BrokerProcess;
import io.barnabas.broker.tool.script.Scripts;
import io.barnabas.broker.tool.terminal.Streams;
import io.barnabas.harness.FreePorts;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What the commands say to a user who makes a mistake while growing a cluster of one node. */
@Tag("slow")
class NewUsersMistakesIT {
    private static final String SERVERS = "controller.quorum.bootstrap.servers=";
    private static final String VOTERS = SERVERS + "\ncontroller.quorum.voters=";

    @TempDir
    static Path home;

    private static String broker;
    private static String controller;

    @BeforeAll
    static void start() throws Exception {
        var port = FreePorts.take(3).get(0).toString();
        var started = Distribution.run(
                home, Map.of(), Distribution.BIN.resolve("barnabas"), "cluster", "start", "--nodes=1", "--port", port);
        assertEquals(0, started.code(), started::text);
        var config = BrokerConfig.load(home.resolve("cluster/node-1.properties"), Map.of());
        broker = "127.0.0.1:" + config.brokerListeners().get(0).port();
        controller = "127.0.0.1:" + config.controllerListeners().get(0).port();
    }

    @AfterAll
    static void stop() throws Exception {
        var real = home.toRealPath();
        for (var node : BrokerProcess.all()) {
            if (node.directories().stream().anyMatch(data -> data.startsWith(real))) {
                node.handle().destroyForcibly();
                await().atMost(Duration.ofMinutes(1)).until(() -> !node.isRunning());
            }
        }
    }

    private static String run(int code, String line) {
        var bytes = new ByteArrayOutputStream();
        var out = new PrintStream(bytes, true, UTF_8);
        var words = List.of(line.split(" ", -1));
        var streams = new Streams(InputStream.nullInputStream(), out, out, false);
        int actual =
                switch (words.get(0)) {
                    case "format" -> StorageTool.run(words, out, out);
                    case "config" -> Commands.run(words, streams);
                    case "kafka-acls" -> Scripts.run(words.get(0), words.subList(1, words.size()), streams);
                    default -> Launcher.run(words, new LauncherInvocation(home, home, Map.of(), out, out, false));
                };
        var text = bytes.toString(UTF_8);
        assertEquals(code, actual, text);
        return text;
    }

    /** The plan for a good file with these further lines. Of two lines with one key, the last counts. */
    private static String join(int code, String lines) throws Exception {
        return join(code, broker, lines);
    }

    private static String join(int code, String server, String lines) throws Exception {
        var file = Files.writeString(
                home.resolve("new.properties"),
                String.join(
                        "\n",
                        "process.roles=broker",
                        "node.id=7",
                        "listeners=PLAINTEXT://127.0.0.1:0",
                        "controller.listener.names=CONTROLLER",
                        SERVERS + controller,
                        lines.startsWith("logs.dir") ? "" : "log.dirs=" + home.resolve("new"),
                        lines));
        return run(code, "format --join " + server + " -c " + file);
    }

    private static void has(String expected, String text) {
        assertTrue(text.contains(expected), text);
    }

    private static void hasNoWarning(String text) {
        assertFalse(text.contains("Warning"), text);
    }

    @Test
    void aGoodFileGetsNoWarning() throws Exception {
        hasNoWarning(join(0, ""));
        hasNoWarning(join(0, SERVERS + controller.replace("127.0.0.1", "localhost")));
        hasNoWarning(join(0, VOTERS + "1@" + controller));
    }

    @Test
    void brokersMustShareTheirListener() throws Exception {
        var internal = """
                inter.broker.listener.name=INTERNAL
                listener.security.protocol.map=INTERNAL:PLAINTEXT,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT
                listeners=INTERNAL://127.0.0.1:0""";
        has("inter.broker.listener.name=PLAINTEXT", join(1, internal));
        has("inter.broker.listener.name=PLAINTEXT", join(1, internal + ",PLAINTEXT://127.0.0.1:0"));
    }

    @Test
    void settingsThatMayNotBeReadStopNothing(@TempDir Path dir) throws Exception {
        var settings = Map.of(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found", "true");
        try (var cluster = TestCluster.start(dir, settings)) {
            var server = cluster.running().get(1).bootstrapServers();
            var add = "kafka-acls --bootstrap-server " + server + " --add --cluster ";
            run(0, add + "--allow-principal User:* --operation All");
            run(0, add + "--deny-principal User:* --operation DescribeConfigs");
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> has("the listeners were not compared", join(0, server, "")));
            hasNoWarning(run(0, "config set broker 1 auto.balance.enabled=true --server " + server));
        }
    }

    @Test
    void theAddressesOfControllersAreCompared() throws Exception {
        has("is for the clients of broker 1", join(1, SERVERS + broker));
        has("is for the clients of broker 1", join(1, VOTERS + "1@" + broker));
        has("is for the clients of broker 1", join(0, SERVERS + broker + "," + controller));
        has("names none of the controllers, which are at " + controller, join(0, SERVERS + "127.0.0.1:1"));
        has("the cluster has 1@" + controller, join(0, VOTERS + "1@" + controller + ",2@127.0.0.1:1"));
        has("the cluster has 1@" + controller, join(0, VOTERS + "1@127.0.0.1:1"));
    }

    @Test
    void theAddressOfAnotherNodeIsRefused() throws Exception {
        has("the address of node 1", join(1, "advertised.listeners=PLAINTEXT://" + broker));
        has("the address of node 1", join(1, "listeners=PLAINTEXT://" + controller));
    }

    @Test
    void slipsInTheFileAreFound() throws Exception {
        has("logs.dir is no setting", join(1, "logs.dir=" + home.resolve("new")));
        has("a line of its own", join(1, "log.dirs=" + home.resolve("new") + " # comment"));
        has("a line of its own", join(1, "metadata.log.dir=" + home.resolve("new") + " # comment"));
        has("Warning: The value of broker.rack", join(0, "broker.rack=a # comment"));
        has("did you mean num.partitions?", join(0, "num.partition=3"));
    }

    @Test
    void anUnknownBrokerKeyIsSetWithAWarning() {
        var server = " --server " + broker;
        for (var name : List.of("default", "1")) {
            var text = run(0, "config set broker " + name + " auto.balance.enabled=true" + server);
            has("Changed auto.balance.enabled.", text);
            has("Did you mean auto.balance.enable?", text);
        }
        has("Did you mean auto.balance.absent.ms?", run(0, "config set broker default absent.ms=1" + server));
        hasNoWarning(run(
                0,
                "config set broker 1 leader.replication.throttled.rate=1000000"
                        + " listener.name.plaintext.max.connections=1000" + server));
        hasNoWarning(run(0, "config set broker default auto.balance.enable=false" + server));
    }

    @Test
    void startAndAddSayWhatTheyMean() {
        has("\"barnabas cluster add\"", run(1, "cluster start --nodes 5"));
        has("Node 1 exists already", run(0, "cluster add 1"));
        var taken = broker.substring(broker.indexOf(':') + 1);
        var plan = run(0, "cluster add --port " + taken);
        has("listeners=PLAINTEXT://127.0.0.1:", plan);
        has("Cluster: " + broker, plan);
        assertFalse(plan.replace("Cluster: " + broker, "").contains(broker), plan);
    }

    @Test
    void formatHasItsOwnHelpWithAllOptions() {
        var help = run(0, "help format");
        has("usage: barnabas format --join HOST:PORT", help);
        assertEquals(help, run(0, "format --help"));
        Pattern.compile("--[a-z-]+")
                .matcher(run(1, "format --no-such-option"))
                .results()
                .forEach(option -> has(option.group(), help));
    }
}
