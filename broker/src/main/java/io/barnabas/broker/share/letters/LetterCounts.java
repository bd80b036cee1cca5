package io.barnabas.broker.share.letters;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;

import io.barnabas.broker.telemetry.Family;

/** Counts the letters of each group. Any thread. */
final class LetterCounts {
    private static final String KAFKA = "kafka_server_sharegroupmetrics_deadletterqueue";

    private final Map<String, OfGroup> groups = new ConcurrentHashMap<>();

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

    /** Forgets the groups that fail the test, so that there are never more than have configs. */
    void retain(Predicate<String> test) {
        groups.keySet().removeIf(test.negate());
    }

    List<Family> families() {
        var written = Family.untyped(KAFKA + "recordcount_count", "Dead letters written", "group");
        var requests = Family.untyped(KAFKA + "totalproducerequests_total", "Attempts to write dead letters", "group");
        var failed = Family.untyped(KAFKA + "failedproducerequests_total", "Such attempts that failed", "group");
        var lost = Family.untyped("barnabas_dead_letters_lost_total", "Records archived without a letter", "group");
        new TreeMap<>(groups).forEach((groupId, counts) -> {
            written.add(counts.written().doubleValue(), groupId);
            requests.add(counts.requests().doubleValue(), groupId);
            failed.add(counts.failedRequests().doubleValue(), groupId);
            lost.add(counts.lost().doubleValue(), groupId);
        });
        return List.of(written, requests, failed, lost);
    }
}
