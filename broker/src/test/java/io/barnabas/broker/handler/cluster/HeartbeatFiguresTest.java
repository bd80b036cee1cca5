package io.barnabas.broker.handler.cluster;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

import io.barnabas.broker.telemetry.DeclaredValues;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.BrokerHeartbeatRequest;
import io.barnabas.protocol.message.BrokerHeartbeatResponse;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class HeartbeatFiguresTest {
    @Test
    void heartbeatsShowTheirAgeOrTheirTimeout() {
        var nowMs = new AtomicLong();
        var errors = Map.of(3, ErrorCode.REQUEST_TIMED_OUT, 4, ErrorCode.NOT_CONTROLLER);
        var observers = new Observers(
                (context, request) -> errors.containsKey(request.brokerId())
                        ? CompletableFuture.failedFuture(new ApiException(errors.get(request.brokerId()), "no"))
                        : CompletableFuture.completedFuture(new BrokerHeartbeatResponse()),
                () -> 0,
                nowMs::get);
        for (int id = 1; id <= 4; id++) {
            var answer = observers.ask(null, new BrokerHeartbeatRequest().brokerId(id));
            assertEquals(errors.containsKey(id), answer.toCompletableFuture().isCompletedExceptionally());
            nowMs.addAndGet(10);
        }

        var timeouts = "KafkaController TimedOutBrokerHeartbeatCount";
        var age = "KafkaController TimeSinceLastHeartbeatReceivedMs ";
        assertEquals(
                Map.of(timeouts, 1.0, age + 1, 40.0, age + 2, 30.0, "raft-metrics number-of-observers", 1.0),
                DeclaredValues.of(sink -> observers.listMetrics(sink, true, List.of(1))));
        assertEquals(Map.of(timeouts, 1.0), DeclaredValues.of(sink -> observers.listMetrics(sink, false, List.of(1))));
    }
}
