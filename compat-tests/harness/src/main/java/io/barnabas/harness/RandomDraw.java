package io.barnabas.harness;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** The random choices of a run come from {@code -Ddraw=N}. It is always 1 in CI, and new for each commit in a suite. */
public final class RandomDraw {
    private RandomDraw() {}

    /** The seed of a test that needs only one. {@code -Dseed=N} overrides it. */
    public static long seed() {
        return Long.getLong("seed", Long.getLong("draw", 1));
    }

    /** So many cases of a very long test, or all of them in a run without a draw. */
    public static <T> List<T> sample(List<T> cases, int count) {
        var draw = Long.getLong("draw");
        return draw == null ? cases : sample(cases, count, draw);
    }

    static <T> List<T> sample(List<T> cases, int count, long draw) {
        var shuffled = new ArrayList<>(cases);
        Collections.shuffle(shuffled, new Random(draw));
        return shuffled.subList(0, Math.min(count, shuffled.size()));
    }
}
