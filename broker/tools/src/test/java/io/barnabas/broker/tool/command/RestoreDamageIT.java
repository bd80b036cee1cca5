package io.barnabas.broker.tool.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.barnabas.broker.client.ClientPlatform;
import io.barnabas.broker.client.admin.BackupAdmin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.barnabas.broker.tier.TieredTopics.with;
import static io.barnabas.broker.tool.command.BackedUpCluster.TIERED;
import static io.barnabas.broker.tool.command.BackedUpCluster.assertHas;
import static io.barnabas.broker.tool.command.BackedUpCluster.numbers;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

/** A lost or damaged object costs a restore only its own records, and these are named. */
@Tag("long")
@Tag("suite-tiering")
class RestoreDamageIT extends OnOneStore {
    private final List<String> backups = new ArrayList<>();

    /** Returns the parts of four uploads, each with ten records and a backup. */
    private List<Path> lostCluster(String policy) throws Exception {
        var old = start("old");
        old.topics().create("orders", with(TIERED, "cleanup.policy", policy));
        for (int from = 0; from < 40; from += 10) {
            old.topics().write("orders", from, from + 10, 10);
            backups.add(old.backUp());
        }
        stop(old);
        return parts("old");
    }

    private static void flip(Path object) throws IOException {
        var bytes = Files.readAllBytes(object);
        bytes[bytes.length / 2] ^= 1;
        Files.write(object, bytes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete", "compact"})
    void thePlanAndTheCopyNameWhatIsLostAndTheRestComesBack(String policy) throws Exception {
        var parts = lostCluster(policy);
        flip(parts.get(1));
        flip(parts.get(3).resolveSibling("index"));

        var fresh = start("new");
        fresh.node().refuses("restore --yes", "the offsets 30 to 39 of partition 0");
        var said = fresh.node().done("restore --yes --accept-missing --json");
        assertHas(
                said,
                "\"lost\":[{\"partition\":0,\"firstOffset\":10,\"endOffset\":20},{\"partition\":0,\"firstOffset\":30,\"endOffset\":40}]",
                "use --backup " + backups.get(0),
                "Keep the objects");
        assertEquals(policy.equals("compact"), said.contains("tombstone"), said);
        var keys = new ArrayList<>(numbers(0, 10));
        keys.addAll(numbers(20, 30));
        assertEquals(keys, fresh.topics().keys("orders"));
        assertHas(
                fresh.node().done("restore --yes --backup " + backups.get(3)),
                "10 to 19, 30 to 39",
                "Keep the objects");

        fresh.topics().write("orders", 40, 45, 10);
        keys.addAll(numbers(40, 45));
        fresh.backUp();
        assertHas(fresh.node().done("restore --from new --topics orders --as again --yes"), "The restore is complete");
        assertEquals(keys, fresh.topics().keys("again"));
    }

    @Test
    void aWrongBitThatTheOldClusterHasFoundStopsThePlanWhichNamesTheWholeBackup() throws Exception {
        var old = start("old");
        old.topics().create("orders", TIERED);
        for (int from = 0; from < 20; from += 10) {
            old.topics().write("orders", from, from + 10, 10);
            backups.add(old.backUp());
        }
        // So that the disk cannot mend it.
        old.deleteBefore("orders", 20);
        flip(parts("old").get(1));
        old.node().refuses("backup --verify", "offsets 10 to 19");
        stop(old);

        var fresh = start("new");
        try (var client = fresh.node().client()) {
            var admin = new BackupAdmin(client);
            var job = admin.restore(BackupAdmin.RestoreSelection.WHOLE_CLUSTER, ClientPlatform.SYSTEM);
            var plan = admin.plan(job, progress -> {});
            assertHas(plan.problems().toString(), "the offsets 10 to 19 of partition 0");
            assertHas(plan.notes().toString(), "use --backup " + backups.get(0));
        }
        fresh.node().done("restore --yes --backup " + backups.get(0));
        assertEquals(numbers(0, 10), fresh.topics().keys("orders"));
    }

    @Test
    void aCopyLeavesAGapOnlyWithConsent() throws Exception {
        flip(lostCluster("compact").get(0));
        var fresh = start("new");
        try (var client = fresh.node().client()) {
            var admin = new BackupAdmin(client);
            var job = admin.restore(BackupAdmin.RestoreSelection.WHOLE_CLUSTER, ClientPlatform.SYSTEM);
            assertEquals(List.of(), admin.plan(job, progress -> {}).problems());
            var ended = assertThrows(
                    IllegalStateException.class,
                    () -> admin.run(job, progress -> {
                        assertFalse(progress.step().contains("can be used"));
                        if (progress.problems().toString().contains("--accept-missing")) {
                            throw new IllegalStateException(progress.problems().toString());
                        }
                    }));
            assertHas(ended.getMessage(), "orders-0", "offsets 0 to 9");
        }
        assertHas(fresh.node().done("restore --yes --accept-missing"), "offsets 0 to 9", "No older backup");
        assertEquals(numbers(10, 40), fresh.topics().keys("orders"));
    }
}
