package io.barnabas.broker.admin;

import java.util.Map;

import io.barnabas.broker.telemetry.DeclaredValues;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class ControllerTimesTest {
    @Test
    void eachEventReachesItsMetric() {
        var times = new ControllerTimes(() -> 10_000_000);
        times.decided(1_000_000, 3_000_000);
        times.committed(4_000_000);
        times.committed(8_000_000);
        times.failed();
        times.refused();
        times.refused();
        assertEquals(
                Map.of(
                        "ControllerEventManager EventQueueTimeMs",
                        2.0,
                        "ControllerEventManager EventQueueProcessingTimeMs",
                        7.0,
                        "KafkaController EventQueueOperationsStartedCount",
                        1.0,
                        "KafkaController EventQueueOperationsTimedOutCount",
                        2.0,
                        "KafkaController MetadataErrorCount",
                        1.0,
                        "raft-metrics commit-latency-avg",
                        4.0,
                        "raft-metrics commit-latency-max",
                        6.0),
                DeclaredValues.of(times));
    }
}
