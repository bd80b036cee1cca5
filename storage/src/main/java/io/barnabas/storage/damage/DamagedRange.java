package io.barnabas.storage.damage;

import io.barnabas.protocol.damage.DamageCause;

/**
 * Offsets of one segment whose records cannot be read from this replica. The range is empty if the records are whole, and
 * only the files must be written again.
 *
 * @param segmentOffset the base offset of the segment
 * @param position where the bad bytes begin in its file; {@link #NO_POSITION} if there are none, or that is unknown
 */
public record DamagedRange(long segmentOffset, long fromOffset, long endOffset, int position, DamageCause cause) {
    public static final int NO_POSITION = -1;

    /** Damage that hides no record. */
    public static DamagedRange ofFiles(long segmentOffset, DamageCause cause) {
        return new DamagedRange(segmentOffset, segmentOffset, segmentOffset, NO_POSITION, cause);
    }

    public boolean isEmpty() {
        return fromOffset >= endOffset;
    }

    public boolean overlaps(long from, long end) {
        return Math.max(from, fromOffset) < Math.min(end, endOffset);
    }

    /** A part of this range, in a segment that was written again without the bad bytes. */
    public DamagedRange part(long from, long end) {
        return new DamagedRange(segmentOffset, from, end, NO_POSITION, cause);
    }

    /** Follows the name of the segment in a sentence. */
    public String predicate() {
        return cause.predicate()
                + (isEmpty() ? "" : ", so the offsets " + fromOffset + " to " + (endOffset - 1) + " cannot be read");
    }
}
