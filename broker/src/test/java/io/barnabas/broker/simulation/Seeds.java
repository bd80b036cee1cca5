package io.barnabas.broker.simulation;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

import io.barnabas.harness.SeedRange;

/** Runs a simulation with many seeds. Each run uses one thread, and as many run in parallel as there are processors. */
public final class Seeds {
    private Seeds() {}

    /** Stops and throws when a run fails. */
    public static void run(SeedRange seeds, LongConsumer simulation) {
        run(seeds, () -> true, simulation);
    }

    /** Like the other method, but begins a seed only while there is time. */
    public static void run(SeedRange seeds, BooleanSupplier hasTime, LongConsumer simulation) {
        int threads = Math.min(seeds.count(), Runtime.getRuntime().availableProcessors());
        var next = new AtomicLong(seeds.first());
        var pool = Executors.newFixedThreadPool(threads);
        try {
            CompletableFuture.allOf(IntStream.range(0, threads)
                            .mapToObj(thread -> CompletableFuture.runAsync(
                                    () -> runSome(next, seeds.end(), hasTime, simulation), pool))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof Error failure) {
                throw failure;
            }
            throw e;
        } finally {
            pool.shutdown();
        }
    }

    private static void runSome(AtomicLong next, long end, BooleanSupplier hasTime, LongConsumer simulation) {
        try {
            for (long seed = next.getAndIncrement();
                    seed < end && hasTime.getAsBoolean();
                    seed = next.getAndIncrement()) {
                simulation.accept(seed);
            }
        } catch (Throwable e) {
            next.set(end);
            throw e;
        }
    }
}
