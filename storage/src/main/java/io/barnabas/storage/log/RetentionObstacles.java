package io.barnabas.storage.log;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import io.barnabas.storage.retention.SegmentFacts;

/** Finds out why a log keeps segments that are older than its retention. Any thread; may wait for the disk. */
public final class RetentionObstacles {
    private RetentionObstacles() {}

    /** A negative retention is unlimited. */
    public static Optional<Obstacle> find(PartitionLog log, long retentionMs, long nowMs) throws IOException {
        if (retentionMs < 0) {
            return Optional.empty();
        }
        long expiredBeforeMs = nowMs - retentionMs;
        var view = log.view();
        var facts = view.facts(log.state().mayHaveGaps(), nowMs);
        var first = facts.get(0);
        if (first.nextOffset() <= view.localStartOffset()) {
            return Optional.empty();
        }
        if (Obstacle.isInFuture(first.largestTimestampMs(), nowMs)
                && (hasExpired(facts, expiredBeforeMs) || view.segment(0).log().lastModifiedMs() < expiredBeforeMs)) {
            return Optional.of(Obstacle.futureTimestamp(first.nextOffset(), first.largestTimestampMs()));
        }
        return hasExpired(List.of(first), expiredBeforeMs) && first.nextOffset() > view.highWatermark()
                ? Optional.of(Obstacle.uncommitted(view.highWatermark()))
                : Optional.empty();
    }

    private static boolean hasExpired(List<SegmentFacts> segments, long beforeMs) {
        return segments.stream().anyMatch(each -> each.sizeBytes() > 0 && each.largestTimestampMs() < beforeMs);
    }
}
