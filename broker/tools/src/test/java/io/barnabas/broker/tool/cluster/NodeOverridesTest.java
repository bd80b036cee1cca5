package io.barnabas.broker.tool.cluster;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.controlplane.channel.AutoTopics;
import io.barnabas.broker.tool.Launcher;
import io.barnabas.broker.tool.launch.CommandArguments;
import io.barnabas.broker.tool.launch.CommandRefusedException;
import io.barnabas.broker.tool.launch.LauncherInvocation;
import io.barnabas.harness.FreePorts;
import io.barnabas.metadata.image.MetadataImage;
import joptsimple.OptionParser;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class NodeOverridesTest {
    @TempDir
    Path dir;

    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

    private LauncherInvocation invocation() {
        var to = new PrintStream(printed, true, UTF_8);
        return new LauncherInvocation(dir, dir, Map.of(), to, to, false);
    }

    private LocalCluster threeNodes() throws IOException {
        var cluster = new LocalCluster(dir.resolve("cluster"));
        cluster.create(NodePorts.choose(3, false, Optional.empty(), port -> true), NodeOverrides.NONE);
        return cluster;
    }

    @Test
    void settingsAreSavedForAllNodesOrNone() throws IOException {
        var cluster = threeNodes();
        Files.writeString(dir.resolve("more"), "min.insync.replicas = 3\r\nnum.partitons=2\r\n");
        var rack = "a\\b\nnode.id=9";
        var words = List.of(
                "--override", "min.insync.replicas=1", "--override-file", "more", "--override=broker.rack=" + rack);
        var parser = new OptionParser();
        List.of("override", "override-file")
                .forEach(name -> parser.accepts(name).withRequiredArg());
        var arguments = new CommandArguments(parser.parse(words.toArray(String[]::new)), List.of());
        var overrides = NodeOverrides.of(arguments, dir, false);

        assertThrows(
                CommandRefusedException.class,
                () -> overrides.apply(cluster, cluster.nodes(), id -> id == 3, invocation()));
        assertEquals("2", cluster.settings(1).text("min.insync.replicas"));

        overrides.apply(cluster, cluster.nodes(), id -> false, invocation());
        for (int id : cluster.nodes()) {
            assertEquals("1", cluster.settings(id).text("min.insync.replicas"));
            assertEquals(rack, cluster.settings(id).text("broker.rack"));
            assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(cluster.file(id))));
        }
        assertTrue(printed.toString(UTF_8).contains("num.partitions"), () -> printed.toString(UTF_8));

        printed.reset();
        overrides.apply(cluster, cluster.nodes(), id -> true, invocation());
        assertEquals(0, printed.size(), "The same command can be repeated while the nodes run");
    }

    @Test
    void eachNodeGetsItsOwnSchemaRegistryOnce() throws IOException {
        var cluster = threeNodes();
        var registry = new LocalRegistry(cluster);
        var overrides = NodeOverrides.NONE.with(
                registry.missingSettings(cluster.nodes(), Optional.empty(), port -> port != 8082));

        assertThrows(
                CommandRefusedException.class,
                () -> overrides.apply(cluster, cluster.nodes(), id -> id == 3, invocation()));
        assertEquals(List.of(), cluster.registryUrls());

        overrides.apply(cluster, cluster.nodes(), id -> false, invocation());
        assertEquals(
                List.of("http://127.0.0.1:8081", "http://127.0.0.1:8084", "http://127.0.0.1:8085"),
                cluster.registryUrls());
        assertEquals(Map.of(), registry.missingSettings(cluster.nodes(), Optional.empty(), port -> true));
        var ofFourth = new NewNode(cluster, 4, true).listeners(Optional.empty(), port -> port != 8082);
        assertEquals("http://127.0.0.1:8086", ofFourth.get(LocalRegistry.KEY));
    }

    @Test
    void aSchemaRegistryHasTheNodesTlsAndNoPortOfAStoppedNode() throws IOException {
        var cluster = threeNodes();
        new NodeFile(cluster.file(2)).set("ssl.keystore.location", "node.p12").write(cluster.file(2));
        assertEquals(
                Map.of(2, Map.of(LocalRegistry.KEY, "https://127.0.0.1:9098")),
                new LocalRegistry(cluster).missingSettings(List.of(2), Optional.of(9092), port -> true));
    }

    @ParameterizedTest
    @CsvSource({
        "num.partitions=many,num.partitions",
        "num.partitions=0 --secure,num.partitions",
        "node.id=7,cannot be overridden",
        "listeners=A://:1,Each node has its own",
        "schema.registry.listeners=http://:1,--schema-registry chooses",
        "num.partitions,needs KEY=VALUE",
        "=1,not the key"
    })
    void aBadSettingCreatesNothing(String rest, String sentence) {
        var line = "cluster start --port " + FreePorts.take(12).get(0) + " --override " + rest;
        assertEquals(1, Launcher.run(List.of(line.split(" ", -1)), invocation()));
        assertTrue(printed.toString(UTF_8).contains(sentence), () -> printed.toString(UTF_8));
        assertFalse(Files.exists(dir.resolve("cluster")));
    }

    @Test
    void theFirstNodeToStartAdvisesAgainstOnlyWhatTheWholeClusterCannotDo() throws IOException {
        var file = threeNodes().file(1);
        assertEquals(List.of(), AutoTopics.warnings(BrokerConfig.load(file, Map.of()), MetadataImage.EMPTY));
        var tooMany = BrokerConfig.load(file, Map.of("default.replication.factor", "4"));
        assertEquals(1, AutoTopics.warnings(tooMany, MetadataImage.EMPTY).size());
    }
}
