package io.barnabas.broker.telemetry;

import io.barnabas.protocol.ErrorCode;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class TopicTelemetryTest {
    @Test
    void retriableErrorsRejectNoBytesAndANewLeaderIsNoFailure() {
        var topic = new TopicTelemetry("t");
        topic.appendFailed(ErrorCode.NOT_ENOUGH_REPLICAS, 100);
        topic.appendFailed(ErrorCode.NOT_LEADER_OR_FOLLOWER, 100);
        topic.fetchFailed(ErrorCode.FENCED_LEADER_EPOCH);
        assertEquals(0, topic.value(TopicTelemetry.Count.BYTES_REJECTED));
        assertEquals(1, topic.value(TopicTelemetry.Count.FAILED_PRODUCE_REQUESTS));
        assertEquals(0, topic.value(TopicTelemetry.Count.FAILED_FETCH_REQUESTS));
    }
}
