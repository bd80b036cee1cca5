package io.barnabas.broker.simulation;

import java.util.Collection;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

import io.barnabas.broker.simulation.checkers.UnexpectedFailures;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedTime;
import io.barnabas.harness.NewSeeds;
import io.barnabas.harness.SeedRange;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Moves one simulated cluster to another with the real commands. A seed determines the scenario, its timing and its
 * faults. The README of the broker has the command for many seeds.
 */
@Tag("suite-simulations")
@Tag("slow")
class MirrorSimulation {
    private static final int FEW = 2 * Scenario.values().length;
    private static final int MANY = 10_000;
    private static final long SEED_WITH_KILLS = 18;
    /** For a cluster of which a scenario needs no certain size: one node, and sometimes three. */
    private static final int ANY = 0;

    /** The scenarios, with the nodes of the source and of the target. */
    @SuppressWarnings("ImmutableEnumChecker") // The scripts are static methods.
    private enum Scenario {
        FOLLOWER_AHEAD_OF_ITS_LEADER(ANY, 3, EpochScenarios::followerAheadOfItsLeader),
        OFFSETS_OF_HIGH_EPOCH(2, ANY, EpochScenarios::offsetsOfHighEpoch),
        DEPOSED_LEADER_FETCHES(ANY, 3, EpochScenarios::deposedLeaderFetches),
        FIRST_PRODUCERS_OF_BOTH_CLUSTERS(ANY, ANY, ProducerScenarios::firstProducersOfBothClusters),
        RETRY_ACROSS_THE_CUT_OVER(ANY, ANY, ProducerScenarios::retryAcrossTheCutOver),
        OPEN_TRANSACTION(ANY, ANY, ProducerScenarios::openTransaction),
        SOURCE_DIES_BETWEEN_MARKERS(2, ANY, ProducerScenarios::sourceDiesBetweenMarkers),
        BOTH_SIDES_COMPACT(ANY, ANY, CleanupScenarios::bothSidesCompact),
        TOMBSTONE_EXPIRES(1, ANY, CleanupScenarios::tombstoneExpires),
        ABORT_MARKER_EXPIRES(1, ANY, CleanupScenarios::abortMarkerExpires),
        EMPTY_PARTITION(ANY, ANY, CleanupScenarios::emptyPartition),
        LOG_START_INSIDE_BATCH(ANY, ANY, CleanupScenarios::logStartInsideBatch),
        RETENTION_OVERTAKES_THE_COPY(ANY, ANY, CleanupScenarios::retentionOvertakesTheCopy),
        UNCLEAN_ELECTION(3, 3, SourceScenarios::uncleanElection),
        TOPIC_IS_DELETED(ANY, ANY, SourceScenarios::topicIsDeleted),
        TOPIC_IS_RECREATED_LONGER(ANY, ANY, SourceScenarios::topicIsRecreatedLonger),
        TOPIC_GETS_PARTITION(ANY, ANY, SourceScenarios::topicGetsPartition),
        ADDRESS_LEADS_ELSEWHERE(1, ANY, SourceScenarios::addressLeadsElsewhere),
        COMMANDS_ARE_KILLED(ANY, ANY, CommandScenarios::commandsAreKilled),
        NODE_DIES_DURING_CUT_OVER(ANY, 3, CommandScenarios::nodeDiesDuringCutOver),
        LATE_WRITE_AT_THE_SOURCE(ANY, ANY, CommandScenarios::lateWriteAtTheSource);

        private final int sourceSize;
        private final int targetSize;
        private final Predicate<MirrorRun> script;

        Scenario(int sourceSize, int targetSize, Predicate<MirrorRun> script) {
            this.sourceSize = sourceSize;
            this.targetSize = targetSize;
            this.script = script;
        }

        static Scenario of(long seed) {
            return values()[Math.floorMod(seed, values().length)];
        }
    }

    /** @param arose whether the situation that the scenario is about really came about */
    private record Outcome(Scenario scenario, boolean arose, boolean hasUploads, long fingerprint) {}

    @Test
    void aMigrationLosesNothing() {
        assertScenariosArise(run(SeedRange.of(1, FEW)));
    }

    @Test
    @Tag("long")
    void aMigrationLosesNothingWithManySeeds() {
        var outcomes = new ConcurrentLinkedQueue<Outcome>();
        NewSeeds.run(FEW, seeds -> outcomes.addAll(run(seeds)));
        // With fewer seeds, a scenario may stay away by chance. The fixed seeds show that it arises.
        if (outcomes.size() >= MANY) {
            assertScenariosArise(outcomes);
        }
    }

    /** Some scenarios look for their situation on the disks, so this does not count them. */
    @Test
    @Tag("long")
    void aMigrationIntoTieredTopicsLosesNothing() {
        var uploads = new AtomicInteger();
        NewSeeds.run(FEW / 2, seeds -> Seeds.run(seeds, seed -> uploads.addAndGet(run(seed, true).hasUploads ? 1 : 0)));
        assertTrue(uploads.get() > 0, "No copy was uploaded");
    }

    @Test
    void theSameSeedGivesTheSameRun() {
        long seed = SeedRange.single(SEED_WITH_KILLS);
        assertEquals(run(seed), run(seed));
    }

    private static Collection<Outcome> run(SeedRange seeds) {
        var outcomes = new ConcurrentLinkedQueue<Outcome>();
        Seeds.run(seeds, seed -> outcomes.add(run(seed)));
        return outcomes;
    }

    private static void assertScenariosArise(Collection<Outcome> outcomes) {
        if (SeedRange.isOneChosen()) {
            return;
        }
        for (var scenario : Scenario.values()) {
            var runs = outcomes.stream()
                    .filter(outcome -> outcome.scenario == scenario)
                    .toList();
            long arose = runs.stream().filter(Outcome::arose).count();
            var tally = scenario + " arose in " + arose + " of " + runs.size() + " runs";
            System.out.println(tally);
            assertTrue(2 * arose >= runs.size(), tally);
        }
    }

    private static Outcome run(long seed) {
        return run(seed, false);
    }

    private static Outcome run(long seed, boolean isTiered) {
        boolean only = SeedRange.isOneChosen();
        var scenario = Scenario.of(seed);
        var events = new EventQueue(seed);
        try (var failures = new UnexpectedFailures(!only)) {
            var time = new SimulatedTime(events, failures);
            var run =
                    new MirrorRun(time, size(events, scenario.sourceSize), size(events, scenario.targetSize), isTiered);
            boolean arose = scenario.script.test(run);
            if (only) {
                System.out.println(events.history());
            }
            boolean hasUploads = run.target.cluster.newestImage().tiers().all().anyMatch(each -> each.getValue()
                    .hasRecords());
            return new Outcome(scenario, arose, hasUploads, events.fingerprint());
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(scenario + " failed with seed " + seed + "\n" + events.history(), e);
        }
    }

    private static int size(EventQueue events, int wanted) {
        if (wanted != ANY) {
            return wanted;
        }
        return events.chance(0.25) ? 3 : 1;
    }
}
