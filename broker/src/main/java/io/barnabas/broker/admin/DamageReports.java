package io.barnabas.broker.admin;

import java.util.List;
import java.util.stream.Stream;

import io.barnabas.broker.repair.DamageEvent;
import io.barnabas.broker.repair.LogRepairs;
import io.barnabas.broker.repair.LogScan;
import io.barnabas.broker.telemetry.Family;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.protocol.damage.RepairState;
import io.barnabas.protocol.message.NodeReportResponse.DamageReport;
import io.barnabas.protocol.message.NodeReportResponse.NodeHealth;
import io.barnabas.storage.runtime.Clock;

/** Tells the metrics and the doctor of damaged logs, their repairs and the scan. Any thread. */
public record DamageReports(LogRepairs repairs, List<LogScan> scans, Clock clock) {
    private static final int MAX_NAMED = 1_000;

    public void registerMetrics(Telemetry telemetry) {
        telemetry.source(this::families);
    }

    private List<Family> families() {
        var events = repairs.events();
        var ranges = Family.gauge(
                "barnabas_damaged_ranges", "Damage in the logs, and that which has ended in the last 7 days", "state");
        Stream.of(RepairState.values())
                .forEach(state -> ranges.add(
                        (double) events.stream()
                                .filter(event -> event.state() == state)
                                .count(),
                        state.id()));
        var ended = Family.gauge(
                "barnabas_log_scan_ended_timestamp_seconds", "When the scan last ended a pass", "logDirectory");
        scans.forEach(scan ->
                ended.add((double) scan.endedMs() / 1000, scan.directory().toString()));
        return List.of(ranges, ended);
    }

    public void addTo(NodeHealth health) {
        health.damage(
                repairs.events().stream().limit(MAX_NAMED).map(this::report).toList());
    }

    private DamageReport report(DamageEvent event) {
        return new DamageReport()
                .topicName(event.partition().topic())
                .partition(event.partition().partition())
                .file(event.file().toAbsolutePath().toString())
                .fromOffset(event.range().fromOffset())
                .endOffset(event.range().endOffset())
                .cause(event.range().cause().id())
                .state(event.state().id())
                .sentence(event.obstacle())
                .ageMs(Math.max(0, clock.nowMs() - event.sinceMs()));
    }
}
