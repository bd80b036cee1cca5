package io.barnabas.broker.simulation;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import io.barnabas.broker.simulation.checkers.WatchedTopic;
import io.barnabas.broker.simulation.clients.Elector;
import io.barnabas.broker.simulation.clients.Reassigner;
import io.barnabas.broker.simulation.machines.Crash;

/** Scenarios in which replicas or the metadata lack what the store has. Each returns whether its situation arose. */
final class ReplicaScenarios {
    private static final long PRODUCER = 4_711L << 20;
    private static final int REMEMBERED_BATCHES = 5;

    private ReplicaScenarios() {}

    /** Replicas are new, have lost their disks, or were down while the leader deleted its local records. */
    static boolean newReplicas(TieringRun run) {
        run.createTopics((int) run.events.between(2, 3), Map.of("min.insync.replicas", "2"));
        run.load();
        run.time.passUpTo(2_000);
        run.disturb();
        for (var topic : run.topics()) {
            run.begin(new Reassigner(run.cluster, topic.name(), (int) run.events.between(1, 3)));
            run.begin(new Elector(run.cluster, topic.name(), (int) run.events.between(0, 2)));
        }
        run.plan(2, () -> run.cluster.crash(Crash.NEW_DISK, false));
        run.deleteRecords(run.events.chance(0.25) ? 2 : 0);
        var jumps = countJumps(run);
        run.time.pass(TieringRun.BUSY_MS);
        run.finish();
        return jumps.get() > 0;
    }

    /** Counts how often a replica is empty at a tiered end that it had not reached before. */
    private static AtomicInteger countJumps(TieringRun run) {
        var jumps = new AtomicInteger();
        var ends = new long[run.cluster.size() + 1];
        run.cluster.alwaysCheck(() -> {
            for (int nodeId = 1; nodeId < ends.length; nodeId++) {
                var replica = run.tiered().replica(nodeId);
                if (replica != null) {
                    var view = replica.log().view();
                    boolean isEmpty = view.localStartOffset() == view.logEndOffset();
                    jumps.addAndGet(isEmpty && view.logEndOffset() > ends[nodeId] ? 1 : 0);
                    ends[nodeId] = view.logEndOffset();
                }
            }
        });
        return jumps;
    }

    /** A producer repeats its last five batches at a leader that has never had them on its disk. */
    static boolean retryAtTheTieredEnd(TieringRun run) {
        run.createTopics(1, Map.of("min.insync.replicas", "1"));
        run.disturbStore();
        int count = (int) run.events.between(REMEMBERED_BATCHES, 12);
        for (int sequence = 0; sequence < count; sequence++) {
            for (var topic : run.topics()) {
                run.admin.write(topic, PRODUCER, sequence);
            }
        }
        run.produce();
        run.time.pass(run.events.between(1_000, 4_000));
        for (var topic : run.topics()) {
            run.admin.reassign(topic, topic.leader() % 3 + 1);
        }
        boolean lacksBatches = run.tiered().hasLog(run.tiered().leader(), view -> view.localStartOffset() >= count);
        for (int round = 0; round < 2; round++) {
            for (var topic : run.topics()) {
                for (int sequence = count - REMEMBERED_BATCHES; sequence < count; sequence++) {
                    long offset = run.admin.write(topic, PRODUCER, sequence);
                    topic.history().check(offset == sequence, "has stored batch " + sequence + " at " + offset);
                }
            }
            run.time.passUpTo(1_500);
            var leader = run.cluster.machine(run.tiered().leader());
            if (round == 0 && run.events.chance(0.5)) {
                run.cluster.crash(leader, Crash.KILL, false);
            } else if (round == 0) {
                leader.restart();
                run.await("the leader stops", () -> !leader.isUp() || !leader.isStopping());
            }
        }
        run.finish();
        return lacksBatches;
    }

    /** Two replicas take turns, so that each is elected without the records of the other. */
    static boolean uncleanElections(TieringRun run) {
        run.createTopics(2, Map.of("min.insync.replicas", "1", "unclean.leader.election.enable", "true"));
        for (var topic : run.topics()) {
            run.admin.reassign(topic, 1, 2);
        }
        run.load();
        run.transact();
        run.deleteRecords(run.events.chance(0.25) ? 3 : 0);
        run.disturbStore();
        run.time.passUpTo(2_000);
        run.beginLoss();
        var down = run.cluster.machine((int) run.events.between(1, 2));
        down.crash(Crash.KILL);
        boolean wasBehind = false;
        for (long turns = run.events.between(1, 3); turns > 0; turns--) {
            var up = run.cluster.machine(3 - down.nodeId());
            run.produce();
            run.await(
                    "the other replica leads alone",
                    () -> run.tiered().leader() == up.nodeId()
                            && run.tiered().image().isr().size() == 1);
            run.time.passUpTo(3_000);
            up.crash(run.events.chance(0.7) ? Crash.KILL : Crash.POWER_LOSS);
            down.start();
            int elected = down.nodeId();
            run.time.await("it has its log", () -> run.tiered().replica(elected) != null);
            wasBehind |= needsRestart(run.tiered(), elected);
            down = up;
        }
        run.time.passUpTo(5_000);
        down.start();
        run.finish();
        return wasBehind;
    }

    private static boolean needsRestart(WatchedTopic topic, int nodeId) {
        return topic.hasLog(
                nodeId, view -> view.logEndOffset() < topic.uploaded().pointer().endOffset());
    }

    /** The only replica loses records that it has uploaded. */
    static boolean powerLoss(TieringRun run) {
        run.createTopics(1, Map.of("internal.segment.bytes", run.number(500, 6_000)));
        run.load();
        run.transact();
        run.deleteRecords(run.events.chance(0.25) ? 3 : 0);
        run.disturbStore();
        boolean wasBehind = false;
        for (long times = run.events.between(2, 3); times > 0; times--) {
            run.time.passUpTo(2_000);
            if (run.events.chance(0.7)) {
                // Before the next roll flushes what was uploaded.
                long tieredEnd = run.tiered().uploaded().pointer().endOffset();
                long untilNs = run.events.nanoTime() + TimeUnit.SECONDS.toNanos(2);
                run.time.await(
                        "the leader uploads",
                        () -> run.tiered().uploaded().pointer().endOffset() > tieredEnd
                                || run.events.nanoTime() > untilNs);
            }
            run.cluster.crash(Crash.POWER_LOSS, true);
            run.time.await("it has its log", () -> run.tiered().replica(1) != null);
            wasBehind |= needsRestart(run.tiered(), 1);
        }
        run.finish();
        return wasBehind;
    }

    /** The controllers come back with a backup, whose pointer lacks uploads, or names some that are deleted. */
    static boolean metadataFromBackup(TieringRun run) {
        run.createTopics();
        run.produce();
        run.read();
        run.disturbStore();
        if (run.events.chance(0.5)) {
            run.deleteRecords(2);
        }
        var uploaded = run.tiered().uploaded();
        run.await("there is a pointer", () -> uploaded.pointer().exists());
        run.time.passUpTo(2_000);
        int length = run.cluster.quorum().committedAfter(0).size();
        long oldEnd = uploaded.pointer().endOffset();
        run.produce();
        run.time.pass(run.events.between(1_000, 4_000));
        run.time.await("all have followed the metadata further", () -> run.cluster.machines().stream()
                .allMatch(machine -> machine.node().storedIndex() > length));
        boolean needsUploads = run.tiered().allHave(view -> view.localStartOffset() > oldEnd);
        uploaded.awaitRecovery();
        run.cluster.abandonMetadata(length);
        run.time.pass(TieringRun.BUSY_MS);
        run.finish();
        return needsUploads;
    }
}
