package io.barnabas.broker.groupview;

import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;

import io.barnabas.broker.coordinator.group.offsets.OffsetPage;
import io.barnabas.broker.coordinator.group.offsets.OffsetPage.Position;
import io.barnabas.broker.telemetry.MetricsText;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class GroupSumsTest {
    private static Position at(String group, int partition) {
        return new Position(group, new TopicPartition("t", partition), Uuid.ZERO, 10);
    }

    @Test
    void onlyCompleteSumsAreShown() {
        var positions = List.of(at("partly", 0), at("partly", 1), at("whole", 0), at("whole", 1), at("cut", 0));
        var sums = new GroupSums(5);
        sums.expect(new OffsetPage(positions, Map.of("whole", 2), null), true);
        positions.subList(1, 5).forEach(position -> sums.add(position, 3));
        var telemetry = new Telemetry();
        telemetry.source(sums::families);

        var lag = "kafka_consumergroup_lag_sum{consumergroup=\"";
        assertEquals(6, MetricsText.value(telemetry, lag + "whole"));
        assertEquals(2, MetricsText.value(telemetry, "kafka_consumergroup_members"));
        assertThrows(NoSuchElementException.class, () -> MetricsText.value(telemetry, lag + "partly"));
        assertThrows(NoSuchElementException.class, () -> MetricsText.value(telemetry, lag + "cut"));
    }
}
