package io.barnabas.broker.network.loop;

import java.util.stream.LongStream;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

class TurnBudgetTest {
    @ParameterizedTest
    @CsvSource({"20, 500", "100, 100", "200, 5", "2000, 0"})
    void aTurnHasManyShortJobsOrFewLongOnes(long jobMicros, long jobs) {
        long nanos = jobMicros * 1_000;
        assertEquals(
                jobs,
                LongStream.iterate(0, spent -> TurnBudget.allows(nanos, spent), spent -> spent + nanos)
                        .count());
    }
}
