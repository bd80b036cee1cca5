package io.barnabas.storage.damage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

import io.barnabas.protocol.damage.DamageCause;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.storage.segment.IndexedOffsets;
import io.barnabas.storage.segment.IndexedOffsets.OffsetRange;
import io.barnabas.storage.segment.Segment;

/**
 * Reads the intact batches of a segment, and notes the ranges between them that are damaged. For one thread.
 *
 * <p>Behind damage, it goes on where the stated length or the offset index says that a batch begins. Only if the length
 * is unusable, it searches up to the next index entry ({@link BatchesBehindDamage}).
 */
public final class WholeBatches {
    /** Further damage extends the last range. */
    private static final int MAX_RANGES = 100;

    private static final int LEADER_EPOCH_AT = 12;
    private static final int MAGIC_AT = 16;
    private static final int CRC_AT = 17;
    private static final int CHECKED_FROM = 21;
    private static final int LAST_OFFSET_DELTA_AT = 23;
    private static final int MAX_TIMESTAMP_AT = 35;

    private final Segment segment;
    private final long endOffset;
    private final boolean isCutShort;
    private final Reads reads;
    private final FileWindow file;
    private final EpochRule epochs;
    private final List<DamagedRange> damage = new ArrayList<>();

    /** Null before the first batch. */
    private Header current;

    private int nextPosition;
    private long nextOffset;
    private int searches;
    private boolean hasEnded;
    private boolean believesOffsetIndex;
    private boolean restoresOffsets;

    /** Like the method of a file channel. */
    public interface Reads {
        int read(ByteBuffer target, long position) throws IOException;
    }

    /** Says which leader epochs the batch at an offset may have. */
    public interface EpochRule {
        EpochRule ANY = (epoch, offset) -> true;

        boolean allows(int epoch, long offset);
    }

    /**
     * What a segment should have.
     *
     * @param endOffset the base offset of the next segment, or the end of the log
     */
    public record Extent(Segment segment, long sizeBytes, long endOffset) {}

    private record Header(int position, int endPosition, long baseOffset, long nextOffset, int epoch, long crc) {
        Header movedBy(long offsets) {
            return new Header(position, endPosition, baseOffset + offsets, nextOffset + offsets, epoch, crc);
        }
    }

    /** Begins at the start of the segment. The file has {@code fileBytes} now. */
    public WholeBatches(Extent extent, Reads reads, long fileBytes, EpochRule epochs) {
        this.segment = extent.segment;
        this.endOffset = extent.endOffset;
        this.isCutShort = fileBytes < extent.sizeBytes;
        this.file = new FileWindow(reads, (int) Math.min(fileBytes, extent.sizeBytes));
        this.reads = reads;
        this.epochs = epochs;
        this.nextOffset = segment.baseOffset();
    }

    /** Skips what the index shows to lie before an offset. Precondition: nothing was read yet. */
    public WholeBatches near(long offset) throws IOException {
        try {
            nextPosition = Math.min(segment.positionBefore(offset), file.sizeBytes());
        } catch (IOException e) {
            IndexedOffsets.ignoreIfDamage(e);
        }
        return this;
    }

    /**
     * If true, a batch counts as damaged when its offset differs from the offset index, unless the time index agrees
     * with the batch. If false, the time index must agree with the offset index. Pass true only if another replica can
     * resend the batch, because the index may be the damaged file.
     */
    public WholeBatches believingOffsetIndex(boolean believes) {
        believesOffsetIndex = believes;
        return this;
    }

    /** Gives a batch its offset back if both indexes have it, instead of passing the batch as damaged. */
    public WholeBatches restoringOffsets() {
        restoresOffsets = true;
        return this;
    }

    /** Moves to the next intact batch; false if there is none. */
    public boolean next() throws IOException {
        int position = nextPosition;
        while (position < file.sizeBytes()) {
            var header = restoresOffsets ? restored(headerAt(position)) : headerAt(position);
            if (header == null || !isIntact(header) || isMoved(header)) {
                position = nextStart(position, header);
            } else if (position > nextPosition && header.baseOffset == nextOffset && !hasNoGapBehind(header)) {
                // The bad bytes have reached its base offset, which now is that of the batch before it.
                position = header.endPosition;
            } else if (overlapsSuccessor(header) && !(position > nextPosition && hasLoweredSuccessor(header))) {
                // Either base offset may be the wrong one, but a lowered one leaves a gap behind its batch.
                var successor = headerAt(header.endPosition);
                position = hasNoGapBehind(successor) ? successor.position : successor.endPosition;
            } else {
                if (position > nextPosition) {
                    note(header.baseOffset, DamageCause.CHANGED_BYTES);
                }
                current = header;
                nextPosition = header.endPosition;
                nextOffset = header.nextOffset;
                return true;
            }
        }
        if (!hasEnded && (isCutShort || nextPosition < file.sizeBytes())) {
            note(endOffset, isCutShort ? DamageCause.CUT_SHORT : DamageCause.CHANGED_BYTES);
        }
        hasEnded = true;
        nextPosition = file.sizeBytes();
        return false;
    }

    private void note(long end, DamageCause cause) {
        if (end <= nextOffset) {
            damage.add(DamagedRange.ofFiles(segment.baseOffset(), cause));
        } else if (damage.size() < MAX_RANGES) {
            damage.add(new DamagedRange(segment.baseOffset(), nextOffset, end, nextPosition, cause));
        } else {
            var last = damage.remove(damage.size() - 1);
            damage.add(new DamagedRange(last.segmentOffset(), last.fromOffset(), end, last.position(), last.cause()));
        }
    }

    /** Null if no batch can begin here. */
    private Header headerAt(int position) throws IOException {
        if (file.sizeBytes() - position < RecordBatch.HEADER_SIZE_BYTES) {
            return null;
        }
        var bytes = file.slice(position, RecordBatch.HEADER_SIZE_BYTES);
        long sizeBytes = RecordBatch.statedSizeBytes(bytes, 0);
        if (sizeBytes < RecordBatch.HEADER_SIZE_BYTES || sizeBytes > file.sizeBytes() - position) {
            return null;
        }
        // No offset follows that of a batch with another format.
        long base = bytes.get(MAGIC_AT) == RecordBatch.MAGIC ? bytes.getLong(0) : Long.MAX_VALUE;
        return new Header(
                position,
                position + (int) sizeBytes,
                base,
                base + bytes.getInt(LAST_OFFSET_DELTA_AT) + 1,
                bytes.getInt(LEADER_EPOCH_AT),
                Integer.toUnsignedLong(bytes.getInt(CRC_AT)));
    }

    /** The checksum covers neither the base offset nor the leader epoch. */
    private boolean isIntact(Header header) throws IOException {
        return nextOffset <= header.baseOffset
                && header.baseOffset < header.nextOffset
                && header.nextOffset <= endOffset
                && hasValidChecksum(header)
                && (epochs.allows(header.epoch, header.baseOffset) || isRuleWrongAt(header));
    }

    private boolean isMoved(Header header) throws IOException {
        long difference = indexedDifference(header);
        if (difference == 0) {
            return false;
        }
        boolean believes = believesOffsetIndex
                && (mayHaveOnlyZeroEntries(header)
                        || !IndexedOffsets.mayBeZeroed(segment, header.nextOffset - 1 + difference));
        if (isInTimeIndex(header, difference) || (believes && !isInTimeIndex(header, 0))) {
            return true;
        }
        segment.doubtOffsetIndex();
        return false;
    }

    /** Then intact indexes look like zeroed ones, and only another replica can tell where the batch belongs. */
    private boolean mayHaveOnlyZeroEntries(Header header) throws IOException {
        return header.position == 0 && header.endPosition == file.sizeBytes() && maxTimestampMs(header) <= 0;
    }

    private Header restored(Header header) throws IOException {
        long difference = header == null || header.nextOffset <= header.baseOffset ? 0 : indexedDifference(header);
        return difference != 0 && isInTimeIndex(header, difference) ? header.movedBy(difference) : header;
    }

    private long indexedDifference(Header header) throws IOException {
        boolean followsUnreadBatch = current == null && nextPosition > 0;
        var room = new OffsetRange(
                followsUnreadBatch ? header.baseOffset : nextOffset,
                file.sizeBytes() - header.endPosition < Long.BYTES
                        ? endOffset
                        : file.slice(header.endPosition, Long.BYTES).getLong(0));
        return IndexedOffsets.difference(
                segment, header.position, new OffsetRange(header.baseOffset, header.nextOffset), room);
    }

    private boolean isInTimeIndex(Header header, long difference) throws IOException {
        return IndexedOffsets.isInTimeIndex(segment, maxTimestampMs(header), header.nextOffset - 1 + difference);
    }

    private long maxTimestampMs(Header header) throws IOException {
        return file.slice(header.position + MAX_TIMESTAMP_AT, Long.BYTES).getLong(0);
    }

    private boolean hasValidChecksum(Header header) throws IOException {
        file.readAhead(header.position, header.endPosition);
        return file.checksum(header.position + CHECKED_FROM, header.endPosition) == header.crc;
    }

    /** It is, if an intact neighbour has the same epoch or breaks the rule too, as in a log whose epochs go back. */
    private boolean isRuleWrongAt(Header header) throws IOException {
        var successor = headerAt(header.endPosition);
        return (current != null && agreesAgainstRule(current, header))
                || (successor != null && agreesAgainstRule(successor, header) && hasValidChecksum(successor));
    }

    private boolean agreesAgainstRule(Header neighbour, Header header) {
        return neighbour.epoch == header.epoch || !epochs.allows(neighbour.epoch, neighbour.baseOffset);
    }

    /** Only a batch behind a gap can have too high an offset. */
    private boolean overlapsSuccessor(Header header) throws IOException {
        var successor = header.baseOffset > nextOffset ? headerAt(header.endPosition) : null;
        return successor != null && nextOffset < successor.baseOffset && successor.baseOffset < header.nextOffset;
    }

    /** Whether the next batch would just fill the offsets between this one and the one after it. */
    private boolean hasLoweredSuccessor(Header header) throws IOException {
        var successor = headerAt(header.endPosition);
        return goesOnWith(header.nextOffset + successor.nextOffset - successor.baseOffset, successor.endPosition);
    }

    private boolean hasNoGapBehind(Header header) throws IOException {
        return goesOnWith(header.nextOffset, header.endPosition);
    }

    private boolean goesOnWith(long offset, int position) throws IOException {
        // The next batch may be cut short.
        return offset == endOffset
                || (file.sizeBytes() - position >= Long.BYTES
                        && offset == file.slice(position, Long.BYTES).getLong(0));
    }

    private int nextStart(int position, Header header) throws IOException {
        int indexed = indexedAfter(position);
        if (header != null && (header.endPosition == indexed || headerAt(header.endPosition) != null)) {
            // A changed length may lead to a later batch by chance.
            int end = new BatchesBehindDamage(reads, file.sizeBytes(), segment.baseOffset()).endOfBatch(position);
            return Math.min(indexed, end < 0 ? header.endPosition : end);
        }
        // A search for each of many damaged places could read a large file again and again.
        return ++searches > MAX_RANGES
                ? indexed
                : new BatchesBehindDamage(reads, indexed, segment.baseOffset())
                        .after(new BatchesBehindDamage.Place(position, nextOffset), endOffset - 1)
                        .map(BatchesBehindDamage.Place::position)
                        .orElse(indexed);
    }

    /** The next index entry that leads to a batch, or the end of the file. The index may be that of a replaced file. */
    private int indexedAfter(int position) throws IOException {
        try {
            int indexed = segment.offsetIndex().startAtOrAfterPosition(position + 1);
            while (position < indexed && indexed < file.sizeBytes() && !hasOwnHeaderAt(indexed)) {
                int next = segment.offsetIndex().startAtOrAfterPosition(indexed + 1);
                indexed = next > indexed ? next : -1;
            }
            return indexed > position ? Math.min(indexed, file.sizeBytes()) : file.sizeBytes();
        } catch (IOException e) {
            IndexedOffsets.ignoreIfDamage(e);
            return file.sizeBytes();
        }
    }

    private boolean hasOwnHeaderAt(int position) throws IOException {
        var header = headerAt(position);
        return header != null && segment.baseOffset() <= header.baseOffset && header.baseOffset < endOffset;
    }

    public long baseOffset() {
        return current.baseOffset;
    }

    /** The offset after the last intact batch so far. */
    public long nextOffset() {
        return nextOffset;
    }

    /** Where the current batch begins. */
    public int position() {
        return current.position;
    }

    /** Begins a search of the same file, for a caller that drops what this walk passes. */
    public DroppedBytes newDroppedBytes() {
        return new DroppedBytes(reads, file.sizeBytes(), segment.baseOffset(), nextPosition);
    }

    /** How far the file was read. */
    public int nextPosition() {
        return nextPosition;
    }

    /** The current batch, which is valid until the next call. */
    public RecordBatch batch() throws IOException {
        var bytes = file.slice(current.position, current.endPosition - current.position);
        if (restoresOffsets && bytes.getLong(0) != current.baseOffset) {
            bytes = ByteBuffer.allocate(bytes.remaining()).put(bytes).flip().putLong(0, current.baseOffset);
        }
        return new RecordBatch().wrap(bytes, 0);
    }

    /** What was passed so far. After {@link #near}, a first range may begin too early. */
    public List<DamagedRange> damage() {
        return damage;
    }
}
