package io.barnabas.broker.simulation;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.LongStream;

import io.barnabas.harness.NewSeeds;
import io.barnabas.harness.SeedRange;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Runs clusters in which each seed turns on a random subset of all {@link Ingredient}s. An acknowledged record may
 * disappear only if no disk and no object has it any more ({@link DestroyedRecords}), deleted keys stay deleted, and the
 * cluster heals when the faults end. Backups keep their promises ({@link BackupPromises}), and so does the schema
 * registry ({@link RegistryLedger}).
 */
@Tag("suite-simulations")
class EverythingSimulation {
    private static final int FEW = 20;
    /** Each change of the broker gives a seed another run, so a rare pair may need some more seeds. */
    private static final int MAX_EXTRA = 100;

    private final IngredientPairs pairs = new IngredientPairs();
    private final Map<Long, AssertionError> failed = new ConcurrentSkipListMap<>();

    @Test
    void nothingIsLostWhileADiskHasIt() {
        var seeds = SeedRange.of(1, FEW);
        Seeds.run(seeds, this::tryOut);
        conclude(seeds.end());
    }

    /** Runs for {@code -Dminutes}, from a new seed or from {@code -Dfrom}. */
    @Test
    @Tag("long")
    void nothingIsLostWithNewSeeds() {
        var seeds = SeedRange.of(NewSeeds.first(), Integer.MAX_VALUE);
        System.out.println("The first seed is " + seeds.first());
        Seeds.run(seeds, NewSeeds.startBudget(), this::tryOut);
        conclude(seeds.end());
    }

    /**
     * The first three brought deleted keys back, and the last lost a batch in the middle of a compacted log. In the
     * others, reassignments and jobs meet a crash.
     */
    @Test
    void seedsThatOnceFailedPass() {
        LongStream.of(34, 39, 56, 1178, 1229, 2086, 1_798_685_894_352L, 1_798_685_894_500L, 3058)
                .forEach(seed -> run(
                        seed,
                        Set.of(
                                Ingredient.BACKUPS,
                                Ingredient.RESTORES,
                                Ingredient.DAMAGED_OBJECTS,
                                Ingredient.FAULT_RULES,
                                Ingredient.SCHEMAS)));
    }

    /** An elected leader needed objects that the store had lost. In the last, an operator replaced a repair. */
    @Test
    void seedsWithBackupsThatOnceFailedPass() {
        LongStream.of(1, 6, 63, 1_798_698_596_163L, 72)
                .forEach(seed -> run(seed, Set.of(Ingredient.SCHEMAS, Ingredient.FAULT_RULES)));
    }

    @Test
    void theSameSeedGivesTheSameRun() {
        SeedRange.of(1, 2).stream().forEach(seed -> assertEquals(run(seed), run(seed), "seed " + seed));
    }

    private void conclude(long nextSeed) {
        boolean needsPairs = Long.getLong("seed") == null && System.getProperty("ingredients") == null;
        for (int i = 0;
                needsPairs
                        && i < MAX_EXTRA
                        && failed.isEmpty()
                        && !pairs.neverMet().isEmpty();
                i++) {
            tryOut(nextSeed + i);
        }
        System.out.println(pairs);
        if (!failed.isEmpty()) {
            throw new AssertionError(
                    "These seeds failed: " + failed.keySet(),
                    failed.values().iterator().next());
        }
        if (needsPairs) {
            assertEquals(List.of(), pairs.neverMet(), "Pairs that never met");
        }
    }

    /** With {@code -Dwith=BACKUPS}, for example, only the seeds with that ingredient run. */
    private void tryOut(long seed) {
        var wanted = System.getProperty("with");
        if (wanted != null && !new Recipe(new EventQueue(seed), Set.of()).has(Ingredient.valueOf(wanted))) {
            return;
        }
        try {
            run(seed);
        } catch (AssertionError e) {
            failed.put(seed, e);
            System.out.println("Seed " + seed + " failed: " + e.getCause());
        }
    }

    private long run(long seed) {
        return run(seed, Set.of());
    }

    /**
     * Returns a number that differs for runs that differ in any event.
     *
     * @param withheld ingredients that are younger than a fixed seed, and would give it another recipe
     */
    private long run(long seed, Set<Ingredient> withheld) {
        boolean only = Long.getLong("seed") != null;
        var events = new EventQueue(seed, Integer.MAX_VALUE);
        var recipe = new Recipe(events, withheld);
        try (var failures = new UnexpectedFailures(!only)) {
            if (only) {
                failures.logTo(events);
            }
            new EverythingRun(new SimulatedTime(events, failures), recipe).run();
            if (only) {
                System.out.println(events.history());
            }
            return events.fingerprint();
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(
                    "Run it again with: bin/test EverythingSimulation#nothingIsLostWhileADiskHasIt -Dseed=" + seed
                            + "\nIts history is in " + save(seed, recipe + "\n" + events.history(), e),
                    e);
        } finally {
            pairs.add(recipe.arisen());
        }
    }

    private static Path save(long seed, String history, Throwable failure) {
        var file = Path.of("target", "everything-" + seed + ".log").toAbsolutePath();
        try (var out = new PrintWriter(Files.newBufferedWriter(file))) {
            out.println(history);
            failure.printStackTrace(out);
            return file;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
