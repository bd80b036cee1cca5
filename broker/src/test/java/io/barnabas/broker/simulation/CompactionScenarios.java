package io.barnabas.broker.simulation;

import java.util.Map;

import io.barnabas.broker.simulation.machines.Crash;
import io.barnabas.broker.simulation.machines.StoreFaults;

/** Scenarios with compacted topics, whose backup the store is. Each returns whether its situation arose. */
final class CompactionScenarios {
    static final long DELETE_RETENTION_MS = 300;

    /** As in {@code LogDownload}. */
    private static final int UPLOADS_OF_A_PORTION = 64;

    private CompactionScenarios() {}

    /**
     * The store is down for longer than tombstones stay, the log is uploaded anew, and then a replica that has nothing
     * becomes the leader. No deleted key may be back.
     */
    static boolean rebuiltFromTheStore(TieringRun run) {
        createTopics(run, run.events.between(300, 1_500));
        var writes = new KeyedWrites(run);
        run.disturbStore();
        run.plan(1, () -> {
            if (run.areAllServing()) {
                run.cluster.machine(run.tiered().leader()).restart();
            }
        });
        writes.write((int) run.events.between(10, 25));
        run.store.faults().outage(StoreFaults.ALL_NODES, 6 * DELETE_RETENTION_MS);
        writes.write((int) run.events.between(25, 40));
        run.cluster.compact();
        run.time.pass(TieringRun.BUSY_MS);
        run.calm();
        run.awaitUploads();
        run.cluster.compact();
        run.topics().forEach(writes::check);
        var topic = run.tiered();
        boolean wasUploadedAnew =
                topic.uploaded().everNamed().size() > topic.uploaded().chain().size();

        run.beginLoss();
        run.store.faults().failSome(0.1);
        topic.image()
                .replicas()
                .forEach(nodeId -> run.cluster.crash(run.cluster.machine(nodeId), Crash.NEW_DISK, true));
        if (run.events.chance(0.5)) {
            run.time.await("a replica has begun", () -> topic.hasLog(topic.leader(), view -> view.logEndOffset() > 0));
            run.cluster.crash(
                    run.cluster.machine(topic.leader()), run.events.chance(0.5) ? Crash.KILL : Crash.POWER_LOSS, true);
        }
        awaitRecords(run, writes);
        run.store.faults().end();
        writes.check(topic);
        run.checkStore();
        return wasUploadedAnew;
    }

    /**
     * A replica with a new disk is elected, and dies during its download. The other one returns, and has removed the
     * tombstones of the values that were downloaded.
     */
    static boolean downloadIsCutShort(TieringRun run) {
        createTopics(run, Long.MAX_VALUE);
        var writes = new KeyedWrites(run);
        // A portion is appended in one step. The first one ends in the first two rounds.
        uploadOneByOne(run, writes, UPLOADS_OF_A_PORTION - run.events.between(1, 16));
        for (int round = 0; round < 4; round++) {
            uploadOneByOne(run, writes, 8);
            run.cluster.compact();
            // The replicas agree that often on what they may remove.
            run.time.pass(3_000);
        }
        var topic = run.tiered();
        var whole = run.cluster.machine(topic.image().replicas().get(0));
        var empty = run.cluster.machine(topic.image().replicas().get(1));
        run.beginLoss();
        whole.crash(Crash.KILL);
        empty.crash(Crash.NEW_DISK);
        empty.start();
        run.time.await("the download has begun", () -> topic.hasLog(empty.nodeId(), view -> view.logEndOffset() > 0));
        boolean isCutShort = topic.hasLog(empty.nodeId(), view -> view.logEndOffset() < writes.count());
        empty.crash(Crash.KILL);
        whole.start();
        run.await("the other replica leads", () -> topic.leader() == whole.nodeId() && topic.leadsWith(view -> true));
        empty.start();
        awaitRecords(run, writes);
        writes.check(topic);
        run.checkStore();
        return isCutShort;
    }

    /**
     * The replicas compact while the store has never worked. Then the uploads begin, among faults and elections. Each
     * pointer must have all keys as they were at its end.
     */
    static boolean storeBeginsLate(TieringRun run) {
        run.store.faults().outage(StoreFaults.ALL_NODES, Integer.MAX_VALUE);
        createTopics(run, Long.MAX_VALUE);
        var topic = run.tiered();
        var writes = new KeyedWrites(run);
        for (int round = 0; round < 3; round++) {
            writes.write((int) run.events.between(8, 16));
            run.cluster.compact();
            run.time.passUpTo(3_000);
        }
        topic.history().check(topic.replica(topic.leader()).log().cleanedOffset() > 0, "is not compacted");
        run.store.faults().end();
        run.disturbStore();
        run.plan(2, () -> {
            if (run.areAllServing()) {
                run.cluster.machine(topic.leader()).restart();
            }
        });
        writes.write((int) run.events.between(0, 20));
        run.time.pass(TieringRun.BUSY_MS);
        run.calm();
        run.awaitUploads();
        run.topics().forEach(writes::check);
        run.checkStore();
        return topic.uploaded().everNamed().size() > 1;
    }

    private static void uploadOneByOne(TieringRun run, KeyedWrites writes, long count) {
        for (long i = 0; i < count; i++) {
            writes.write(1);
            run.awaitUploads();
        }
    }

    static void createTopics(TieringRun run, long maxCompactionLagMs) {
        run.createTopics(
                2,
                Map.of(
                        "cleanup.policy", "compact",
                        "internal.segment.bytes", run.number(200, 500),
                        "min.cleanable.dirty.ratio", "0.01",
                        "delete.retention.ms", Long.toString(DELETE_RETENTION_MS),
                        "max.compaction.lag.ms", Long.toString(maxCompactionLagMs),
                        "min.insync.replicas", "1",
                        "unclean.leader.election.enable", "true"));
    }

    private static void awaitRecords(TieringRun run, KeyedWrites writes) {
        run.await(
                "the replicas have all records again",
                () -> run.areAllServing() && run.tiered().allHave(view -> view.highWatermark() == writes.count()));
    }
}
