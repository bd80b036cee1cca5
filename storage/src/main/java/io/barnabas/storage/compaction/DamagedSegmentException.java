package io.barnabas.storage.compaction;

import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.storage.segment.Segment;

/** Thrown when a compaction meets bytes that are no intact batch. */
final class DamagedSegmentException extends CorruptRecordsException {
    private static final long serialVersionUID = 1L;

    private final long segmentOffset;

    DamagedSegmentException(Segment segment, String message) {
        super(message);
        this.segmentOffset = segment.baseOffset();
    }

    long segmentOffset() {
        return segmentOffset;
    }
}
