package io.barnabas.harness;

import java.util.stream.LongStream;

/** The seeds of a simulation. {@code -Dseed=N} chooses one, and {@code -Dfrom=N} and {@code -Dseeds=N} others. */
public record SeedRange(long first, int count) {
    /** The seeds of a quick test. */
    public static SeedRange of(long first, int count) {
        var only = Long.getLong("seed");
        return only != null
                ? new SeedRange(only, 1)
                : new SeedRange(Long.getLong("from", first), Integer.getInteger("seeds", count));
    }

    /**
     * The seeds of a long test.
     *
     * @param inCi how many it runs in CI, where each commit has seeds of its own
     */
    public static SeedRange many(long first, int count, int inCi) {
        return RotationShare.current()
                .map(rotation -> of(rotation.seed(), inCi))
                .orElseGet(() -> of(first, count));
    }

    public LongStream stream() {
        return LongStream.range(first, first + count);
    }

    public long end() {
        return first + count;
    }
}
