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

    @Test
    void aSampleHasTheRatesAndRequestTimesOfItsInterval() {
        var telemetry = new Telemetry();
        var history = telemetry.keepHistory();
        telemetry.topic("a").appended(1, 1_000_000);
        history.sample(0);
        telemetry.topic("a").appended(1, 100);
        telemetry.topic("b").appended(1, 50);
        telemetry.topic("b").fetched(30);
        telemetry.request("Produce").total().record(1);
        history.sample(INTERVAL_NANOS);

        var sample = history.report(INTERVAL_NANOS).get(0);
        assertEquals(List.of(10.0, 2.0), List.of(sample.bytesInPerSecond(), sample.bytesOutPerSecond()));
        assertEquals(1, sample.requestTimes().stream().mapToLong(count -> count).sum());
    }

    @Test
    void aDeletedTopicHidesNoTraffic() {
        var telemetry = new Telemetry();
        var history = telemetry.keepHistory();
        telemetry.topic("deleted").appended(1, 1_000_000);
        history.sample(0);
        telemetry.forgetTopic("deleted");
        telemetry.topic("kept").appended(1, 150);
        history.sample(INTERVAL_NANOS);

        assertEquals(10.0, history.report(INTERVAL_NANOS).get(0).bytesInPerSecond());
    }
}
