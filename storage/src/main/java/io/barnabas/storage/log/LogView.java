package io.barnabas.storage.log;

import java.io.IOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.wire.RecordBytes;
import io.barnabas.storage.damage.DamagedRange;
import io.barnabas.storage.damage.LogDamage;
import io.barnabas.storage.damage.WholeBatches;
import io.barnabas.storage.retention.SegmentFacts;
import io.barnabas.storage.segment.BatchTail;
import io.barnabas.storage.segment.Segment;

/**
 * A log as it was at one moment: immutable, published by the owner after every change, read by any thread.
 * {@code logStartOffset ≤ localStartOffset ≤ lastStableOffset ≤ highWatermark ≤ logEndOffset}.
 */
public final class LogView {
    private final long logStartOffset;
    private final long localStartOffset;
    private final long logEndOffset;
    private final long highWatermark;
    private final long lastStableOffset;
    private final Segment[] segments;
    private final int activeSizeBytes;
    private final BatchTail tail;
    private final int tailCount;
    private final LogDamage damage;

    // Created when needed. They are immutable, so threads may race for them.
    private ReadResult emptyRead;
    private ReadResult emptyCommittedRead;

    LogView(
            long logStartOffset,
            long localStartOffset,
            long logEndOffset,
            long highWatermark,
            long lastStableOffset,
            Segment[] segments,
            int activeSizeBytes,
            BatchTail tail,
            int tailCount,
            LogDamage damage) {
        this.logStartOffset = logStartOffset;
        this.localStartOffset = localStartOffset;
        this.logEndOffset = logEndOffset;
        this.highWatermark = highWatermark;
        this.lastStableOffset = lastStableOffset;
        this.segments = segments;
        this.activeSizeBytes = activeSizeBytes;
        this.tail = tail;
        this.tailCount = tailCount;
        this.damage = damage;
    }

    /** First offset that may be read. */
    public long logStartOffset() {
        return logStartOffset;
    }

    /** First offset that may be read from this disk. The records before it are in the object store. */
    public long localStartOffset() {
        return localStartOffset;
    }

    /** Whether the record at an offset is only in the object store. */
    public boolean isRemote(long offset) {
        return offset >= logStartOffset && offset < localStartOffset;
    }

    /** Offset that the next record gets. */
    public long logEndOffset() {
        return logEndOffset;
    }

    /** Offset below which records are committed. */
    public long highWatermark() {
        return highWatermark;
    }

    /** Offset below which no transaction is open. */
    public long lastStableOffset() {
        return lastStableOffset;
    }

    public LogDamage damage() {
        return damage;
    }

    /** The bad bytes that begin where an offset should. */
    Optional<DamagedRange> damageAt(long offset) {
        return damage.inSegment(segments[segmentOf(offset)].baseOffset()).stream()
                .filter(range -> range.position() != DamagedRange.NO_POSITION)
                .filter(range -> range.fromOffset() == offset)
                .findFirst();
    }

    /** What the segment with an offset should have in this view. */
    public WholeBatches.Extent extentAt(long offset) {
        int index = segmentOf(offset);
        return new WholeBatches.Extent(segments[index], sizeBytes(index), endOffset(index));
    }

    /** Number of segments, at least 1. */
    public int segmentCount() {
        return segments.length;
    }

    /** Bytes of all segments' data. */
    public long sizeBytes() {
        long size = activeSizeBytes;
        for (int i = 0; i < segments.length - 1; i++) {
            size += segments[i].sizeBytes();
        }
        return size;
    }

    /** Whether a read at this offset finds its batch without touching the disk, at most so far from the log's end. */
    public boolean isNearEnd(long offset, int maxBytes) {
        var place = tail.find(tailCount, offset);
        return place != null && activeSizeBytes - place.endPosition() <= maxBytes;
    }

    /** Estimates the offset that lies so many bytes after another one. The result is at most the end of its segment. */
    public long offsetAfter(long offset, long bytes) {
        int index = segmentOf(offset);
        long offsets = endOffset(index) - segments[index].baseOffset();
        double share = (double) bytes / Math.max(1, sizeBytes(index));
        return Math.min(endOffset(index), offset + 1 + (long) (Math.min(1, share) * offsets));
    }

    /** The end of the segment that has an offset: the base offset of the next one, or the log end offset. */
    public long segmentEndOffset(long offset) {
        return endOffset(segmentOf(offset));
    }

    /**
     * Whether an offset is in the object store, or in a closed segment that ends at or below the limit. A read ends with
     * its segment or object, so new records cannot enlarge a read at such an offset.
     */
    public boolean isInOlderSegment(long offset, long limit) {
        return isRemote(offset) || (offset < active().baseOffset() && segmentEndOffset(offset) <= limit);
    }

    /** Estimates how many bytes the local log has from an offset on. It is exact at the start of a segment. */
    public long bytesFrom(long offset) {
        int index = segmentOf(offset);
        long offsets = Math.max(1, endOffset(index) - segments[index].baseOffset());
        double share = (double) Math.max(0, endOffset(index) - offset) / offsets;
        long bytes = (long) (Math.min(1, share) * sizeBytes(index));
        for (int i = index + 1; i < segments.length; i++) {
            bytes += sizeBytes(i);
        }
        return bytes;
    }

    /** The bytes of the segments that end at or before an offset. */
    public long bytesOfSegmentsUpTo(long offset) {
        long bytes = 0;
        for (int i = 0; i < segments.length && endOffset(i) <= offset; i++) {
            bytes += sizeBytes(i);
        }
        return bytes;
    }

    long limit(ReadIsolation isolation) {
        return switch (isolation) {
            case LOG_END -> logEndOffset;
            case HIGH_WATERMARK -> highWatermark;
            case COMMITTED -> lastStableOffset;
        };
    }

    /** The result of a read that finds no records, as it does for most partitions of a Fetch request. */
    ReadResult emptyRead(ReadIsolation isolation) {
        boolean committed = isolation == ReadIsolation.COMMITTED;
        var read = committed ? emptyCommittedRead : emptyRead;
        if (read == null) {
            read = new ReadResult(ErrorCode.NONE, RecordBytes.EMPTY, committed ? List.of() : null, this);
            if (committed) {
                emptyCommittedRead = read;
            } else {
                emptyRead = read;
            }
        }
        return read;
    }

    /** Whether no segment was added, truncated or deleted between two views. */
    public boolean sameFiles(LogView other) {
        return segments == other.segments;
    }

    /** All segments, oldest first. The last one is active, so compaction must not touch it. */
    public List<Segment> segments() {
        return Collections.unmodifiableList(Arrays.asList(segments));
    }

    public Segment segment(int index) {
        return segments[index];
    }

    public Segment active() {
        return segments[segments.length - 1];
    }

    /** Bytes of a segment that this view covers. */
    int sizeBytes(int index) {
        return index == segments.length - 1 ? activeSizeBytes : segments[index].sizeBytes();
    }

    /** The offset at which the next segment begins, or the log end offset. */
    long endOffset(int index) {
        return index + 1 < segments.length ? segments[index + 1].baseOffset() : logEndOffset;
    }

    /** Index of the last segment whose base offset is at or below an offset; 0 if there is none. */
    int segmentOf(long offset) {
        int low = 0;
        int high = segments.length - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (segments[middle].baseOffset() <= offset) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** The largest timestamp of a segment; −1 for an active one without records. */
    long largestTimestampMs(int index) throws IOException {
        return index == segments.length - 1 && activeSizeBytes == 0 ? -1 : segments[index].largestTimestampMs();
    }

    /**
     * When the newest offset of a rolled segment in a compacted log was written. If compaction has removed its last
     * records, the date of the file stands for them (decisions/0019).
     */
    public long newestOffsetMs(Segment rolled) throws IOException {
        long largestMs = rolled.largestTimestampMs();
        long modifiedMs = rolled.log().lastModifiedMs();
        return modifiedMs > largestMs && rolled.readNextOffset() < segmentEndOffset(rolled.baseOffset())
                ? modifiedMs
                : largestMs;
    }

    /** The facts about each segment that retention needs, oldest first. */
    List<SegmentFacts> facts(boolean mayHaveGaps, long nowMs) throws IOException {
        var facts = new SegmentFacts[segments.length];
        long timeMs = -1;
        for (int i = segments.length - 1; i >= 0; i--) {
            if (damage.isEmpty() || damage.inSegment(segments[i].baseOffset()).isEmpty()) {
                timeMs = mayHaveGaps && i + 1 < segments.length ? newestOffsetMs(segments[i]) : largestTimestampMs(i);
            } else if (timeMs < 0) {
                // A damaged segment may lack its newest records, so it is as young as the next one.
                timeMs = nowMs;
            }
            facts[i] = new SegmentFacts(segments[i].baseOffset(), endOffset(i), sizeBytes(i), timeMs);
        }
        return Arrays.asList(facts);
    }

    BatchTail.Place recent(int segmentIndex, long offset) {
        return segmentIndex == segments.length - 1 ? tail.find(tailCount, offset) : null;
    }

    int recentEndUpTo(int segmentIndex, int position) {
        return segmentIndex == segments.length - 1 ? tail.lastEndUpTo(tailCount, position) : -1;
    }

    @Override
    public String toString() {
        return "LogView[" + logStartOffset + ".." + logEndOffset + ", highWatermark " + highWatermark + ", lastStable "
                + lastStableOffset + ", " + segments.length + " segments]";
    }
}
