package io.barnabas.broker.audit;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.protocol.message.NodeReportResponse.NodeHealth;
import io.barnabas.storage.runtime.Clock;

/** Tells the metrics and the doctor of the lines that an output of the audit log did not take. Any thread. */
final class LostAuditLines {
    private final LongAdder count;
    private final Clock clock;
    private volatile long lastNanos;

    private LostAuditLines(LongAdder count, Clock clock) {
        this.count = count;
        this.clock = clock;
    }

    static LostAuditLines reportedTo(Telemetry telemetry, Clock clock) {
        var count = telemetry.counter(
                "barnabas_audit_lost_lines_total", "Numbered lines that an output of the audit log did not take");
        var lost = new LostAuditLines(count, clock);
        telemetry.healthSource(lost::addTo);
        return lost;
    }

    void add(long lines) {
        lastNanos = clock.nanoTime();
        count.add(lines);
    }

    private void addTo(NodeHealth health) {
        long lines = count.sum();
        if (lines > 0) {
            long lostNanos = lastNanos;
            health.lostAuditLines(lines)
                    .lostAuditLineAgeMs(TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - lostNanos));
        }
    }
}
