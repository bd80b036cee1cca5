package io.barnabas.compat.age;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class TrendTest {
    private static final Timescale YEAR = new Timescale(365, Duration.ofSeconds(1));
    private static final int DAILY_BYTES = 500;

    private static boolean grows(Figure.Unit unit, IntToDoubleFunction valueOfDay) {
        return trendOf(valueOfDay).grows(unit, trendOf(day -> 20));
    }

    private static Trend trendOf(IntToDoubleFunction valueOfDay) {
        var values = new HashMap<Integer, Long>();
        // The days after the last one must not count.
        IntStream.range(0, 400)
                .forEach(day -> values.put(day, day < 365 ? Math.round(valueOfDay.applyAsDouble(day)) : 0));
        return Trend.of(values, YEAR).orElseThrow();
    }

    private static boolean logGrows(IntToDoubleFunction daysKept) {
        return grows(Figure.Unit.BYTES, day -> DAILY_BYTES * daysKept.applyAsDouble(day));
    }

    @Test
    @Tag("slow")
    void aSawtoothIsLevelWhateverItsPeriodAndPhase() {
        for (int period = 2; period <= 90; period++) {
            for (int phase = 0; phase < period; phase++) {
                int length = period;
                int shift = phase;
                assertFalse(logGrows(day -> length + (day + shift) % length), period + " days, from " + phase);
            }
        }
    }

    @Test
    void aLogThatKeepsAShareOfAllItGetsGrows() {
        for (int period = 1; period <= 30; period++) {
            int length = period;
            assertTrue(logGrows(day -> length + day % length + 0.5 * day), period + " days");
        }
        assertTrue(logGrows(day -> 10 + 0.2 * day));
    }

    @Test
    void compactionsThatComeLaterEachTimeAndLeaveMoreGrow() {
        for (double factor : List.of(1.1, 1.2, 1.3)) {
            assertTrue(
                    logGrows(day -> day - Math.pow(factor, Math.floor(Math.log(day + 1) / Math.log(factor))) / 2),
                    "factor " + factor);
        }
    }

    @Test
    void whatFillsUpEarlyIsLevel() {
        assertFalse(logGrows(day -> Math.min(day, 180)));
    }

    @Test
    void aBusyMachineCausesNoAlarm() {
        assertFalse(logGrows(day -> day > 300 ? 100 : 20), "compaction stalls for most of the last quarter");
        assertFalse(logGrows(day -> YEAR.quarterOf(day) == 3 ? 10 : 20), "the days of one quarter are twice as long");
    }

    @Test
    void aMachineThatGetsIdleExcusesOnlyWhatTheFasterDaysExplain() {
        IntToDoubleFunction days = day -> YEAR.quarterOf(day) < 4 ? 10 : 20;
        var pace = trendOf(days);
        assertFalse(trendOf(day -> DAILY_BYTES * days.applyAsDouble(day)).grows(Figure.Unit.BYTES, pace));
        assertTrue(trendOf(day -> DAILY_BYTES * days.applyAsDouble(day) * day).grows(Figure.Unit.BYTES, pace));
        assertTrue(trendOf(days).grows(Figure.Unit.THREADS, pace));
    }

    @Test
    void slowLeaksOfAProcessGrow() {
        assertTrue(grows(Figure.Unit.HEAP_BYTES, day -> 20e6 + day % 7 * 50e3 + 10_240.0 * day));
        assertTrue(grows(Figure.Unit.SERIES, day -> 2000 + day / 3.0));
        assertTrue(grows(Figure.Unit.THREADS, day -> 40 + day / 15.0));
        assertFalse(grows(Figure.Unit.HEAP_BYTES, day -> 20e6 + day % 7 * 500e3));
    }

    @Test
    void aQuarterWithoutSamplesHasNoTrend() {
        assertEquals(Optional.empty(), Trend.of(Map.of(100, 1L, 300, 1L), YEAR));
    }
}
