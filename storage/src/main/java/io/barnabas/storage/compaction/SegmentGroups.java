package io.barnabas.storage.compaction;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

import io.barnabas.storage.index.OffsetIndex;
import io.barnabas.storage.index.TimeIndex;
import io.barnabas.storage.segment.Segment;

/**
 * Decides which neighbouring segments a compaction merges into one. Without merging, segments would become smaller and
 * smaller.
 */
final class SegmentGroups {
    /** A merged segment is as young as its newest part, so this is how much later its oldest part may expire. */
    private static final int PERIODS_IN_RETENTION = 4;

    private SegmentGroups() {}

    static List<List<Segment>> of(List<Segment> segments, CompactionPlan plan) throws IOException {
        var config = plan.config();
        long endOffset = plan.firstUncleanableOffset();
        int maxBytes = config.segmentBytes();
        int maxIndexBytes = config.segmentIndexBytes();
        var groups = new ArrayList<List<Segment>>();
        int from = 0;
        while (from < segments.size()) {
            int to = from + 1;
            long bytes = segments.get(from).sizeBytes();
            long indexBytes = indexBytes(segments.get(from));
            long timeIndexBytes = timeIndexBytes(segments.get(from));
            while (to < segments.size()) {
                var next = segments.get(to);
                bytes += next.sizeBytes();
                indexBytes += indexBytes(next);
                timeIndexBytes += timeIndexBytes(next);
                long end = to + 1 < segments.size() ? segments.get(to + 1).baseOffset() : endOffset;
                boolean offsetsFit =
                        next.sizeBytes() == 0 || end - 1 - segments.get(from).baseOffset() <= Integer.MAX_VALUE;
                if (bytes > maxBytes || indexBytes > maxIndexBytes || timeIndexBytes > maxIndexBytes || !offsetsFit) {
                    break;
                }
                if (period(next, plan) != period(segments.get(from), plan)) {
                    break;
                }
                to++;
            }
            groups.add(segments.subList(from, to));
            from = to;
        }
        return groups;
    }

    /** The periods are fixed, so that merging again and again cannot keep old records young for ever. */
    private static long period(Segment segment, CompactionPlan plan) throws IOException {
        var config = plan.config();
        return config.expiresByTime()
                ? plan.view().newestOffsetMs(segment) / Math.max(1, config.retentionMs() / PERIODS_IN_RETENTION)
                : 0;
    }

    private static long indexBytes(Segment segment) {
        return (long) segment.offsetIndex().entries() * OffsetIndex.ENTRY_SIZE_BYTES;
    }

    private static long timeIndexBytes(Segment segment) {
        return (long) segment.timeIndex().entries() * TimeIndex.ENTRY_SIZE_BYTES;
    }
}
