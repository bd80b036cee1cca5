package io.barnabas.broker.simulation.everything;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.barnabas.broker.simulation.Seeds;
import io.barnabas.broker.simulation.checkers.DestroyedRecords;
import io.barnabas.broker.simulation.checkers.Losses;
import io.barnabas.broker.simulation.checkers.UnexpectedFailures;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedTime;
import io.barnabas.harness.NewSeeds;
import io.barnabas.harness.SeedRange;
import io.barnabas.harness.TestSize;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Runs clusters in which each seed turns on a random subset of all {@link Ingredient}s. An acknowledged record may
 * disappear only if no disk and no object has it any more ({@link DestroyedRecords}), and such a loss excuses only the work
 * that it has touched ({@link Losses}). The cluster heals when the faults end. {@code bin/bugs} measures which bugs it finds.
 */
@Tag("suite-simulations")
class EverythingSimulation {
    private static final int FEW = 40;
    private static final int SINGLE_NODES = 200;
    /** Each change of the broker gives a seed another run, so a rare pair may need some more seeds. */
    private static final int MAX_EXTRA = 30;

    private static final int CANDIDATES_FOR_AN_EXTRA = 400;

    private final IngredientPairs pairs = new IngredientPairs();
    private final Map<Moment, Integer> ambushed = new ConcurrentSkipListMap<>();

    /** Stops at the first seed that fails. */
    @Test
    void nothingIsLostWhileADiskHasIt() {
        var seeds = SeedRange.of(1, TestSize.of(FEW, 1));
        Seeds.run(seeds, this::run);
        if (!TestSize.isSmall() && Integer.getInteger("seeds") == null) {
            checkVariety(seeds.end());
        }
    }

    @Test
    void aSingleNodeKeepsEachIntactBatch() {
        Seeds.run(SeedRange.of(1, TestSize.of(SINGLE_NODES, 3)), EverythingSimulation::runSingleNode);
    }

    @Test
    void aStartFlushesWhatALostJournalHad() {
        Seeds.run(SeedRange.of(1, 5), seed -> runSingleNode(seed, SingleNodeRun::loseJournalAndThenPower));
    }

    @Test
    @Tag("long")
    void aSingleNodeKeepsEachIntactBatchWithNewSeeds() {
        runAll(SeedRange.of(NewSeeds.first(), Integer.MAX_VALUE), EverythingSimulation::runSingleNode);
    }

    /** Runs for {@code -Dminutes}, from a new seed or from {@code -Dfrom}. It goes on after a failure. */
    @Test
    @Tag("long")
    void nothingIsLostWithNewSeeds() {
        var seeds = SeedRange.of(NewSeeds.first(), Integer.MAX_VALUE);
        runAll(seeds, this::runIfWanted);
        if (Integer.getInteger("seeds") == null) {
            checkVariety(seeds.end());
        }
    }

    private static void runAll(SeedRange seeds, LongConsumer run) {
        var failed = new ConcurrentSkipListMap<Long, AssertionError>();
        System.out.println("The first seed is " + seeds.first());
        Seeds.run(seeds, NewSeeds.startBudget(), seed -> {
            try {
                run.accept(seed);
            } catch (AssertionError e) {
                failed.put(seed, e);
                System.out.println("Seed " + seed + " failed: " + e.getCause());
            }
        });
        if (!failed.isEmpty()) {
            var first = failed.firstEntry().getValue();
            throw new AssertionError(first.getMessage() + "\nAll that failed: " + failed.keySet(), first.getCause());
        }
    }

    @Test
    @Tag("slow")
    void theSameSeedGivesTheSameRun() {
        SeedRange.of(1, 6).stream().forEach(seed -> assertEquals(run(seed), run(seed), "seed " + seed));
    }

    /** Adds the seeds that promise most, until each pair of ingredients has met and each moment has had its fault. */
    private void checkVariety(long firstSeed) {
        if (Stream.of("seed", "ingredients", "with").anyMatch(name -> System.getProperty(name) != null)) {
            return;
        }
        for (int i = 0;
                i < MAX_EXTRA && !(pairs.missing().isEmpty() && neverAmbushed().isEmpty());
                i++) {
            var missing = pairs.missing();
            long first = firstSeed + (long) i * CANDIDATES_FOR_AN_EXTRA;
            run(LongStream.range(first, first + CANDIDATES_FOR_AN_EXTRA)
                    .boxed()
                    .max(Comparator.comparingLong(seed -> promise(recipeOf(seed), missing)))
                    .orElseThrow());
        }
        System.out.println(pairs + "\nRuns with a fault at each moment: " + ambushed);
        assertEquals(List.of(), pairs.missing(), "Pairs that never met");
        assertEquals(List.of(), neverAmbushed(), "Moments that no fault has hit");
    }

    private long promise(Recipe recipe, List<List<Ingredient>> missing) {
        long moments = neverAmbushed().stream()
                .filter(moment -> recipe.has(Ingredient.AMBUSHES) && moment.canArise(recipe))
                .count();
        return missing.stream().filter(recipe.chosen()::containsAll).count() + moments * recipe.intensity();
    }

    private List<Moment> neverAmbushed() {
        return Stream.of(Moment.values())
                .filter(moment -> !ambushed.containsKey(moment))
                .toList();
    }

    private static Recipe recipeOf(long seed) {
        return new Recipe(new EventQueue(seed), Focus.ofSeed(seed));
    }

    /** With {@code -Dwith=BACKUPS}, for example, only the seeds with that ingredient run. */
    private void runIfWanted(long seed) {
        var wanted = System.getProperty("with");
        if (wanted == null || recipeOf(seed).has(Ingredient.valueOf(wanted))) {
            run(seed);
        }
    }

    /** Returns a number that differs for runs that differ in any event. */
    private long run(long seed) {
        var events = new EventQueue(seed, Integer.MAX_VALUE);
        var recipe = new Recipe(events, Focus.ofSeed(seed));
        simulate(seed, events, recipe.toString(), time -> {
            var run = new EverythingRun(time, recipe);
            run.run();
            System.out.println("Seed " + seed + " (" + Focus.ofSeed(seed) + ") " + run.losses());
        });
        pairs.add(recipe.arisen());
        recipe.ambushed().forEach(moment -> ambushed.merge(moment, 1, Integer::sum));
        return events.fingerprint();
    }

    private static void runSingleNode(long seed) {
        runSingleNode(seed, SingleNodeRun::run);
    }

    private static void runSingleNode(long seed, Consumer<SingleNodeRun> run) {
        simulate(
                seed,
                new EventQueue(seed, Integer.MAX_VALUE),
                "A single node",
                time -> run.accept(new SingleNodeRun(time)));
    }

    private static void simulate(long seed, EventQueue events, String title, Consumer<SimulatedTime> run) {
        boolean only = SeedRange.isOneChosen();
        try (var failures = new UnexpectedFailures(!only)) {
            if (only) {
                failures.logTo(events);
            }
            run.accept(new SimulatedTime(events, failures));
            if (only) {
                System.out.println(events.history());
            }
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(
                    "Failed with seed " + seed + ". Its history is in "
                            + save(seed, title + "\n" + events.history(), e),
                    e);
        }
    }

    private static Path save(long seed, String history, Throwable failure) {
        var file = Path.of(System.getProperty("test.reports", "target"), "everything-" + seed + ".log")
                .toAbsolutePath();
        try (var out = new PrintWriter(Files.newBufferedWriter(file))) {
            out.println(history);
            failure.printStackTrace(out);
            return file;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
