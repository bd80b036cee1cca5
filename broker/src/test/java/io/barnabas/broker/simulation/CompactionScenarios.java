package io.barnabas.broker.simulation;

import java.util.Map;

/** Scenarios with compacted topics, whose backup the store is. Each returns whether its situation arose. */
final class CompactionScenarios {
    private static final long DELETE_RETENTION_MS = 300;

    private CompactionScenarios() {}

    /**
     * The store is down for longer than tombstones stay, the log is uploaded anew, and then a replica that has nothing
     * becomes the leader. No deleted key may be back.
     */
    static boolean rebuiltFromTheStore(TieringRun run) {
        run.createTopics(
                2,
                Map.of(
                        "cleanup.policy", "compact",
                        "internal.segment.bytes", run.number(200, 500),
                        "min.cleanable.dirty.ratio", "0.01",
                        "delete.retention.ms", Long.toString(DELETE_RETENTION_MS),
                        "max.compaction.lag.ms", run.number(500, 2_000),
                        "min.insync.replicas", "1",
                        "unclean.leader.election.enable", "true"));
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
        run.await(
                "the replicas have all records again",
                () -> run.areAllServing() && topic.allHave(view -> view.highWatermark() == writes.count()));
        run.store.faults().end();
        writes.check(topic);
        run.checkStore();
        return wasUploadedAnew;
    }
}
