package io.barnabas.harness;

import java.util.List;
import java.util.stream.IntStream;

/**
 * How much a test does. A plain {@code ./mvnw verify} sets {@code -Dtest.size=small}, with which the slowest classes run
 * fewer seeds, cases or rounds. All other ways to run a test give it its full size.
 */
public final class TestSize {
    static final String PROPERTY = "test.size";

    private TestSize() {}

    /** For assertions about all seeds together, such as that each scenario has arisen. */
    public static boolean isSmall() {
        var size = System.getProperty(PROPERTY, "full");
        return switch (size) {
            case "small" -> true;
            case "full" -> false;
            default -> throw new IllegalArgumentException("-D" + PROPERTY + " must be small or full, not " + size);
        };
    }

    public static int of(int full, int small) {
        return isSmall() ? small : full;
    }

    /** All cases, or in the small size this many of them. */
    public static <T> List<T> sample(List<T> cases, int small) {
        return isSmall() ? evenlySpread(cases, small) : cases;
    }

    static <T> List<T> evenlySpread(List<T> cases, int most) {
        int count = Math.min(most, cases.size());
        return IntStream.range(0, count)
                .mapToObj(i -> cases.get(i * cases.size() / count))
                .toList();
    }
}
