package io.barnabas.broker.simulation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

import io.barnabas.broker.simulation.checkers.PartitionHistory;
import io.barnabas.broker.simulation.checkers.WatchedTopic;
import io.barnabas.broker.simulation.clients.OffsetCommitter;
import io.barnabas.broker.simulation.machines.SimulatedStore;
import io.barnabas.broker.simulation.machines.SimulatedStore.CallKind;
import io.barnabas.broker.simulation.machines.SimulatedStore.StoreCall;
import io.barnabas.broker.simulation.machines.StoreFaults;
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
    private static final long PRODUCER = 4_711L << 20;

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
        var saved = pointerIn(run.store, key, "tiered");
        for (var upload : run.tiered().uploaded().everNamed()) {
            boolean isSaved = upload.line().endOffset() > saved.startOffset()
                    && upload.line().firstOffset() < saved.endOffset();
            assertFalse(isSaved && upload.keys().contains(call.key()), () -> "The newest backup is broken by " + call);
        }
    }

    private static BackupData.BackupPointer pointerIn(SimulatedStore store, String key, String topicName) {
        try {
            return TierCodec.decode(key, store.objects().get(key), BackupData::read).topics().stream()
                    .filter(topic -> topic.name().equals(topicName))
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
        var committer = new OffsetCommitter(old.cluster, source.target(), source.history());
        committer.stepWithin(100);
        old.disturb();
        old.time.await("the group has an offset", () -> committer.committed() > 0);
        old.time.passUpTo(1_500);
        long acknowledgedEnd = source.history().end();
        long committedOffset = committer.committed();
        var backup = old.admin.job(new BackupJobRequest(), () -> false);
        old.time.passUpTo(1_000);

        var run = neighbour(old);
        var request = restoreRequest(run).cluster(backup.cluster());
        request.backup(run.events.chance(0.5) ? backup.backup() : "");
        run.disturb();
        run.admin.job(request, () -> run.cluster.has("tiered") && run.cluster.has("plain"));
        var restored = run.cluster.newestImage().tiers().origin(run.cluster.topicId("tiered"));
        long end = watchRestored(run, source, false);
        assertTrue(end >= acknowledgedEnd, "The backup ends at " + end + ", and not at " + acknowledgedEnd);
        run.watch("plain", new PartitionHistory("restored plain", run::isLosing), false);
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

    private static TieringRun neighbour(TieringRun old) {
        var run = old.neighbour("restored", old.events.chance(0.25) ? 3 : 1);
        run.await("all nodes serve clients", run::areAllServing);
        return run;
    }

    private static BackupJobRequest restoreRequest(TieringRun run) {
        return new BackupJobRequest().restore(true).replicationFactor((short) run.cluster.size());
    }

    /** Returns the offset at which the restored records end. */
    private static long watchRestored(TieringRun run, WatchedTopic source, boolean isCompacted) {
        var origin = run.cluster.newestImage().tiers().origin(run.cluster.topicId(source.name()));
        long end = pointerIn(run.store, origin.backupKey(), source.name()).endOffset();
        run.watch(source.name(), source.history().restoredUpTo(end, run::isLosing), isCompacted)
                .uploaded()
                .inherit(source.uploaded(), end);
        return end;
    }

    /**
     * An application writes an output for each input, and then commits. Its cluster is lost after an automatic backup.
     * The restored one must have the output of each input that the group has passed. The same producer then goes on.
     */
    static boolean applicationGoesOn(TieringRun old) {
        old.createTopics();
        var input = old.tiered();
        var output = old.createTiered("output");
        var committer = new OffsetCommitter(old.cluster, input.target(), output.history());
        committer.stepWithin(100);
        old.disturb();
        int sequence = 0;
        for (long busyUntilMs = old.events.nowMs() + TieringRun.BUSY_MS; old.events.nowMs() < busyUntilMs; sequence++) {
            old.admin.write(input, PRODUCER, sequence);
            old.admin.write(output, PRODUCER, sequence);
            old.time.passUpTo(200);
        }
        committer.stop();
        var before = old.cluster.newestImage().tiers().newestBackup();
        old.calm();
        old.await(
                "there is a backup",
                () -> old.cluster.newestImage().tiers().newestBackup().isPresent());
        var key = before.or(() -> old.cluster.newestImage().tiers().newestBackup())
                .orElseThrow()
                .key();

        var run = neighbour(old);
        run.disturb();
        var request =
                restoreRequest(run).backup(BackupName.ofKey(key).orElseThrow().name());
        run.admin.job(request, () -> run.cluster.has(input.name()) && run.cluster.has(output.name()));
        long end = Math.min(watchRestored(run, input, false), watchRestored(run, output, false));
        run.admin.job(request, () -> false);
        // An early backup may have no offsets.
        if (run.cluster.has("__consumer_offsets")) {
            checkGroup(run, -1, end);
        }
        for (var topic : run.topics()) {
            // These numbers are those of restored batches. The first one is repeated.
            int first = (int) Math.max(0, end - 2);
            long offset = run.admin.write(topic, PRODUCER, first, "after the restore-0");
            assertTrue(offset >= end, "A new record was taken for the restored one at " + offset);
            run.time.passUpTo(2_000);
            assertEquals(offset, run.admin.write(topic, PRODUCER, first, "after the restore-0"));
        }
        run.finish();
        return before.isPresent() && end > 0;
    }

    /** The store is down for longer than tombstones stay. No deleted key may be back in a restored topic. */
    static boolean compactedTopicIsRestored(TieringRun old) {
        CompactionScenarios.createTopics(old, old.events.between(300, 1_500));
        var writes = new KeyedWrites(old);
        old.disturbStore();
        writes.write((int) old.events.between(10, 25));
        old.store.faults().outage(StoreFaults.ALL_NODES, 6 * CompactionScenarios.DELETE_RETENTION_MS);
        writes.write((int) old.events.between(25, 40));
        old.cluster.compact();
        old.time.passUpTo(TieringRun.BUSY_MS);
        var backup = old.admin.job(new BackupJobRequest(), () -> false);
        old.calm();
        old.topics().forEach(writes::check);

        var run = neighbour(old);
        run.disturbStore();
        run.admin.job(restoreRequest(run).backup(backup.backup()), () -> false);
        assertEquals(writes.count(), watchRestored(run, old.tiered(), true));
        run.calm();
        writes.check(run, run.tiered());
        return true;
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
        var committed = group.committedOffset() < 0 ? "" : Long.toString(group.committedOffset());
        assertEquals(group.metadata(), committed, "The group was ahead of the records");
        assertTrue(leastOffset <= group.committedOffset() && group.committedOffset() <= endOffset, group::toString);
    }
}
