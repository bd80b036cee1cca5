package io.barnabas.broker.simulation;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.simulation.checkers.UnexpectedFailures;
import io.barnabas.broker.simulation.clients.TopicDeleter;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedStore.CallKind;
import io.barnabas.broker.simulation.machines.SimulatedTime;
import io.barnabas.broker.simulation.machines.StoreFaults.Fate;
import io.barnabas.harness.SeedRange;
import io.barnabas.protocol.message.BackupJobRequest;
import io.barnabas.protocol.tier.BackupName;
import io.barnabas.storage.remote.DamageNotes;
import io.barnabas.storage.remote.UploadName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** An upload stays while a backup or a restore needs it, and no longer. */
@Tag("slow")
class KeptUploadsTest {
    private static final long PRODUCER = 4_711L << 20;
    private static final long DELAY_MS = 30_000;

    private final UnexpectedFailures failures = new UnexpectedFailures(true);
    private final SimulatedTime time = new SimulatedTime(new EventQueue(SeedRange.single(1)), failures);
    private TieringRun run;
    private int written;

    @AfterEach
    void close() {
        failures.close();
    }

    private void start(Map<String, String> settings) {
        var all = new HashMap<>(Map.of("remote.sweep.delay.ms", "100", "remote.delete.delay.ms", "" + DELAY_MS));
        all.putAll(settings);
        run = new TieringRun(time, 1, all);
        // With so small segments, no uploads are merged.
        run.createTopics(1, Map.of("internal.segment.bytes", "300"));
    }

    /** Uploads one record, and returns the keys of its objects. */
    private List<String> upload() {
        run.admin.write(run.tiered(), PRODUCER, written++);
        run.awaitUploads();
        var chain = run.tiered().uploaded().chain();
        return chain.get(chain.size() - 1).keys();
    }

    private BackupName backUp() {
        var result = run.admin.job(new BackupJobRequest(), () -> false);
        return new BackupName(result.cluster(), result.timeMs());
    }

    private void deleteAllRecords() {
        run.admin.deleteRecords(run.tiered(), written);
    }

    private void assertKept(List<String> keys) {
        assertTrue(run.store.objects().keySet().containsAll(keys), keys::toString);
    }

    private void awaitGone(List<String> keys) {
        run.await(keys + " are deleted", () -> keys.stream().noneMatch(run.store.objects()::containsKey));
    }

    private static BackupJobRequest restoreOf(BackupName backup) {
        return new BackupJobRequest()
                .restore(true)
                .replicationFactor((short) 1)
                .backup(backup.name())
                .topics(List.of("tiered"))
                .newName("earlier");
    }

    private void assertRestores(BackupName backup, long endOffset) {
        run.admin.job(restoreOf(backup), () -> false);
        var pointer = run.cluster.newestImage().tiers().pointer(run.cluster.topicId("earlier"), 0);
        assertEquals(List.of(0L, endOffset), List.of(pointer.startOffset(), pointer.endOffset()));
    }

    @Test
    void aDailyBackupKeepsItsOwnUploadsAndNoLaterOnes() {
        start(Map.of("remote.backup.keep.days", "1"));
        var saved = upload();
        var daily = backUp();
        var later = upload();
        var ordinary = backUp();
        deleteAllRecords();
        backUp();
        run.await("the ordinary backup expires", () -> {
            boolean isListed = run.store.objects().containsKey(ordinary.key());
            assertKept(isListed ? later : saved);
            return !isListed;
        });
        awaitGone(later);
        assertRestores(daily, 1);
    }

    @Test
    void aRestoreKeepsItsSourceEvenIfItsBackupIsDeleted() {
        start(Map.of());
        var saved = upload();
        var backup = backUp();
        var later = upload();
        var source = run.tiered().uploaded().pointer().folder();
        refuseCopies(source);
        run.admin.job(restoreOf(backup), () -> run.cluster.has("earlier"));
        run.store.objects().remove(backup.key());
        deleteAllRecords();
        awaitGone(later);
        assertKept(saved);
        run.store.faults().end();
        awaitGone(saved);
    }

    private void refuseCopies(String source) {
        run.store
                .faults()
                .once(
                        call -> call.kind() == CallKind.PUT
                                && call.isOfPartition()
                                && !call.key().startsWith(source),
                        call -> {
                            refuseCopies(source);
                            return Fate.REFUSED;
                        });
    }

    @Test
    void aDeletedTopicStaysForTheDelayAfterTheBackupThatLacksIt() {
        start(Map.of());
        var saved = upload();
        var backup = backUp();
        var later = upload();
        run.begin(new TopicDeleter(run.cluster, "tiered", () -> true, () -> {}));
        awaitGone(later);
        backUp();
        time.pass(DELAY_MS - 5_000);
        assertRestores(backup, 1);
        awaitGone(saved);
        var retired = backup.layout().retired();
        run.await("no note is left", () -> run.store.objects().keySet().stream()
                .noneMatch(key -> key.startsWith(retired)));
    }

    @Test
    void aDamagedBackupStopsDeletionOnlyUntilItExpires() {
        start(Map.of());
        var saved = upload();
        run.store.objects().get(backUp().key())[10] ^= 1;
        deleteAllRecords();
        backUp();
        time.pass(DELAY_MS - 5_000);
        assertKept(saved);
        awaitGone(saved);
    }

    @Test
    void aBackupWithALostUploadReplacesNoWholeOneAndTheNoteGoesWithIt() throws IOException {
        start(Map.of());
        upload();
        var whole = backUp();
        var lost = upload();
        var damaged = backUp();
        var pointer = run.tiered().uploaded().pointer();
        deleteAllRecords();
        lost.forEach(run.store.objects()::remove);
        new DamageNotes(run.store, damaged.layout()).add(pointer.folder(), pointer.lastUpload());
        var note = run.store.objects().higherKey(damaged.layout().damaged());
        var keys = List.of(whole.key(), damaged.key(), note);
        time.pass(2 * DELAY_MS);
        assertKept(keys);
        assertRestores(whole, 1);
        backUp();
        awaitGone(keys);
    }

    @Test
    void aBackupWhoseIndexIsLostKeepsAllBelowItsEnd() {
        start(Map.of());
        var first = upload();
        var second = upload();
        backUp();
        var later = upload();
        deleteAllRecords();
        second.stream().filter(UploadName::isIndex).forEach(run.store.objects()::remove);
        // So that no cache has the index.
        run.cluster.machine(1).restart();
        awaitGone(later);
        assertKept(first);
    }

    @Test
    void noGapArisesBeforeAnIndexHasTheNewLogStart() {
        start(Map.of());
        var saved = upload();
        backUp();
        var between = upload();
        upload();
        run.admin.deleteRecords(run.tiered(), 2);
        time.pass(3 * DELAY_MS);
        assertKept(between);
        upload();
        awaitGone(between);
        assertKept(saved);
    }

    @Test
    void aLongerLogCostsNoMoreListings() {
        start(Map.of("remote.upload.interval.ms", "100"));
        assertEquals(1, listingsToDeleteOneOf(5, 1));
        assertEquals(1, listingsToDeleteOneOf(100, 2));
    }

    private int listingsToDeleteOneOf(int uploads, long startOffset) {
        while (written < uploads) {
            upload();
        }
        time.pass(5_000);
        var oldest = run.tiered().uploaded().chain().get(0).keys();
        run.store.listings().clear();
        run.admin.deleteRecords(run.tiered(), startOffset);
        awaitGone(oldest);
        time.pass(5_000);
        return run.store.listings().get(run.tiered().uploaded().pointer().folder());
    }
}
