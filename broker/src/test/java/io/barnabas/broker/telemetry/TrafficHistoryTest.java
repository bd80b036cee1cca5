package io.barnabas.broker.telemetry;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class TrafficHistoryTest {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(TrafficHistory.INTERVAL_S);

    @Test
    void itKeepsAQuarterOfAnHourWithTheNewestFirst() {
        var history = new Telemetry().keepHistory();
        var lag = new AtomicLong();
        history.lagFrom(lag::incrementAndGet);
        for (int i = 1; i <= 100; i++) {
            history.sample(i * INTERVAL_NANOS);
        }

        var samples = history.report(100 * INTERVAL_NANOS);
        assertEquals(60, samples.size());
        assertEquals(
                List.of(0L, 100L),
                List.of(samples.get(0).endMs(), samples.get(0).lag()));
        assertEquals(
                List.of(885_000L, 41L),
                List.of(samples.get(59).endMs(), samples.get(59).lag()));
    }
}
