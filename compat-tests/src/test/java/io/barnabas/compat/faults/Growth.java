package io.barnabas.compat.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The rule for "does not grow". The first quarter of a run is left out, because caches and pools fill then. A figure
 * grows if its median in the last quarter exceeds that in the second quarter by more than an allowance. Medians ignore
 * the peaks that faults cause, while a steady leak adds half of its total to the difference.
 */
record Growth(long second, long third, long last, long allowance) {
    /** With fewer samples in a quarter, a median says little. */
    static final int FEWEST_SAMPLES = 5;

    /** The value of a figure at a time since the start of the run. */
    record Sample(Duration at, long value) {}

    /** Returns nothing if a quarter has too few samples. */
    static Optional<Growth> of(List<Sample> samples, Duration run, long allowance) {
        var medians = new ArrayList<Long>();
        for (int quarter = 1; quarter < 4; quarter++) {
            var values = valuesIn(quarter, samples, run);
            if (values.size() < FEWEST_SAMPLES) {
                return Optional.empty();
            }
            medians.add(values.get(values.size() / 2));
        }
        return Optional.of(new Growth(medians.get(0), medians.get(1), medians.get(2), allowance));
    }

    private static List<Long> valuesIn(int quarter, List<Sample> samples, Duration run) {
        return samples.stream()
                .filter(sample -> Math.min(3, sample.at().multipliedBy(4).dividedBy(run)) == quarter)
                .map(Sample::value)
                .sorted()
                .toList();
    }

    boolean grows() {
        return last - second > allowance;
    }
}
