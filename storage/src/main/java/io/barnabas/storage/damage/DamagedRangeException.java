package io.barnabas.storage.damage;

import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.storage.segment.SegmentNames;

/** Thrown for a read that needs a part of a log which is known to be damaged. */
public final class DamagedRangeException extends CorruptRecordsException {
    private static final long serialVersionUID = 1L;

    public DamagedRangeException(DamagedRange range) {
        super(SegmentNames.name(range.segmentOffset(), SegmentNames.LOG) + " " + range.predicate());
    }
}
