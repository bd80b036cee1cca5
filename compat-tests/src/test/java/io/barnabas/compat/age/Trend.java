package io.barnabas.compat.age;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rule for "levels off". A figure grows if both its floor and its median in the last quarter are above those of
 * the two quarters before, by more than its allowance. Peaks do not count, because restarts and a busy machine cause
 * them. The floor of a compacted log is what compaction leaves.
 */
record Trend(Quarter second, Quarter third, Quarter last) {
    /** @param floor the value that a tenth of the samples is below */
    record Quarter(long floor, long median) {
        static Quarter of(List<Long> values) {
            var sorted = values.stream().sorted().toList();
            return new Quarter(sorted.get(sorted.size() / 10), sorted.get(sorted.size() / 2));
        }
    }

    /** Returns nothing if one of the three quarters has no value. */
    static Optional<Trend> of(Map<Integer, Long> valuesByDay, Timescale time) {
        var quarters = valuesByDay.keySet().stream()
                .collect(Collectors.groupingBy(
                        time::quarterOf, Collectors.mapping(valuesByDay::get, Collectors.toList())));
        return quarters.keySet().containsAll(List.of(2, 3, 4))
                ? Optional.of(new Trend(
                        Quarter.of(quarters.get(2)), Quarter.of(quarters.get(3)), Quarter.of(quarters.get(4))))
                : Optional.empty();
    }

    /** @param pace the trend of {@link PaceMeter#PACE} */
    boolean grows(Figure.Unit unit, Trend pace) {
        return Stream.<ToLongFunction<Quarter>>of(Quarter::floor, Quarter::median)
                .allMatch(level -> rises(Trend::second, level, unit, pace) && rises(Trend::third, level, unit, pace));
    }

    private boolean rises(Function<Trend, Quarter> since, ToLongFunction<Quarter> level, Figure.Unit unit, Trend pace) {
        double speedUp = level.applyAsLong(pace.last) / (double) level.applyAsLong(since.apply(pace));
        long before =
                Math.round(level.applyAsLong(since.apply(this)) * (unit.followsPace() ? Math.max(1, speedUp) : 1));
        return level.applyAsLong(last) > before + unit.allowance(before);
    }

    double ofSecondHalf() {
        return (third.median + last.median) / 2.0;
    }
}
