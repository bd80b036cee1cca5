package io.barnabas.compat.releases;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.databind.JsonNode;
import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.Product;
import io.barnabas.compat.mirror.Side;
import io.barnabas.compat.programs.InThisJvm;
import io.barnabas.metadata.image.PreviousRelease;
import io.barnabas.storage.damage.DowngradeBar;
import io.barnabas.storage.testing.RoomyFolder;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A node that today's build has formatted and filled returns to the newest release, also with a damaged log. */
@Timeout(value = 900, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("suite-releases")
class WayBackIT {
    private static final String TOPIC = "orders";
    private static final int SEGMENT_BYTES = 1 << 20;
    private static final Map<String, String> SETTINGS = Map.of(
            "offsets.topic.num.partitions", "1",
            "log.retention.check.interval.ms", "200",
            "log.initial.task.delay.ms", "0",
            // Release 0.5.0 does not know these.
            "admin.page.cluster.name", "production",
            "http.host.names", "kafka.example",
            "log.scan.interval.ms", "1000");
    /** By the end of their routes. Release 0.5.0 would store them in another layout, or with fewer fields. */
    private static final Map<String, String> SCHEMAS = Map.of(
            "?normalize=true", "syntax = \"proto3\"; enum Sign { ZERO = 0; MINUS = -1; } message M { Sign s = 1; }",
            "?normalize=false", "syntax = \"proto2\"; enum E { B = 2; A = 1; } message M { map<string, E> m = 1; }");

    /** Release 0.5.0 does not find this one, until it is registered again. */
    private static final Map<String, String> RESPELLED = Map.of("schema", """
            {"type": "record", "name": "Price", "fields": [{"name": "net", "type": "double", "default": 0}]}""");

    @TempDir(factory = RoomyFolder.class)
    private Path folder;

    private ChildBroker node;
    private Side side;
    private BuildCommands today;

    @AfterEach
    void stop() {
        if (side != null) {
            side.close();
        }
        if (node != null) {
            node.close();
        }
    }

    @Tag("slow")
    @Test
    void aNodeGoesBackAndForwardEvenWithAHole() throws Exception {
        var release = Released.newest().build();
        var ids = fill();
        assertEquals("{}", wayBack().required("missedSchemas").toString());
        node.stop();

        start(release);
        assertEquals(ids, schemaIds(""));
        assertEquals(1, respelled("").required("version").asInt());
        assertLevelsAreThoseOfTheRelease();
        var records = changeFilesAndUpgrade();
        loseASegment();
        assertEquals("open", wayBack().required("state").asText());
        today.succeedWithText("doctor mute " + MutedFinding.KIND);
        var damage = today.output("damage list");
        node.stop();

        start(release);
        var previous = new BuildCommands(release, folder, side.servers());
        awaitLoss(previous);
        assertEquals(damage, today.output("damage list"));
        assertEquals(List.of("muted"), MutedFinding.listsWithFinding(previous));
        previous.succeedWithText("damage give-up " + TOPIC + " --yes");
        assertHasAllButTheLost(records);
        node.kill();

        start(today.build());
        assertHasAllButTheLost(records);
        assertEquals(List.of("given-up"), today.succeed("damage list").findValuesAsText("state"));
    }

    /** Nothing stops an operator from going back further, and that release would skip the hole. */
    @Tag("long")
    @Test
    void aHoleKeepsTheLastReleaseWithoutRepairsFromStarting() throws Exception {
        var release = Released.FIFTH.build();
        var ids = fill();
        node.stop();

        start(release);
        assertEquals(ids, schemaIds(""));
        var again = respelled("/versions");
        var found = respelled("");
        assertEquals(again.required("id"), found.required("id"));
        assertEquals(2, found.required("version").asInt());
        var records = changeFilesAndUpgrade();
        loseASegment();
        node.stop();
        assertRefuses(release);

        start(today.build());
        awaitLoss(today);
        today.succeedWithText("damage give-up " + TOPIC + " --yes");
        node.stop();
        start(release);
        assertHasAllButTheLost(records);
    }

    /** Starts a new node of today's build, and returns the ids of the schemas that it has stored. */
    private Map<String, Integer> fill() throws Exception {
        InThisJvm.quiet();
        node = new ChildBroker(Product.BARNABAS, folder.resolve("node"), SETTINGS, List.of("-XX:TieredStopAtLevel=1"));
        RegistryCalls.turnOn(node);
        start(Build.in(Build.SOURCES));
        side = new Side(List.of(node), node.bootstrapServers(), Map.of());
        today = new BuildCommands(Build.in(Build.SOURCES), folder, side.servers());
        side.createTopic(TOPIC, 1, Map.of("segment.bytes", Integer.toString(SEGMENT_BYTES)));
        writeSegments(4);
        var ids = schemaIds("/versions");
        respelled("/versions");
        today.succeedWithText("doctor mute group-stopped");
        return ids;
    }

    /** The running release changes the files behind the lists and checksums of today's build. Returns the records. */
    private List<String> changeFilesAndUpgrade() throws Exception {
        assertEquals(4, side.read(TOPIC, true).size());
        side.admin()
                .deleteRecords(Map.of(new TopicPartition(TOPIC, 0), RecordsToDelete.beforeOffset(1)))
                .all()
                .get();
        Side.await("the first segment is deleted", () -> !Files.exists(segment(0)));
        writeSegments(1);
        var records = side.read(TOPIC, true);
        node.kill();

        start(today.build());
        assertEquals(records, side.read(TOPIC, true));
        assertEquals("[]", today.succeed("damage list").toString());
        return records;
    }

    private void loseASegment() throws IOException {
        node.stop();
        Files.delete(segment(2));
        start(today.build());
        awaitLoss(today);
    }

    private static void awaitLoss(BuildCommands commands) {
        Side.await("the records are lost", () -> commands.output("damage list").contains("lost"));
    }

    private void assertHasAllButTheLost(List<String> records) throws Exception {
        assertEquals(List.of(records.get(0), records.get(2), records.get(3)), side.read(TOPIC, true));
    }

    private void start(Build build) throws IOException {
        node.install(build.distribution());
        node.start();
    }

    private void writeSegments(int count) throws Exception {
        try (var producer = side.producer(Map.of())) {
            for (int i = 0; i < count; i++) {
                producer.send(new ProducerRecord<>(TOPIC, "key-" + i, "x".repeat(SEGMENT_BYTES / 2)))
                        .get();
            }
        }
    }

    private Path segment(long offset) {
        return node.dataDir().resolve(TOPIC + "-0").resolve("%020d.log".formatted(offset));
    }

    /** Registers the schemas with the route {@code /versions}, and looks them up with none. */
    private Map<String, Integer> schemaIds(String route) throws IOException, InterruptedException {
        var registry = new RegistryCalls(node);
        var ids = new HashMap<String, Integer>();
        for (var schema : SCHEMAS.entrySet()) {
            var answer = registry.succeed(
                    "POST",
                    "/subjects/s" + schema.getKey().length() + route + schema.getKey(),
                    Map.of("schemaType", "PROTOBUF", "schema", schema.getValue()));
            ids.put(schema.getKey(), answer.required("id").asInt());
        }
        return ids;
    }

    private JsonNode respelled(String route) throws IOException, InterruptedException {
        return new RegistryCalls(node).succeed("POST", "/subjects/prices" + route + "?normalize=true", RESPELLED);
    }

    private JsonNode wayBack() throws IOException, InterruptedException {
        return today.succeed("cluster status --wait").required("wayBack");
    }

    private void assertLevelsAreThoseOfTheRelease() throws Exception {
        var supported = side.admin().describeFeatures().featureMetadata().get().supportedFeatures();
        assertFalse(supported.isEmpty());
        supported.forEach((name, range) -> assertEquals(range.maxVersion(), PreviousRelease.highestLevel(name), name));
    }

    private void assertRefuses(Build release) throws IOException {
        node.install(release.distribution());
        assertNotEquals(0, node.startInVain());
        var log = Files.readString(node.output());
        assertTrue(log.contains(DowngradeBar.NAME), log);
    }
}
