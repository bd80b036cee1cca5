package io.barnabas.storage.log;

import java.io.IOException;

import io.barnabas.storage.segment.BatchScan;
import io.barnabas.storage.segment.Segment;

/** Finds the offsets of a log that have no batch, because compaction has removed it here or on a leader. */
public final class OffsetGaps {
    private static final int HEADERS_BYTES = 4096;

    private OffsetGaps() {}

    /** Returns the first offset of the gap before an offset, or that offset if there is none. Reads from the disk. */
    public static long startBefore(LogView view, long offset) throws IOException {
        if (offset <= view.localStartOffset() || offset >= view.logEndOffset()) {
            return offset;
        }
        var segments = view.segments();
        long end = -1;
        for (int i = segments.size() - 1; i >= 0 && end < 0; i--) {
            end = endOfBatchesBelow(segments.get(i), offset);
        }
        return Math.min(offset, Math.max(end, view.localStartOffset()));
    }

    /** Returns −1 if no batch of the segment begins below the offset. */
    private static long endOfBatchesBelow(Segment segment, long offset) throws IOException {
        if (segment.baseOffset() >= offset || segment.sizeBytes() == 0) {
            return -1;
        }
        var channel = segment.log().acquire();
        try {
            var scan = new BatchScan(channel, segment.positionBefore(offset - 1), segment.sizeBytes(), HEADERS_BYTES);
            long end = -1;
            while (scan.nextHeader() && scan.baseOffset() < offset) {
                scan.load();
                end = scan.batch().nextOffset();
            }
            return end;
        } finally {
            segment.log().release();
        }
    }
}
