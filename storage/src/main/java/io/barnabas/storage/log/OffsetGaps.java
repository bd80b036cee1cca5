package io.barnabas.storage.log;

import java.io.IOException;

import io.barnabas.storage.segment.BatchHeaders;
import io.barnabas.storage.segment.Segment;

/** Finds the offsets of a log that have no batch, because compaction has removed it here or on a leader. */
final class OffsetGaps {
    private OffsetGaps() {}

    /** See {@link PartitionLog#startOfGapBefore}. */
    static long startBefore(LogView view, long offset) throws IOException {
        if (offset <= view.localStartOffset() || offset >= view.logEndOffset()) {
            return offset;
        }
        long end = -1;
        for (int i = view.segmentOf(offset - 1); i >= 0 && end < 0; i--) {
            end = endOfBatchesBelow(view.segment(i), view.sizeBytes(i), offset);
        }
        long start = Math.min(offset, Math.max(end, view.localStartOffset()));
        return view.damage().firstBetween(start, offset).isPresent() ? offset : start;
    }

    /** Returns −1 if no batch of the segment begins below the offset. */
    private static long endOfBatchesBelow(Segment segment, int sizeBytes, long offset) throws IOException {
        if (sizeBytes == 0) {
            return -1;
        }
        int from = Math.min(segment.positionBefore(offset - 1), sizeBytes);
        try (var headers = new BatchHeaders(segment.log(), from, sizeBytes)) {
            long end = -1;
            while (headers.next()) {
                if (headers.baseOffset() >= offset) {
                    return end;
                }
                end = headers.lastOffset() + 1;
            }
            // Bytes that are no batch may hide records.
            return headers.endPosition() < sizeBytes ? offset : end;
        }
    }
}
