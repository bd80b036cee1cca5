package io.barnabas.broker.simulation;

import java.nio.file.Path;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

import io.barnabas.broker.simulation.checkers.UnexpectedFailures;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedTime;
import io.barnabas.harness.NewSeeds;
import io.barnabas.harness.SeedRange;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Whole migrations with the real command lines, impolite applications, random permissions and faults, judged by {@link
 * MigrationPromises}. Beyond records and offsets, this must hold in each {@link MigrationRecipe}:
 *
 * <ul>
 *   <li>After a cut-over, the permissions of its stage and all logins are the source's, or the difference was accepted.
 *   <li>No command changes a permission on a moved topic, group or transactional id, or the password of their users.
 *   <li>No command undoes what an administrator has done to an ACL, a user, a quota or a config.
 *   <li>What has moved keeps its quotas and configs. The others follow the source, or the conflict was accepted.
 *   <li>A write block refuses no producer that has not paused for the quiet time, unless that was accepted.
 *   <li>No finding needs an acceptance unless the run has already given a cause for it.
 * </ul>
 *
 * <p>With {@code -DkeepGoing=true}, it lists all seeds that fail.
 */
@Tag("slow")
@Tag("suite-simulations")
class MigrationSimulation {
    private static final int FEW = 20;
    private static final int MANY = 300;
    private static final int BATCH = 12;

    @TempDir
    private static Path files;

    private record SeedOutcome(Set<MigrationSituation> arisen, long fingerprint) {}

    @Test
    void thePromisesHold() {
        var seeds = SeedRange.of(1, FEW);
        var outcomes = run(seeds);
        // Each change of the product gives a seed another run, so a rare situation may need some more seeds.
        while (outcomes.size() >= FEW && outcomes.size() < MANY && !isVaried(outcomes)) {
            seeds = new SeedRange(seeds.end(), 2);
            outcomes.addAll(run(seeds));
        }
        assertSituationsArise(outcomes, FEW);
    }

    @Test
    @Tag("long")
    void thePromisesHoldWithManySeeds() {
        var outcomes = new ConcurrentLinkedQueue<SeedOutcome>();
        NewSeeds.run(BATCH, seeds -> outcomes.addAll(run(seeds)));
        assertSituationsArise(outcomes, MANY);
    }

    @Test
    @Tag("long")
    void seedsThatOnceFailedPass() {
        runWithFaults(42); // A group without members outran the sync.
        runWithFaults(32); // The target granted a transactional id.
        runWithFaults(126); // An accepted conflict left a group open to everybody.
        runWithFaults(1_798_721_540_041L); // A killed start had created no ACLs.
        runWithFaults(1_798_722_227_016L); // A DENY at the target closed the transactional id of the second stage.
        runWithFaults(1_798_722_792_123L); // A download hung beyond the end of an outage.
        runWithFaults(1_798_723_616_367L); // A killed sync set a password after the next sync.
        runWithFaults(1_798_724_967_268L); // A group of the second stage was rebalancing, and had no offsets.
    }

    @Test
    void theSameSeedGivesTheSameRun() {
        SeedRange.of(1, 2).stream().forEach(seed -> assertEquals(run(seed), run(seed), "seed " + seed));
    }

    private static Collection<SeedOutcome> run(SeedRange seeds) {
        var outcomes = new ConcurrentLinkedQueue<SeedOutcome>();
        var failed = new ConcurrentLinkedQueue<Long>();
        Seeds.run(seeds, seed -> {
            try {
                outcomes.add(run(seed));
            } catch (AssertionError e) {
                if (!Boolean.getBoolean("keepGoing")) {
                    throw e;
                }
                failed.add(seed);
                e.printStackTrace(System.out);
            }
        });
        assertTrue(failed.isEmpty(), () -> failed.size() + " of " + seeds.count() + " seeds fail: " + failed);
        return outcomes;
    }

    /** With fewer than enough seeds, a situation may stay away by chance. */
    private static void assertSituationsArise(Collection<SeedOutcome> outcomes, int enough) {
        var tally = "Of " + outcomes.size() + " runs: " + runsBySituation(outcomes);
        System.out.println(tally);
        assertTrue(outcomes.size() < enough || isVaried(outcomes), tally);
    }

    /** Acceptances excuse harms, so a quarter of all runs must do without, and most that have no cause for conflicts. */
    private static boolean isVaried(Collection<SeedOutcome> outcomes) {
        var plain = outcomes.stream()
                .filter(outcome -> !outcome.arisen.contains(MigrationSituation.CHANGES_MAY_CONFLICT))
                .toList();
        return !runsBySituation(outcomes).containsValue(0)
                && 4 * runsBySituation(outcomes).get(MigrationSituation.NOTHING_ACCEPTED) > outcomes.size()
                && 2 * runsBySituation(plain).get(MigrationSituation.NOTHING_ACCEPTED) > plain.size();
    }

    private static Map<MigrationSituation, Integer> runsBySituation(Collection<SeedOutcome> outcomes) {
        var runs = new EnumMap<MigrationSituation, Integer>(MigrationSituation.class);
        EnumSet.allOf(MigrationSituation.class).forEach(situation -> runs.put(situation, 0));
        outcomes.forEach(outcome -> outcome.arisen.forEach(situation -> runs.merge(situation, 1, Integer::sum)));
        return runs;
    }

    private static SeedOutcome run(long seed) {
        return run(seed, /* isOrderly= */ seed % 4 == 3);
    }

    /** Runs the seed with interruptions and ACL changes. {@link #run(long)} leaves them out for every fourth seed. */
    private static void runWithFaults(long seed) {
        run(seed, /* isOrderly= */ false);
    }

    private static SeedOutcome run(long seed, boolean isOrderly) {
        var events = new EventQueue(seed, Integer.MAX_VALUE);
        try (var failures = new UnexpectedFailures(!SeedRange.isOneChosen())) {
            var arisen = new WholeMigration(
                            new SimulatedTime(events, failures),
                            MigrationRecipe.of(seed, events, isOrderly),
                            files.resolve("passwords-" + seed))
                    .run();
            return new SeedOutcome(arisen, events.fingerprint());
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError("Seed " + seed + " fails: " + e.getMessage() + "\n" + events.history(), e);
        }
    }
}
