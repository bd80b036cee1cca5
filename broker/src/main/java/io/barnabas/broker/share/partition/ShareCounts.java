package io.barnabas.broker.share.partition;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

import io.barnabas.broker.telemetry.BeanType;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.broker.telemetry.TimeHistogram;

/** The counters of all share partitions of a broker. Any thread. */
final class ShareCounts {
    /** By the type of the acknowledgement, from {@link AcknowledgedRange#ACCEPT} on. */
    private final List<LongAdder> acknowledged;

    private final LongAdder expired;
    private final LongAdder loads;
    private final LongAdder loadMs;
    private final TimeHistogram loadTimes = new TimeHistogram();

    ShareCounts(Telemetry telemetry) {
        acknowledged = List.of("Accept", "Release", "Reject", "Renew").stream()
                .map(type -> telemetry.counter(
                        BeanType.server("ShareGroupMetrics", "ackType")
                                .meter(
                                        "RecordAcknowledgementsPerSec",
                                        "records",
                                        "Records that members of share groups have acknowledged"),
                        type))
                .toList();
        expired = telemetry.counter(BeanType.server("SharePartitionMetrics")
                .meter("AcquisitionLockTimeoutPerSec", "acquisition lock timeout", "Records whose lock has run out"));
        loads = telemetry.counter("barnabas_share_partition_loads_total", "Share partitions that were loaded");
        loadMs = telemetry.counter(
                "barnabas_share_partition_load_milliseconds_total", "How long share partitions took to load");
        var loadTime = BeanType.server("ShareGroupMetrics")
                .histogram("PartitionLoadTimeMs", "How long a share partition took to load");
        telemetry.declareFixed(sink -> sink.histogram(loadTime.onlyInJmx(), loadTimes));
    }

    void acknowledged(List<AcknowledgedRange> acknowledgements, long startOffset) {
        for (var one : acknowledgements) {
            if (one.type() != AcknowledgedRange.GAP && one.lastOffset() >= startOffset) {
                long records = one.lastOffset() - Math.max(startOffset, one.firstOffset()) + 1;
                acknowledged.get(one.type() - AcknowledgedRange.ACCEPT).add(records);
            }
        }
    }

    void expired(long records) {
        expired.add(records);
    }

    void loaded(long tookMs) {
        loads.increment();
        loadMs.add(tookMs);
        loadTimes.record(TimeUnit.MILLISECONDS.toNanos(tookMs));
    }
}
