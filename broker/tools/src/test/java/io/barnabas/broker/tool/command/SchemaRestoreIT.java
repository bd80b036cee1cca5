package io.barnabas.broker.tool.command;

import java.util.List;
import java.util.Map;

import io.barnabas.broker.testing.ForeignRegistry;
import io.barnabas.broker.testing.KnownSchemas;
import io.barnabas.protocol.schema.SchemaTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.barnabas.broker.testing.KnownSchemas.ANY_PORT;
import static io.barnabas.broker.testing.KnownSchemas.LISTENERS;
import static io.barnabas.broker.tool.command.BackedUpCluster.assertHas;
import static io.barnabas.protocol.schema.SchemaTopic.NAME;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** {@link KnownSchemas} fails these tests if a restored registry gives out an id that any earlier one has given. */
@Tag("slow")
@Tag("suite-schemas")
class SchemaRestoreIT extends OnOneStore {
    private final KnownSchemas known = new KnownSchemas();

    private BackedUpCluster withRegistry(String id) throws Exception {
        return start(id, LISTENERS, ANY_PORT, "remote.backup.interval.ms", "0");
    }

    @Test
    void twoRestoresOfOneBackupKeepItsIdsAndRepeatNoLostOne() throws Exception {
        var old = withRegistry("old");
        new ForeignRegistry(old.node().servers(), known).create();
        old.node().done("schema take-over --yes");
        known.register(old.node().registry(), "Saved");
        old.backUp();
        var saved = known.copy();
        known.register(old.node().registry(), "Lost");
        old.node().done("schema release --yes");
        old.node().done("schema take-over --yes");
        known.register(old.node().registry(), "LostBehindAGap");
        stop(old);

        for (var name : List.of("first", "second")) {
            var fresh = withRegistry(name);
            assertHas(fresh.node().done("restore --yes --from old"), "will skip");
            assertSkips(fresh, name);
            saved.assertServedBy(fresh.node().registry());
            stop(fresh);
        }
    }

    private void assertSkips(BackedUpCluster cluster, String name) throws Exception {
        int highest = known.highestId();
        int next = known.register(cluster.node().registry(), name);
        assertTrue(next > highest + SchemaTopic.IDS_PER_GAP, next + " after " + highest);
    }

    @Test
    void theUntieredTopicOfAnotherRegistryComesBackAsItsOwn() throws Exception {
        var old = start("old", "log.remote.copy.lag.ms", "3600000");
        new ForeignRegistry(old.node().servers(), known).create();
        old.topics().set(NAME, "remote.storage.enable", "false");
        old.backUp();
        stop(old);

        var fresh = withRegistry("new");
        fresh.node().done("restore --yes");
        new ForeignRegistry(fresh.node().servers(), known).register();
        known.assertServedBy(fresh.node().registry());
        KnownSchemas.assertReadOnly(fresh.node().registry());
    }

    @Test
    @Tag("long")
    void restoresWithoutTheTopicSkipToo() throws Exception {
        var old = withRegistry("old");
        old.topics().create("orders", BackedUpCluster.TIERED);
        var early = old.backUp();
        assertEquals(1, known.register(old.node().registry(), "Later"));
        old.backUp();
        stop(old);

        int restores = 0;
        for (var choice : List.of(
                "--backup " + early,
                "--backup " + early,
                "--topics orders",
                "--exclude _schemas",
                "--topics _schemas")) {
            var name = "fresh" + ++restores;
            var fresh = withRegistry(name);
            fresh.node().done("restore --yes --from old " + choice);
            assertSkips(fresh, name);
            stop(fresh);
        }
    }

    @Test
    void aRestoreOfAnEarlierBackupSkipsTheIdsThatWereImportedLater() throws Exception {
        var old = withRegistry("old");
        var url = old.node().registry();
        known.register(url, "Saved");
        var early = old.backUp();
        KnownSchemas.succeed("PUT", url + "/mode/high", Map.of("mode", "IMPORT"));
        KnownSchemas.succeed("POST", url + "/subjects/high/versions", Map.of("schema", "\"int\"", "id", 1_000_000));
        known.register(url, "Lost");
        old.backUp();
        stop(old);

        var fresh = withRegistry("new");
        fresh.node().done("restore --yes --backup " + early);
        assertSkips(fresh, "Next");
    }

    @Test
    void aRunningClusterSetsItsSchemasBack() throws Exception {
        var cluster = withRegistry("one");
        var node = cluster.node();
        known.register(node.registry(), "Saved");
        cluster.backUp();
        var saved = known.copy();
        node.done("restore --topics _schemas --as copy --yes");
        node.done("topic delete copy");
        assertEquals(4, known.register(node.registry(), "Lost"));

        node.done("schema release --yes");
        node.done("topic delete _schemas");
        node.done("restore --topics _schemas --yes");
        assertSkips(cluster, "Next");
        saved.assertServedBy(node.registry());
        assertEquals(
                404,
                KnownSchemas.send("GET", node.registry() + "/schemas/ids/4", Map.of())
                        .statusCode());
    }
}
