package io.barnabas.protocol.pacing;

import java.util.stream.IntStream;

import io.barnabas.protocol.pacing.LogRateLimit.Rate;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class LogRateLimitTest {
    /** The clock wraps around during the tests. */
    private long nanos = Long.MAX_VALUE - 5;

    @Test
    void allowsOneLineInEachIntervalAndCountsTheOthers() {
        var limit = LogRateLimit.every(1, () -> nanos);
        assertEquals(0, limit.take("a"));
        nanos += 999_999;
        assertFalse(limit.tryTake("a"));
        assertTrue(limit.tryTake("b"));
        nanos++;
        assertEquals(1, limit.take("a"));
    }

    @Test
    void oneSubjectGetsOnlyAPartOfAllLines() {
        var limit = new LogRateLimit(new Rate(2, 1), new Rate(5, 1), () -> nanos);
        assertEquals(2, IntStream.range(0, 10).filter(i -> limit.tryTake()).count());
        assertEquals(3, IntStream.range(0, 10).filter(limit::tryTake).count());
    }

    @Test
    void remembersAThousandSubjects() {
        var limit = LogRateLimit.every(1, () -> nanos);
        assertTrue(IntStream.rangeClosed(0, 1_000).allMatch(limit::tryTake));
        assertFalse(limit.tryTake(1));
        assertTrue(limit.tryTake(0));
    }
}
