package io.barnabas.broker.admin;

import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.barnabas.broker.repair.DamageEvent;
import io.barnabas.broker.repair.LogRepairs;
import io.barnabas.broker.repair.LogScan;
import io.barnabas.broker.telemetry.Family;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.metadata.quorum.MetadataDamage;
import io.barnabas.protocol.damage.DamageCause;
import io.barnabas.protocol.damage.RepairState;
import io.barnabas.protocol.message.NodeReportResponse.DamageReport;
import io.barnabas.protocol.message.NodeReportResponse.NodeHealth;
import io.barnabas.protocol.message.NodeReportResponse.SetAsideReport;
import io.barnabas.storage.runtime.Clock;
import io.barnabas.storage.store.StrayLogs;

/** Tells the metrics and the doctor of damaged logs and metadata, their repairs and the scan. Any thread. */
public record DamageReports(
        LogRepairs repairs, List<LogScan> scans, Supplier<List<MetadataDamage>> metadata, Clock clock) {
    private static final int MAX_NAMED = 1_000;
    /** The metadata is reported under the name of its folder, {@code __cluster_metadata-1}. */
    static final String METADATA_TOPIC = "__cluster_metadata";

    public void registerMetrics(Telemetry telemetry) {
        telemetry.source(this::families);
    }

    /** For a node without a broker. */
    public static void registerOfController(Telemetry telemetry, Supplier<List<MetadataDamage>> metadata, Clock clock) {
        telemetry.healthSource(health -> health.damage(metadata.get().stream()
                .limit(MAX_NAMED)
                .map(damage -> report(damage, clock))
                .toList()));
        telemetry.source(() -> List.of(ranges(metadata.get().stream().map(DamageReports::stateOf))));
    }

    private static RepairState stateOf(MetadataDamage damage) {
        return damage.isRepaired() ? RepairState.REPAIRED : RepairState.WAITING;
    }

    private static Family ranges(Stream<RepairState> states) {
        var all = states.toList();
        var ranges = Family.gauge(
                "barnabas_damaged_ranges", "Damage in the logs, and that which has ended in the last 7 days", "state");
        Stream.of(RepairState.values())
                .forEach(state -> ranges.add((double) Collections.frequency(all, state), state.id()));
        return ranges;
    }

    private List<Family> families() {
        var ranges = ranges(Stream.concat(
                metadata.get().stream().map(DamageReports::stateOf),
                repairs.events().stream().map(DamageEvent::state)));
        var ended = Family.gauge(
                "barnabas_log_scan_ended_timestamp_seconds", "When the scan last ended a pass", "logDirectory");
        scans.forEach(scan ->
                ended.add((double) scan.endedMs() / 1000, scan.directory().toString()));
        return List.of(ranges, ended);
    }

    public void addTo(NodeHealth health) {
        var all = Stream.concat(
                metadata.get().stream().map(damage -> report(damage, clock)),
                repairs.events().stream().map(this::report));
        health.damage(all.limit(MAX_NAMED).toList());
    }

    public static void addSetAside(StrayLogs strays, NodeHealth health) {
        health.setAside(strays.setAside().stream()
                .limit(MAX_NAMED)
                .map(log -> new SetAsideReport()
                        .topicName(log.partition().topic())
                        .partition(log.partition().partition())
                        .path(log.path().toAbsolutePath().toString())
                        .fromOffset(log.startOffset())
                        .endOffset(log.endOffset()))
                .toList());
    }

    private static DamageReport report(MetadataDamage damage, Clock clock) {
        var cause =
                switch (damage.kind()) {
                    case CHANGED_BYTES -> DamageCause.CHANGED_BYTES;
                    case CUT_SHORT -> DamageCause.CUT_SHORT;
                    case MISSING_FILE -> DamageCause.MISSING_FILE;
                };
        return new DamageReport()
                .topicName(METADATA_TOPIC)
                .partition(1)
                .file(damage.file().toAbsolutePath().toString())
                .cause(cause.id())
                .state(stateOf(damage).id())
                .sentence(damage.obstacle())
                .ageMs(Math.max(0, clock.nowMs() - damage.sinceMs()));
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
