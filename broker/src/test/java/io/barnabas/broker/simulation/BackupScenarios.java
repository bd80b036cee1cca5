package io.barnabas.broker.simulation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

import io.barnabas.broker.simulation.SimulatedStore.CallKind;
import io.barnabas.broker.simulation.SimulatedStore.StoreCall;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.BackupJobRequest;
import io.barnabas.protocol.message.OffsetFetchRequest;
import io.barnabas.protocol.message.OffsetFetchResponse;
import io.barnabas.protocol.tier.BackupData;
import io.barnabas.protocol.tier.BackupName;
import io.barnabas.protocol.tier.TierCodec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Scenarios with backups. Each returns whether its situation arose. */
final class BackupScenarios {
    private BackupScenarios() {}

    /** While clients delete records, the newest backup keeps all its objects. */
    static boolean backupsProtectTheirObjects(TieringRun run) {
        run.createTopics();
        run.load();
        run.disturb();
        // The first backup has only the sweeper's delay to protect it while it is written.
        run.await(
                "there is a backup",
                () -> run.cluster.newestImage().tiers().newestBackup().isPresent());
        run.store.watch(call -> checkProtection(run, call));
        run.deleteRecords(3);
        run.time.pass(TieringRun.BUSY_MS);
        run.finish();
        return run.hasDeleted();
    }

    private static void checkProtection(TieringRun run, StoreCall call) {
        if (call.kind() != CallKind.DELETE) {
            return;
        }
        var key = run.cluster.newestImage().tiers().newestBackup().orElseThrow().key();
        assertTrue(run.store.objects().containsKey(key), "The newest backup is gone");
        var saved = pointerIn(run.store, key);
        for (var upload : run.tiered().uploaded().everNamed()) {
            boolean isSaved = upload.line().endOffset() > saved.startOffset()
                    && upload.line().firstOffset() < saved.endOffset();
            assertFalse(isSaved && upload.keys().contains(call.key()), () -> "The newest backup is broken by " + call);
        }
    }

    private static BackupData.BackupPointer pointerIn(SimulatedStore store, String key) {
        try {
            return TierCodec.decode(key, store.objects().get(key), BackupData::read).topics().stream()
                    .flatMap(topic -> topic.pointers().stream())
                    .findFirst()
                    .orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * A cluster is backed up under load, and restored into another one while it goes on. Afterwards each deletes records,
     * and must leave those of the other.
     */
    static boolean restore(TieringRun old) {
        old.createTopics();
        old.load();
        old.transact();
        var source = old.tiered();
        var committer = new OffsetCommitter(old.cluster, source.target());
        committer.stepWithin(100);
        old.disturb();
        old.time.await("the group has an offset", () -> committer.committed() > 0);
        old.time.passUpTo(1_500);
        long acknowledgedEnd = source.history().end();
        long committedOffset = committer.committed();
        var backup = old.admin.job(new BackupJobRequest(), () -> false);
        old.time.passUpTo(1_000);

        var run = old.neighbour("restored", old.events.chance(0.25) ? 3 : 1);
        var request = new BackupJobRequest().restore(true).replicationFactor((short) run.cluster.size());
        request.backup(run.events.chance(0.5) ? backup.backup() : "").cluster(backup.cluster());
        run.await("all nodes serve clients", run::areAllServing);
        run.disturb();
        run.admin.job(request, () -> run.cluster.has("tiered") && run.cluster.has("plain"));
        var restored = run.cluster.newestImage().tiers().origin(run.cluster.topicId("tiered"));
        long end = pointerIn(run.store, restored.backupKey()).endOffset();
        assertTrue(end >= acknowledgedEnd, "The backup ends at " + end + ", and not at " + acknowledgedEnd);
        var topic = run.watch("tiered", source.history().restoredUpTo(end, run::isLosing), false);
        topic.uploaded().inherit(source.uploaded(), end);
        run.watch("plain", new PartitionHistory("restored plain", false, run::isLosing), false);
        run.load();
        // The command is repeated, as after a kill. It names the backup, because the restore may have ended by now.
        request.backup(BackupName.ofKey(restored.backupKey()).orElseThrow().name());
        run.admin.job(request, () -> false);
        committer.stop();
        checkGroup(run, committedOffset, end);

        for (var each : List.of(old, run)) {
            if (run.events.chance(0.7)) {
                each.admin.deleteRecords(each.tiered(), run.events.between(0, acknowledgedEnd));
            }
        }
        old.finish();
        run.finish();
        return source.history().end() > acknowledgedEnd;
    }

    private static void checkGroup(TieringRun run, long leastOffset, long endOffset) {
        var request = new OffsetFetchRequest().groupId(OffsetCommitter.GROUP);
        request.topics(List.of(
                new OffsetFetchRequest.OffsetFetchRequestTopic().name("tiered").partitionIndexes(List.of(0))));
        var group = run.admin
                .<OffsetFetchResponse>ask(
                        () -> run.cluster
                                .newestImage()
                                .topics()
                                .byName("__consumer_offsets")
                                .partition(0)
                                .leader(),
                        () -> request,
                        7,
                        response -> response.errorCode() == ErrorCode.NONE.code())
                .topics()
                .get(0)
                .partitions()
                .get(0);
        // A restore would lower an offset beyond the end, but not its metadata.
        assertEquals(group.metadata(), Long.toString(group.committedOffset()), "The group was ahead of the records");
        assertTrue(leastOffset <= group.committedOffset() && group.committedOffset() <= endOffset, group::toString);
    }
}
