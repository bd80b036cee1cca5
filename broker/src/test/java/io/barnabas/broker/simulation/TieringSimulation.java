package io.barnabas.broker.simulation;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import java.util.stream.LongStream;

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
 * Runs a tiered topic beside a plain one, with a store that fails in every way. It checks what decision 52 says must hold.
 * A seed determines the scenario, its timing and its faults. The README of this module has the command for many seeds.
 */
@Tag("suite-simulations")
@Tag("slow")
class TieringSimulation {
    private static final int FEW = Scenario.values().length;
    /** So many seeds may pass before a situation arises. */
    private static final int TRIES = 10;

    private static final int MANY = 10_000;
    /** For a scenario that needs no certain size: one node, and sometimes three. */
    private static final int ANY = 0;

    /** The scenarios, with the number of nodes. */
    @SuppressWarnings("ImmutableEnumChecker") // The scripts are static methods.
    private enum Scenario {
        KILLS_AT_CALLS(ANY, StoreScenarios::killsAtCalls),
        DEPOSED_LEADER(3, StoreScenarios::deposedLeader),
        LATE_ABORTS(ANY, StoreScenarios::lateAborts),
        STORE_IS_DOWN(ANY, StoreScenarios::storeIsDown),
        LOST_OBJECT(1, StoreScenarios::lostObject),
        MANY_UPLOADS(1, StoreScenarios::manyUploads),
        SHARE_GROUP(ANY, StoreScenarios::shareGroup),
        NEW_REPLICAS(3, ReplicaScenarios::newReplicas),
        RETRY_AT_THE_TIERED_END(3, ReplicaScenarios::retryAtTheTieredEnd),
        UNCLEAN_ELECTIONS(3, ReplicaScenarios::uncleanElections),
        POWER_LOSS(1, ReplicaScenarios::powerLoss),
        METADATA_FROM_BACKUP(ANY, ReplicaScenarios::metadataFromBackup),
        DELETE_RECORDS(ANY, DeletionScenarios::deleteRecords),
        RETENTION_BY_TIME(ANY, DeletionScenarios::retentionByTime),
        RETENTION_BY_SIZE(ANY, DeletionScenarios::retentionBySize),
        OFF_AND_ON(ANY, DeletionScenarios::offAndOn),
        TOPIC_DELETION(ANY, DeletionScenarios::topicDeletion),
        COMPACTED_AND_REBUILT(3, CompactionScenarios::rebuiltFromTheStore),
        DOWNLOAD_IS_CUT_SHORT(3, CompactionScenarios::downloadIsCutShort),
        COMPACTED_BEFORE_THE_STORE_WORKS(3, CompactionScenarios::storeBeginsLate),
        BACKUPS_PROTECT_THEIR_OBJECTS(
                ANY, BackupScenarios::backupsProtectTheirObjects, Map.of("remote.backup.interval.ms", "1500")),
        // The backup that is restored must outlive the repetitions of the command.
        RESTORE(
                ANY,
                BackupScenarios::restore,
                Map.of("remote.backup.interval.ms", "2500", "remote.delete.delay.ms", "600000")),
        APPLICATION_GOES_ON(
                ANY,
                BackupScenarios::applicationGoesOn,
                Map.of("remote.backup.interval.ms", "1000", "remote.delete.delay.ms", "600000")),
        COMPACTED_AND_RESTORED(
                3, BackupScenarios::compactedTopicIsRestored, Map.of("remote.delete.delay.ms", "600000"));

        private final int size;
        private final Predicate<TieringRun> script;

        private final Map<String, String> settings;

        Scenario(int size, Predicate<TieringRun> script) {
            this(size, script, Map.of());
        }

        Scenario(int size, Predicate<TieringRun> script, Map<String, String> settings) {
            this.settings = settings;
            this.size = size;
            this.script = script;
        }

        /** The system property {@code scenario} gives all seeds the same one. */
        static Scenario of(long seed) {
            var only = System.getProperty("scenario");
            if (only != null) {
                return valueOf(only);
            }
            var next = values()[Math.floorMod(seed, values().length)];
            // It costs five times as much as the others, and varies little.
            boolean isSkipped = next == MANY_UPLOADS && Math.floorMod(seed / values().length, 8) != 0;
            return isSkipped ? POWER_LOSS : next;
        }
    }

    /** @param arose whether the situation that the scenario is about really came about */
    private record Outcome(Scenario scenario, boolean arose, long fingerprint) {}

    @Test
    void tieringLosesNothing() {
        var outcomes = run(SeedRange.of(0, FEW));
        // Each change of the broker gives a seed another run, so a single one may miss its situation.
        for (var scenario : SeedRange.isOneChosen()
                ? List.<Scenario>of()
                : outcomes.stream().map(Outcome::scenario).distinct().toList()) {
            assertTrue(
                    outcomes.stream().anyMatch(outcome -> outcome.scenario == scenario && outcome.arose)
                            || LongStream.range(FEW, FEW + TRIES).anyMatch(seed -> run(seed, scenario).arose),
                    scenario + " never arose");
        }
    }

    @Test
    @Tag("long")
    void tieringLosesNothingWithManySeeds() {
        var outcomes = new ConcurrentLinkedQueue<Outcome>();
        NewSeeds.run(FEW, seeds -> outcomes.addAll(run(seeds)));
        // With fewer seeds, a scenario may stay away by chance. The fixed seeds show that it arises.
        if (outcomes.size() >= MANY) {
            assertScenariosArise(outcomes);
        }
    }

    /** With this seed, the store fails so often that a download which begins again at each failure never ends. */
    @Test
    void aCompactedLogIsRestoredFromAStoreThatOftenFails() {
        assertTrue(run(40, Scenario.COMPACTED_AND_RESTORED).arose);
    }

    @Test
    void theSameSeedGivesTheSameRun() {
        SeedRange.of(List.of(Scenario.values()).indexOf(Scenario.NEW_REPLICAS), 1).stream()
                .forEach(seed -> assertEquals(run(seed), run(seed), "seed " + seed));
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
        var rare = new ArrayList<String>();
        for (var scenario : Scenario.values()) {
            var runs = outcomes.stream()
                    .filter(outcome -> outcome.scenario == scenario)
                    .toList();
            long arose = runs.stream().filter(Outcome::arose).count();
            var tally = scenario + " arose in " + arose + " of " + runs.size() + " runs";
            System.out.println(tally);
            if (2 * arose < runs.size()) {
                rare.add(tally);
            }
        }
        assertEquals(List.of(), rare);
    }

    private static Outcome run(long seed) {
        return run(seed, Scenario.of(seed));
    }

    private static Outcome run(long seed, Scenario scenario) {
        boolean only = SeedRange.isOneChosen();
        var events = only ? new EventQueue(seed, Integer.MAX_VALUE) : new EventQueue(seed);
        try (var failures = new UnexpectedFailures(!only)) {
            int size = scenario.size != ANY ? scenario.size : events.chance(0.25) ? 3 : 1;
            var time = new SimulatedTime(events, failures);
            boolean arose = scenario.script.test(
                    size > 1 && scenario.settings.containsKey("remote.delete.delay.ms")
                            ? new TieringRun(time, size, TieringRun.withHastyNode(events, size, scenario.settings))
                            : new TieringRun(time, size, scenario.settings));
            if (only) {
                System.out.println(events.history());
            }
            return new Outcome(scenario, arose, events.fingerprint());
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(
                    "Seed " + seed + " fails with -Dscenario=" + scenario + "\n" + events.history(), e);
        }
    }
}
