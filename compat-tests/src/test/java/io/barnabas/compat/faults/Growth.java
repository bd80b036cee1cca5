package io.barnabas.compat.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The rule for "does not grow". The first quarter of a run is left out, because caches and pools fill then. A figure
 * grows if its median in the last quarter exceeds that in the second quarter by more than an allowance: a fixed amount
 * plus the figure's noise, which is the median change from one sample to the next. Medians ignore the peaks that faults
 * cause. A steady leak adds half of its total to the difference, but only the share of one sample to the noise.
 */
record Growth(long second, long third, long last, long allowance) {
    /** With fewer samples in a quarter, a median says little. */
    static final int FEWEST_SAMPLES = 5;

    /** The value of a figure at a time since the start of the run. */
    record Sample(Duration at, long value) {}

    /** Returns nothing if a quarter has too few samples. */
    static Optional<Growth> of(List<Sample> samples, Duration run, long fixed) {
        var medians = new ArrayList<Long>();
        for (int quarter = 1; quarter < 4; quarter++) {
            var values = valuesIn(quarter, samples, run);
            if (values.size() < FEWEST_SAMPLES) {
                return Optional.empty();
            }
            medians.add(median(values));
        }
        return Optional.of(new Growth(medians.get(0), medians.get(1), medians.get(2), fixed + noise(samples, run)));
    }

    private static long noise(List<Sample> samples, Duration run) {
        return median(IntStream.range(1, samples.size())
                .filter(i -> quarter(samples.get(i - 1), run) > 0)
                .mapToObj(i ->
                        Math.abs(samples.get(i).value() - samples.get(i - 1).value()))
                .toList());
    }

    private static long median(List<Long> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }

    private static long quarter(Sample sample, Duration run) {
        return Math.min(3, sample.at().multipliedBy(4).dividedBy(run));
    }

    private static List<Long> valuesIn(int quarter, List<Sample> samples, Duration run) {
        return samples.stream()
                .filter(sample -> quarter(sample, run) == quarter)
                .map(Sample::value)
                .toList();
    }

    boolean grows() {
        return last - second > allowance;
    }
}
