package io.barnabas.broker.simulation;

import java.util.Map;

import io.barnabas.broker.simulation.clients.Application;
import io.barnabas.broker.simulation.machines.Crash;
import io.barnabas.protocol.TopicPartition;

/** The source changes its leader epoch during the copy. A scenario returns false if its seed missed the event. */
final class EpochScenarios {
    private static final int HIGH_EPOCH = 50;

    private EpochScenarios() {}

    /** The leaders of both clusters die, and a follower has a later epoch of the source than its new leader. */
    static boolean followerAheadOfItsLeader(MirrorRun run) {
        var place = run.runApplication(Map.of());
        run.operator.start();
        run.application().stopWriting();
        run.awaitCopy(place);
        run.target.awaitRest();
        var source = run.source;
        int epoch = source.partition(place).leaderEpoch();
        source.crash(source.partition(place).leader(), Crash.KILL);
        run.time.poll(
                "the source has a new leader",
                () -> source.partition(place).leaderEpoch() > epoch && source.highWatermark(place) >= 0);

        // The controller elects the first replica that is in sync.
        var target = run.target;
        int leader = target.partition(place).leader();
        var followers = target.partition(place).replicas().stream()
                .filter(node -> node != leader)
                .toList();
        int heir = followers.get(0);
        int other = followers.get(1);
        target.cluster.network().cut(leader, heir);
        long end = run.application().producer().write(place, "key2");
        run.time.await(
                "a follower has the new epoch",
                () -> target.log(other, place).orElseThrow().view().logEndOffset() >= end);
        run.faults.beginOutage();
        target.crash(leader, Crash.KILL);
        run.time.await(
                "the target has a new leader", () -> target.partition(place).leader() != leader);
        boolean arose = target.partition(place).leader() == heir
                && latestEpoch(target, other, place) > latestEpoch(target, heir, place);
        target.cluster.network().heal();
        run.events.afterMs(run.events.between(0, 500), run.faults::endOutage);
        run.application().run();
        run.moveAmongFaults();
        return arose;
    }

    private static int latestEpoch(Site site, int node, TopicPartition place) {
        return site.log(node, place).orElseThrow().latestEpoch().orElse(-1);
    }

    /** A group has committed in a high epoch, which the source may reach only after the mirror has begun. */
    static boolean offsetsOfHighEpoch(MirrorRun run) {
        var place = run.runApplication(Map.of());
        raiseEpoch(run, place, run.events.chance(0.8) ? HIGH_EPOCH : (int) run.events.between(0, HIGH_EPOCH));
        run.operator.start();
        raiseEpoch(run, place, HIGH_EPOCH);
        run.application().stopWriting();
        run.application().stopReading();
        run.application().producer().write(place, "key2");
        run.source.awaitRest();
        run.application().readAll(place);
        run.application().run();
        run.moveAmongFaults();
        return Application.committedAt(run.target, place).epoch() >= HIGH_EPOCH;
    }

    private static void raiseEpoch(MirrorRun run, TopicPartition place, int epoch) {
        while (run.source.partition(place).leaderEpoch() < epoch) {
            run.source.rotateLeader(place);
        }
    }

    /** A leader is cut off from its own cluster but not from the source, and goes on copying after it is deposed. */
    static boolean deposedLeaderFetches(MirrorRun run) {
        var place = run.runApplication(Map.of());
        run.operator.start();
        run.awaitCopy(place);
        run.operator.expectFailures();
        var target = run.target;
        int deposed = target.partition(place).leader();
        var log = target.log(deposed, place).orElseThrow();
        run.application().stopWriting();
        target.cluster.network().isolate(deposed);
        run.time.poll("another node leads", () -> target.partition(place).leader() != deposed);
        long end = run.application().producer().write(place, "key2");
        run.awaitCopy(place);
        run.application().run();
        run.time.passUpTo(1_000);
        boolean arose = log.view().logEndOffset() >= end;
        // It may learn of its successor before, during or after the cut-over.
        run.events.afterMs(run.events.between(0, 6_000), target.cluster.network()::heal);
        run.cutOver();
        run.finish();
        return arose;
    }
}
