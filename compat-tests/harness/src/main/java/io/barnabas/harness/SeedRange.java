package io.barnabas.harness;

import java.util.stream.LongStream;

/** The seeds of a simulation. {@code -Dseed=N} chooses one, and {@code -Dfrom=N} and {@code -Dseeds=N} others. */
public record SeedRange(long first, int count) {
    /** A test of one seed. */
    @FunctionalInterface
    public interface SeededTest {
        void run(long seed) throws Exception;
    }

    public static SeedRange of(long first, int count) {
        var only = Long.getLong("seed");
        return only != null
                ? new SeedRange(only, 1)
                : new SeedRange(Long.getLong("from", first), Integer.getInteger("seeds", count));
    }

    /** The seed of a test that always has the same one, unless {@code -Dseed=N} chooses another. */
    public static long single(long usual) {
        return Long.getLong("seed", usual);
    }

    /** Whether {@code -Dseed=N} repeats one run. It may then log more, and cannot show what many seeds show together. */
    public static boolean isOneChosen() {
        return Long.getLong("seed") != null;
    }

    /** Ends at the first failure, and names its seed, so that {@link FailureReport} prints the command that repeats it. */
    public void forEach(SeededTest test) {
        for (long seed = first; seed < end(); seed++) {
            try {
                test.run(seed);
            } catch (Exception | AssertionError e) {
                throw new AssertionError("Seed " + seed + " fails", e);
            }
        }
    }

    public LongStream stream() {
        return LongStream.range(first, first + count);
    }

    public long end() {
        return first + count;
    }
}
