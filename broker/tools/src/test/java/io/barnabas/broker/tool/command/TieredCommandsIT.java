package io.barnabas.broker.tool.command;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

import io.barnabas.broker.client.TieringAdmin;
import io.barnabas.broker.client.admin.ClusterLayoutReader;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.tier.TieredTopics;
import io.barnabas.broker.tool.Launcher;
import io.barnabas.broker.tool.cluster.ClusterJoin;
import io.barnabas.broker.tool.command.MirrorPair.End;
import io.barnabas.broker.tool.launch.CommandRefusedException;
import io.barnabas.broker.tool.launch.LauncherInvocation;
import io.barnabas.storage.testing.Wait;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The commands on a broker that tiers to a directory. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("suite-tiering")
@Tag("slow")
class TieredCommandsIT {
    private Path store;
    private End cluster;
    private TieredTopics topics;

    @BeforeAll
    void start(@TempDir Path home) throws Exception {
        store = home.resolve("store");
        cluster = End.start(home.resolve("logs"), MirrorPair.SOURCE_ID, TieredTopics.brokerSettings(store));
        topics = new TieredTopics(cluster.servers());
    }

    @AfterAll
    void stop() {
        topics.close();
        cluster.close();
    }

    private void upload(String topic) throws Exception {
        topics.create(topic, TieredTopics.EAGER);
        for (var lines : List.of("a\nb\n", "c\n")) {
            cluster.write(topic, lines);
            topics.awaitOnlyRemote(topic);
        }
    }

    @Test
    void describeAddsWhatIsWhereOnlyForATieredTopic() throws Exception {
        upload("described");
        cluster.done("topic create plain");

        var text = cluster.done("topic describe described");
        assertTrue(
                text.matches("(?s).*LOCAL SIZE +REMOTE SIZE +LOCAL START +TIERED END +UPLOAD LAG\n.* 3 +3 .*"), text);
        assertTrue(text.endsWith("The cluster has no backup.\n"), text);
        var json = cluster.done("topic describe described --json");
        assertTrue(json.contains("\"firstOffset\":0,\"endOffset\":3,"), json);
        assertTrue(json.contains("\"localStart\":3,\"tieredEnd\":3,\"uploadLag\":0,\"problem\":null}]"), json);
        assertFalse(cluster.done("topic describe plain").contains("backup"));
        assertFalse(cluster.done("topic describe plain --json").contains("tiering"));
    }

    @Test
    void aPlanCountsOnlyWhatANewReplicaWouldCopy() throws Exception {
        upload("planned");
        topics.set("planned", "local.retention.ms", "-2", "segment.ms", "1");
        cluster.write("planned", "x".repeat(10_000) + "\n");
        Wait.until(() -> {
            cluster.write("planned", "y\n");
            return topics.offset("planned", OffsetSpec.latestTiered()) >= 3;
        });

        try (var client = cluster.client()) {
            var state = new ClusterLayoutReader(client)
                    .read(Set.of()).partitions().stream()
                            .filter(each -> each.topic().equals("planned"))
                            .findAny()
                            .orElseThrow();
            assertTrue(state.bytes() > state.copyBytes() && state.copyBytes() >= 0, state::toString);
            assertTrue(state.tiered() && state.keptBytes() >= 0 && state.keptBytes() < state.bytes(), state::toString);
            var reclaimable =
                    new TieringAdmin(client).describe(client.brokerIds(), null).reclaimableBytes();
            client.cluster()
                    .logDirs(client.brokerIds())
                    .forEach((id, dirs) -> assertTrue(
                            reclaimable.get(id).get(dirs.results().get(0).logDir()) > 0, reclaimable::toString));
        }
    }

    @Test
    void aBrokerJoinsOnlyWithAStore(@TempDir Path home) throws Exception {
        topics.create("joined", TieredTopics.EAGER);
        var settings = new HashMap<>(Map.of(
                "process.roles",
                "broker",
                "node.id",
                "7",
                "listeners",
                "PLAINTEXT://127.0.0.1:1",
                "controller.listener.names",
                "CONTROLLER",
                "controller.quorum.bootstrap.servers",
                "127.0.0.1:3",
                "log.dirs",
                home.toString()));
        Supplier<String> join = () -> new ClusterJoin(BrokerConfig.of(settings), System.out, false)
                .clusterId(cluster.servers(), Optional.empty(), false, notice -> {});

        var refusal = assertThrows(CommandRefusedException.class, join::get);
        assertTrue(refusal.getMessage().contains("has no remote.store.url"), refusal::getMessage);
        settings.putAll(TieredTopics.brokerSettings(store));
        assertEquals(MirrorPair.SOURCE_ID, join.get());
    }

    @Test
    void consumeReadsWhatOnlyTheStoreHas() throws Exception {
        upload("consumed");

        assertEquals("a\nb\nc\n", cluster.read("consumed"));
    }

    @Test
    @Tag("long")
    void consumeFailsIfTheStoreHasLostRecordsAndStatusSaysWhy() throws Exception {
        var others = TieredTopics.objects(store);
        upload("lost");
        for (var object : TieredTopics.objects(store)) {
            if (!others.contains(object)) {
                Files.delete(object);
            }
        }

        cluster.refuses("consume lost", "a disk or the object store fails");
        assertTrue(cluster.done("topic describe lost").contains(" lost-0: "));
        var out = new ByteArrayOutputStream();
        var printed = new PrintStream(out, true, StandardCharsets.UTF_8);
        int code = Launcher.run(
                List.of("cluster", "status", "--bootstrap-server", cluster.servers()),
                new LauncherInvocation(store, store, Map.of(), printed, printed, false));
        var status = out.toString(StandardCharsets.UTF_8);
        assertEquals(0, code, status);
        assertTrue(status.contains("Broker 1: Cannot "), status);
    }
}
