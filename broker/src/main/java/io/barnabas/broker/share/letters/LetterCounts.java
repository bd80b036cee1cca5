package io.barnabas.broker.share.letters;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;

import io.barnabas.broker.telemetry.BeanType;
import io.barnabas.broker.telemetry.Family;
import io.barnabas.broker.telemetry.KafkaMetric;
import io.barnabas.broker.telemetry.MetricSink;

/** Counts the letters of each group. Any thread. */
final class LetterCounts {
    private static final BeanType BEAN = BeanType.server("ShareGroupMetrics", "group");
    private static final KafkaMetric WRITTEN =
            BEAN.meter("DeadLetterQueueRecordCount", "records", "Dead letters written");
    private static final KafkaMetric REQUESTS =
            BEAN.meter("DeadLetterQueueTotalProduceRequestsPerSec", "requests", "Attempts to write dead letters");
    private static final KafkaMetric FAILED =
            BEAN.meter("DeadLetterQueueFailedProduceRequestsPerSec", "errors", "Such attempts that failed");

    private final Map<String, OfGroup> groups = new ConcurrentHashMap<>();
    private final Map<Object, Wait> waits = new ConcurrentHashMap<>();

    private record Wait(String groupId, long sinceMs) {}

    private record OfGroup(LongAdder written, LongAdder lost, LongAdder requests, LongAdder failedRequests) {}

    private OfGroup of(String groupId) {
        return groups.computeIfAbsent(
                groupId, id -> new OfGroup(new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder()));
    }

    void written(String groupId, int letters) {
        var counts = of(groupId);
        counts.requests().increment();
        counts.written().add(letters);
    }

    void failed(String groupId) {
        var counts = of(groupId);
        counts.requests().increment();
        counts.failedRequests().increment();
    }

    void lost(String groupId, long letters) {
        of(groupId).lost().add(letters);
    }

    void beginWait(Object delivery, String groupId, long nowMs) {
        waits.put(delivery, new Wait(groupId, nowMs));
    }

    void endWait(Object delivery) {
        waits.remove(delivery);
    }

    /** Forgets the groups that fail the test, so that there are never more than have configs. */
    void retain(Predicate<String> test) {
        groups.keySet().removeIf(test.negate());
    }

    void list(MetricSink sink) {
        new TreeMap<>(groups).forEach((groupId, counts) -> {
            sink.add(WRITTEN, counts.written()::sum, groupId);
            sink.add(REQUESTS, counts.requests()::sum, groupId);
            sink.add(FAILED, counts.failedRequests()::sum, groupId);
        });
    }

    List<Family> families(long nowMs) {
        var lost = Family.untyped("barnabas_dead_letters_lost_total", "Records archived without a letter", "group");
        new TreeMap<>(groups)
                .forEach((groupId, counts) -> lost.add(counts.lost().doubleValue(), groupId));
        return List.of(lost, longestWaits(nowMs));
    }

    private Family longestWaits(long nowMs) {
        var longestMs = new TreeMap<String, Long>();
        groups.keySet().forEach(groupId -> longestMs.put(groupId, 0L));
        waits.values().forEach(wait -> longestMs.merge(wait.groupId(), nowMs - wait.sinceMs(), Math::max));
        var family = Family.gauge(
                "barnabas_dead_letters_wait_seconds", "How long letters have been waiting for their topic", "group");
        longestMs.forEach((groupId, ms) -> family.add(ms / 1_000.0, groupId));
        return family;
    }
}
