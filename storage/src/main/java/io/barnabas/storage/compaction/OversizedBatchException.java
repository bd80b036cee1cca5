package io.barnabas.storage.compaction;

import io.barnabas.storage.segment.Segment;

/** Thrown when the heap is too small to read a batch. The compaction ends there, so all later tombstones stay. */
final class OversizedBatchException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final long segmentOffset;

    OversizedBatchException(Segment segment, long baseOffset, String reason) {
        super("The batch at offset " + baseOffset + " needs a larger heap. " + reason);
        this.segmentOffset = segment.baseOffset();
    }

    long segmentOffset() {
        return segmentOffset;
    }
}
