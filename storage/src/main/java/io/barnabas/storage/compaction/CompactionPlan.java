package io.barnabas.storage.compaction;

import java.io.IOException;
import java.util.List;
import java.util.function.LongPredicate;

import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.log.LogView;
import io.barnabas.storage.log.Obstacle;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.segment.Segment;

/**
 * What to compact in one log, as determined at one moment. The compaction reads the keys of the records from the first
 * dirty offset on. It then removes the older records with these keys from everything before the first uncleanable
 * offset.
 *
 * @param view the log at that moment
 * @param config the log's configuration at that moment
 * @param firstDirtyOffset where the last compaction ended
 * @param firstUncleanableOffset base offset of the first segment to leave alone
 * @param mayRun whether everything up to the first dirty offset may be rewritten
 * @param cleanBytes bytes of the segments that were compacted before
 * @param cleanableBytes bytes of the dirty segments
 * @param delayMs for how long the log has exceeded {@code max.compaction.lag.ms}; 0 if it has not
 * @param truncations how often the log had been truncated by that moment, see {@link PartitionLog#truncations}
 */
record CompactionPlan(
        PartitionLog log,
        LogView view,
        LogConfig config,
        long firstDirtyOffset,
        long firstUncleanableOffset,
        boolean mayRun,
        long cleanBytes,
        long cleanableBytes,
        long delayMs,
        int truncations) {

    /** Makes the plan for a log. Thread-safe. */
    static CompactionPlan of(PartitionLog log, long nowMs) throws IOException {
        return of(log, nowMs, true);
    }

    /** What the topic's configuration asks for, if no {@link Obstacle} were in the way. It must not be run. */
    static CompactionPlan unhindered(PartitionLog log, long nowMs) throws IOException {
        return of(log, nowMs, false);
    }

    private static CompactionPlan of(PartitionLog log, long nowMs, boolean hindered) throws IOException {
        int truncations = log.truncations();
        long cleaned = log.cleanedOffset();
        var view = log.view();
        var config = log.config();
        var segments = view.segments();
        long dirty =
                cleaned < view.localStartOffset() || cleaned > view.logEndOffset() ? view.localStartOffset() : cleaned;
        long activeBase = segments.get(segments.size() - 1).baseOffset();
        long limit =
                hindered ? Math.min(Math.min(view.lastStableOffset(), activeBase), log.compactableEnd()) : activeBase;
        if (config.minCompactionLagMs() > 0) {
            LongPredicate isYoung = timeMs ->
                    timeMs > nowMs - config.minCompactionLagMs() && (hindered || !Obstacle.isInFuture(timeMs, nowMs));
            limit = Math.min(limit, firstTooYoung(segments, dirty, activeBase, isYoung));
        }
        if (hindered && log.mayHaveUncommittedMarkers(view)) {
            limit = 0;
        }
        long uncleanable = uncleanableBase(segments, Math.max(dirty, limit), activeBase);
        return new CompactionPlan(
                log,
                view,
                config,
                dirty,
                uncleanable,
                limit >= dirty && uncleanable >= dirty,
                bytes(between(segments, -1, dirty)),
                bytes(between(segments, Math.min(dirty, uncleanable), uncleanable)),
                delayMs(segments, dirty, activeBase, nowMs, config.maxCompactionLagMs()),
                truncations);
    }

    /** Base offset of the segment that contains an offset; at most that of the active segment. */
    private static long uncleanableBase(List<Segment> segments, long offset, long activeBase) {
        var rolled = offset > activeBase ? List.<Segment>of() : between(segments, offset, activeBase);
        return rolled.isEmpty() ? activeBase : rolled.get(0).baseOffset();
    }

    private static long firstTooYoung(List<Segment> segments, long dirty, long activeBase, LongPredicate isYoung)
            throws IOException {
        for (var segment : between(segments, dirty, activeBase)) {
            if (isYoung.test(segment.largestTimestampMs())) {
                return segment.baseOffset();
            }
        }
        return Long.MAX_VALUE;
    }

    private static long delayMs(List<Segment> segments, long dirty, long activeBase, long nowMs, long maxLagMs)
            throws IOException {
        if (maxLagMs == Long.MAX_VALUE) {
            return 0;
        }
        long delayMs = 0;
        for (var segment : between(segments, dirty, activeBase)) {
            long firstMs = segment.sizeBytes() == 0 ? -1 : segment.readFirstTimestamp();
            if (firstMs > 0) {
                delayMs = Math.max(delayMs, nowMs - maxLagMs - firstMs);
            }
        }
        return delayMs;
    }

    /** The segments from the one that holds {@code from} up to those that begin below {@code to}. */
    static List<Segment> between(List<Segment> segments, long from, long to) {
        if (from >= to) {
            return List.of();
        }
        int first = 0;
        while (first + 1 < segments.size() && segments.get(first + 1).baseOffset() <= from) {
            first++;
        }
        int end = first;
        while (end < segments.size() && segments.get(end).baseOffset() < to) {
            end++;
        }
        return segments.subList(first, end);
    }

    private static long bytes(List<Segment> segments) {
        return segments.stream().mapToLong(Segment::sizeBytes).sum();
    }

    /** Share of the dirty bytes in all bytes that may be compacted, 0 to 1. */
    double dirtyRatio() {
        return (double) cleanableBytes / (cleanBytes + cleanableBytes);
    }

    /**
     * Whether the new records call for a compaction now. A full disk takes no more of them, so it would never reach the
     * ratio.
     */
    boolean isWorthwhile() {
        return cleanableBytes > 0
                && (delayMs > 0
                        || dirtyRatio() > config.minCleanableDirtyRatio()
                        || isUnfinished()
                        || log.directory().reserve().refusesClients());
    }

    /** A compaction ends within a segment if its key map is full. */
    private boolean isUnfinished() {
        return firstDirtyOffset > view.localStartOffset()
                && between(view.segments(), firstDirtyOffset, Long.MAX_VALUE)
                                .get(0)
                                .baseOffset()
                        < firstDirtyOffset;
    }
}
