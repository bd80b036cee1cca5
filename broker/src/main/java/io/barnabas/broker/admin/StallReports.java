package io.barnabas.broker.admin;

import java.util.List;

import io.barnabas.broker.partition.StalledLogs;
import io.barnabas.broker.telemetry.Family;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.protocol.message.NodeReportResponse.NodeHealth;
import io.barnabas.protocol.message.NodeReportResponse.StalledLog;
import io.barnabas.storage.runtime.Clock;

/** Tells the metrics and the doctor of the logs whose retention or compaction is stuck. Any thread. */
public final class StallReports {
    private static final int MAX_NAMED = 1_000;

    private final StalledLogs stalled;
    private final Clock clock;

    public StallReports(StalledLogs stalled, Clock clock) {
        this.stalled = stalled;
        this.clock = clock;
    }

    public void registerMetrics(Telemetry telemetry) {
        telemetry.gauge(
                "barnabas_stalled_logs", "Logs whose retention or compaction is stuck", () -> stalled.all().stream()
                        .map(stall -> stall.partition())
                        .distinct()
                        .count());
        telemetry.source(this::series);
    }

    private List<Family> series() {
        var seconds = Family.gauge(
                "barnabas_log_stalled_seconds",
                "For how long the retention or compaction of a log has been stuck",
                "topic",
                "partition",
                "work",
                "cause");
        for (var log : named()) {
            seconds.add(
                    log.stalledMs() / 1000.0,
                    log.topicName(),
                    String.valueOf(log.partition()),
                    log.work(),
                    log.cause());
        }
        return List.of(seconds);
    }

    public void addTo(NodeHealth health) {
        health.stalledLogs(named());
    }

    private List<StalledLog> named() {
        long nowMs = clock.nowMs();
        return stalled.all().stream()
                .limit(MAX_NAMED)
                .map(stall -> new StalledLog()
                        .topicName(stall.partition().topic())
                        .partition(stall.partition().partition())
                        .work(stall.work().id())
                        .cause(stall.obstacle().cause().id())
                        .offset(stall.obstacle().offset())
                        .sentence(stall.obstacle().sentence())
                        .stalledMs(Math.max(0, nowMs - stall.sinceMs())))
                .toList();
    }
}
