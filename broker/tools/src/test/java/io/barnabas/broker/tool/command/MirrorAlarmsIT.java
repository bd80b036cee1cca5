package io.barnabas.broker.tool.command;

import io.barnabas.protocol.mirror.SyncStanding;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A standby that falls behind says so, and the remedies work. */
@Tag("suite-tools")
@Tag("slow")
class MirrorAlarmsIT extends OnMirrorPair {
    @AfterEach
    void giveUp() {
        target.run("mirror detach --yes");
        target.run("mirror finish --yes");
    }

    private void awaitNoFinding() {
        await().atMost(Running.PATIENCE)
                .until(() -> target.run("doctor --json").out(), report -> !report.contains("\"mirror-"));
    }

    @Test
    void aStoppedTopicShowsEverywhereUntilItIsCopiedAnew() {
        pair.mirror("orders", 3);
        awaitNoFinding();
        source.done("topic delete orders");
        var doctor = target.shows("doctor", "The copy of orders stopped");
        assertEquals(2, doctor.code());
        assertTrue(
                doctor.out().matches("(?s).*consume orders --export.*mirror recopy orders.*topic delete orders.*"),
                doctor::toString);
        assertTrue(target.done("cluster status").contains("The copy of orders stopped"));
        assertEquals(MirrorCall.NO, target.run("mirror sync").code());
        var status = target.run("mirror status --json").out();
        assertTrue(status.contains("\"heldBackGroups\":0,\"lagRecords\":null,"), status);
        assertTrue(status.contains("\"secondsLeft\":null"), status);

        source.done("topic create orders --partitions 1");
        source.write("orders", "new\n");
        assertEquals(3, target.run("consume orders --export").out().lines().count());
        var refused = OnTerminal.run(target.servers(), "y\n", "n\n", "mirror recopy orders");
        assertTrue(refused.err().matches("(?s).*--export.*\\[y/N] Nothing was changed.\n"), refused::toString);
        assertEquals("record\n".repeat(3), target.read("orders"));

        var agreed = OnTerminal.run(target.servers(), "", "y\n", "mirror recopy orders");
        assertEquals(0, agreed.code(), agreed::toString);
        target.shows("consume orders", "new\n");
        awaitNoFinding();
        target.done("mirror sync");
    }

    @Test
    @Tag("long")
    void aDeletedCopyComesBackWithItsOriginal() {
        pair.mirror("gone", 1);
        source.done("topic delete gone");
        target.shows("doctor", "The copy of gone stopped");
        target.done("topic delete gone");
        awaitNoFinding();
        source.done("topic create gone");
        target.shows("mirror sync", "Synced 1 new topic");
    }

    @Test
    void aGroupThatHasReadTheCopyIsSyncedAgainOnceItIsDeleted() throws Exception {
        pair.mirror("tried", 3);
        source.commit("trial", "tried", new OffsetAndMetadata(1));
        target.commit("trial", "tried", new OffsetAndMetadata(3));
        target.shows("mirror sync", "trial has read further here");
        target.done("group delete trial");
        syncUntil(() -> new OffsetAndMetadata(1).equals(target.committed("trial", "tried")));
    }

    @Test
    @Tag("long")
    void aWatchIsExpectedToGoOnButDoesNotRecordEachRound() throws Exception {
        pair.mirror("steady", 3);
        var watch = new Running(target.servers(), "", "mirror sync --watch");
        try (var client = target.client()) {
            syncOffset(1);
            // The first round has ended when the second has begun.
            syncOffset(2);
            var before = client.mirror()
                    .describe(client.brokerIds(), true)
                    .values()
                    .iterator()
                    .next();
            assertTrue(SyncStanding.of(before).orElseThrow().isSteady());
            syncOffset(3);
            long pauseMs = client.mirror().describe().lastSyncMs() - before.lastSyncMs();
            assertTrue(pauseMs == 0 || pauseMs > 30_000, () -> pauseMs + " ms");
        } finally {
            giveUp();
        }
        assertEquals(0, watch.answer().code());
    }

    private void syncOffset(long offset) throws Exception {
        var position = new OffsetAndMetadata(offset);
        source.commit("reader", "steady", position);
        await().atMost(Running.PATIENCE).until(() -> position.equals(target.committed("reader", "steady")));
    }
}
