package io.barnabas.storage.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.storage.file.Disk;
import io.barnabas.storage.file.LeasedFile;
import io.barnabas.storage.file.OpenFiles;
import io.barnabas.storage.index.OffsetIndex;
import io.barnabas.storage.index.TimeIndex;
import io.barnabas.storage.producer.TransactionIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One segment of a log: {@code <base offset>.log} with its offset, time and transaction indexes. Files are opened when
 * needed. Only the owner of the log changes a segment. Any thread may read it, up to the end of its {@code LogView}.
 */
public final class Segment {
    private static final Logger LOG = LoggerFactory.getLogger(Segment.class);
    private static final long UNKNOWN = Long.MIN_VALUE;

    private final long baseOffset;
    private final BatchFile batches;
    private final OffsetIndex offsetIndex;
    private final TimeIndex timeIndex;
    private final TransactionIndex transactionIndex;
    private final long createdMs;
    /** Null until read from the time index. */
    private volatile TimeIndex.Entry maxTimestamp;

    private long firstTimestampMs = UNKNOWN;
    private volatile boolean misfitTold;
    private int bytesSinceIndexEntry;
    /** Whether the files were complete and durable when they were loaded, and are still the same. */
    private boolean asLoaded;

    /** Whether the offset and time indexes are complete and durable, in a log that is being closed. */
    private boolean indexesForced;

    private Segment(
            OpenFiles files,
            Path directory,
            long baseOffset,
            int sizeBytes,
            int offsetEntries,
            int timeEntries,
            int transactionIndexBytes,
            long createdMs,
            String suffix) {
        this.baseOffset = baseOffset;
        this.batches = new BatchFile(
                files.file(directory, SegmentNames.name(baseOffset, SegmentNames.LOG) + suffix), baseOffset, sizeBytes);
        this.offsetIndex = new OffsetIndex(
                files.file(directory, SegmentNames.name(baseOffset, SegmentNames.INDEX) + suffix),
                baseOffset,
                offsetEntries);
        this.timeIndex = new TimeIndex(
                files.file(directory, SegmentNames.name(baseOffset, SegmentNames.TIME_INDEX) + suffix),
                baseOffset,
                timeEntries);
        this.transactionIndex = new TransactionIndex(
                files.file(directory, SegmentNames.name(baseOffset, SegmentNames.TXN_INDEX) + suffix),
                baseOffset,
                transactionIndexBytes);
        this.createdMs = createdMs;
    }

    /** Creates a new segment. Its files are created with the first write. */
    public static Segment create(OpenFiles files, Path directory, long baseOffset, long nowMs) {
        var segment = new Segment(files, directory, baseOffset, 0, 0, 0, 0, nowMs, "");
        segment.maxTimestamp = new TimeIndex.Entry(-1, baseOffset);
        return segment;
    }

    /**
     * A segment whose files exist and need no recovery.
     *
     * @param offsetEntries entries in the offset index file
     * @param timeEntries entries in the time index file
     * @param transactionIndexBytes size of the transaction index file; 0 if there is none
     */
    public static Segment existing(
            OpenFiles files,
            Path directory,
            long baseOffset,
            int sizeBytes,
            int offsetEntries,
            int timeEntries,
            int transactionIndexBytes,
            long nowMs) {
        var segment = new Segment(
                files, directory, baseOffset, sizeBytes, offsetEntries, timeEntries, transactionIndexBytes, nowMs, "");
        segment.asLoaded = true;
        return segment;
    }

    /**
     * Creates the segment that a compaction writes to. Its files end in {@code .cleaned} until {@link #renameBatches}. Deletes
     * the files that an earlier attempt left.
     */
    public static Segment createCleaned(OpenFiles files, Path directory, long baseOffset) throws IOException {
        var segment = new Segment(files, directory, baseOffset, 0, 0, 0, 0, 0, SegmentNames.CLEANED);
        segment.deleteFiles();
        segment.maxTimestamp = new TimeIndex.Entry(-1, baseOffset);
        return segment;
    }

    /** Deletes the files at once. Precondition: the segment never became part of a log. */
    public void deleteFiles() throws IOException {
        for (var file : files()) {
            file.discard();
            file.delete();
        }
    }

    /** Replaces the last suffix of the names of the indexes. Only the log's owner may call this. */
    public void renameIndexes(String oldSuffix, String newSuffix) throws IOException {
        for (var file : indexFiles()) {
            rename(file, oldSuffix, newSuffix);
        }
    }

    /** Likewise for the {@code .log} file. */
    public void renameBatches(String oldSuffix, String newSuffix) throws IOException {
        rename(log(), oldSuffix, newSuffix);
    }

    private static void rename(LeasedFile file, String oldSuffix, String newSuffix) throws IOException {
        var name = file.path().getFileName().toString();
        var plain = name.substring(0, name.length() - oldSuffix.length());
        file.rename(file.path().resolveSibling(plain + newSuffix));
    }

    private List<LeasedFile> indexFiles() {
        return List.of(offsetIndex.file(), timeIndex.file(), transactionIndex.file());
    }

    private List<LeasedFile> files() {
        return List.of(log(), offsetIndex.file(), timeIndex.file(), transactionIndex.file());
    }

    public long baseOffset() {
        return baseOffset;
    }

    /** Bytes written. */
    public int sizeBytes() {
        return batches.sizeBytes();
    }

    public LeasedFile log() {
        return batches.file();
    }

    public OffsetIndex offsetIndex() {
        return offsetIndex;
    }

    public TimeIndex timeIndex() {
        return timeIndex;
    }

    public TransactionIndex transactionIndex() {
        return transactionIndex;
    }

    /** The largest timestamp of the segment and the last offset of the batch that has it; (−1, base offset) if none. */
    public TimeIndex.Entry maxTimestamp() throws IOException {
        var known = maxTimestamp;
        if (known == null) {
            known = indexedMaxTimestamp();
            if (known == null) {
                warnOfWrongIndex(timeIndex.file());
                known = batches.maxTimestamp(new TimeIndex.Entry(-1, baseOffset), 0);
            }
            maxTimestamp = known;
        }
        return known;
    }

    /**
     * Reads the largest timestamp from the last entry of the time index. Returns null if the batches contradict that
     * entry, because then the index is damaged.
     */
    private TimeIndex.Entry indexedMaxTimestamp() throws IOException {
        var last = timeIndex.last();
        if (sizeBytes() == 0) {
            return last;
        }
        // Retention uses this timestamp. If the index ended too early, retention would delete records too soon.
        return isWrong(last) || batches.hasLaterThan(last.timestampMs(), lastIndexedPosition()) ? null : last;
    }

    private boolean isWrong(TimeIndex.Entry entry) throws IOException {
        return entry.timestampMs() < 0
                ? entry.offset() != baseOffset
                : batches.disproves(entry, positionBefore(entry.offset()));
    }

    /** Offset at which to start a search for the first record with this timestamp or a later one. Thread-safe. */
    public long offsetBefore(long timestampMs) throws IOException {
        var entry = timeIndex.floor(timestampMs);
        if (isWrong(entry)) {
            warnOfWrongIndex(timeIndex.file());
            return baseOffset;
        }
        return entry.offset();
    }

    /** Position of a batch at or before this offset, where a scan for the offset can start. Thread-safe. */
    public int positionBefore(long offset) throws IOException {
        int position = offsetIndex.positionBefore(offset);
        if (position == 0 || batches.beginsAt(position, offset)) {
            return position;
        }
        // An entry beyond the end of the file is no damage: the owner adds index entries just before it writes the
        // batch.
        if (position < 0 || position < sizeBytes()) {
            warnOfWrongIndex(offsetIndex.file());
        }
        return 0;
    }

    private int lastIndexedPosition() throws IOException {
        int position = offsetIndex.lastPosition();
        return position > 0 && batches.beginsAt(position, offsetIndex.lastOffset()) ? position : 0;
    }

    /** Start of the first indexed batch that starts at or after a position; −1 if none is known. Thread-safe. */
    public int startAtOrAfterPosition(int position) throws IOException {
        int found = offsetIndex.startAtOrAfterPosition(position);
        return found < 0 || batches.beginsAt(found, offsetIndex.offsetAtOrAfterPosition(position)) ? found : -1;
    }

    /** Last offset of the first indexed batch that starts at or after a position; −1 if none is known. Thread-safe. */
    public long offsetAtOrAfterPosition(int position) throws IOException {
        return startAtOrAfterPosition(position) < 0 ? -1 : offsetIndex.offsetAtOrAfterPosition(position);
    }

    /** Whether the last entries of both indexes match the batches. Check this before you append to the segment. */
    public boolean hasFittingIndexes() throws IOException {
        // A batch behind a gap has an entry even at position 0. In a later entry, that position means lost bytes.
        boolean hasOnlyFirstBatch = offsetIndex.entries() == 1 && offsetIndex.lastPosition() == 0 && sizeBytes() > 0;
        if (offsetIndex.entries() > 0 && !hasOnlyFirstBatch && lastIndexedPosition() <= 0) {
            return false;
        }
        // Retention would otherwise open the files of every idle log again.
        maxTimestamp = indexedMaxTimestamp();
        return maxTimestamp != null;
    }

    /** The offset after the last whole batch, and whether a part of another follows it. */
    public record BatchesEnd(long nextOffset, boolean isCutShort) {}

    /** Check this too before you append, because nothing behind a cut batch can be read. */
    public BatchesEnd readEnd() throws IOException {
        return batches.end(lastIndexedPosition());
    }

    /** Takes the place of {@link #hasFittingIndexes}, if the files are known to be as they were closed. */
    public void closedWith(TimeIndex.Entry knownMaxTimestamp) {
        maxTimestamp = knownMaxTimestamp;
    }

    /** Whether a read has found an index to be wrong. */
    public boolean hasWrongIndex() {
        return misfitTold;
    }

    /** Has the next check of the log find out whether the offset index or a batch is damaged. Thread-safe. */
    public void doubtOffsetIndex() {
        warnOfWrongIndex(offsetIndex.file());
    }

    private void warnOfWrongIndex(LeasedFile index) {
        if (!misfitTold) {
            misfitTold = true;
            LOG.warn(
                    "The index {} does not match its segment. Reads work without it, but slowly, until the scan"
                            + " of the logs or `barnabas damage check` has it rebuilt",
                    index.path());
        }
    }

    /**
     * Updates the indexes and the largest timestamp for a batch that is about to be written. Only the log's owner may
     * call this.
     *
     * @param position where the batch will start
     */
    public void note(
            int position, int batchSizeBytes, long lastOffset, long batchMaxTimestampMs, int indexIntervalBytes)
            throws IOException {
        asLoaded = false;
        if (firstTimestampMs == UNKNOWN && position == 0) {
            firstTimestampMs = batchMaxTimestampMs;
        }
        if (batchMaxTimestampMs > maxTimestamp().timestampMs()) {
            maxTimestamp = new TimeIndex.Entry(batchMaxTimestampMs, lastOffset);
        }
        if (bytesSinceIndexEntry > indexIntervalBytes) {
            index(position, lastOffset);
            bytesSinceIndexEntry = 0;
        }
        bytesSinceIndexEntry += batchSizeBytes;
    }

    /** Gives the batch that was noted last its index entries, unless it has them. Only the log's owner may call this. */
    public void index(int position, long lastOffset) throws IOException {
        offsetIndex.append(lastOffset, position);
        timeIndex.append(maxTimestamp.timestampMs(), maxTimestamp.offset());
    }

    /**
     * Sets the size of the file after recovery. Precondition: {@link #note} was called for all its batches. Only the
     * log's owner may call this.
     */
    public void recovered(int fileSizeBytes) {
        batches.sizeBytes(fileSizeBytes);
    }

    /** Writes buffers at the end by as few system calls as the platform allows. Only the log's owner may call this. */
    public void write(ByteBuffer[] buffers, int count, int totalBytes) throws IOException {
        if (sizeBytes() == 0) {
            // The index entries come later, but tools such as kafka-dump-log expect the files.
            offsetIndex.file().create();
            timeIndex.file().create();
        }
        batches.write(buffers, count, totalBytes);
    }

    /**
     * Truncates the file to {@link #sizeBytes}, durably, because a failed write may have left more bytes. Only the
     * log's owner may call this.
     */
    public void cutBack() throws IOException {
        asLoaded = false;
        batches.cutBack();
    }

    /**
     * Whether the log must roll to a new segment before it takes this batch, by Kafka's rules.
     *
     * @param stagedSizeBytes bytes written and staged so far
     * @param timestampMs the largest timestamp of the batch
     * @param maxJitterMs at most {@code rollMs}
     */
    public boolean mustRoll(
            int stagedSizeBytes,
            int batchSizeBytes,
            long lastOffset,
            long timestampMs,
            long nowMs,
            int segmentBytes,
            long rollMs,
            long maxJitterMs,
            int maxIndexBytes)
            throws IOException {
        return stagedSizeBytes > segmentBytes - batchSizeBytes
                || stagedSizeBytes > 0 && waitedMs(nowMs, timestampMs) > rollMs - jitterMs(maxJitterMs)
                || offsetIndex.entries() >= maxIndexBytes / OffsetIndex.ENTRY_SIZE_BYTES
                || timeIndex.entries() >= maxIndexBytes / TimeIndex.ENTRY_SIZE_BYTES - 1
                || lastOffset - baseOffset > Integer.MAX_VALUE;
    }

    /** How much earlier this segment rolls. The segments of different logs get different values below the limit. */
    private long jitterMs(long maxMs) {
        return maxMs == 0 ? 0 : ((log().directory().hashCode() + baseOffset) * 0x9E3779B97F4A7C15L >>> 1) % maxMs;
    }

    private long waitedMs(long nowMs, long timestampMs) throws IOException {
        if (firstTimestampMs == UNKNOWN && sizeBytes() > 0) {
            firstTimestampMs = readFirstTimestamp();
        }
        return firstTimestampMs >= 0 ? timestampMs - firstTimestampMs : nowMs - createdMs;
    }

    /**
     * The largest timestamp of the first batch, from which the age of the segment counts; −1 if there is none.
     * Thread-safe.
     */
    public long readFirstTimestamp() throws IOException {
        return batches.firstTimestampMs();
    }

    /**
     * Adds the last time index entry, which every rolled or closed segment has, and writes both indexes. Only the log's
     * owner may call this.
     */
    public void seal() throws IOException {
        // While batches were staged, a reader may have seen their entries before them.
        misfitTold = false;
        asLoaded = false;
        var max = maxTimestamp();
        if (max.timestampMs() >= 0) {
            timeIndex.append(max.timestampMs(), max.offset());
        }
        offsetIndex.writeOut();
        timeIndex.writeOut();
    }

    /**
     * Seals the active segment of a log that is closed, and forces the files that may have changed. Only the log's
     * owner may call this.
     *
     * @param dataForced whether the caller has just forced the batches
     */
    public void finish(boolean dataForced) throws IOException {
        if (asLoaded) {
            return;
        }
        if (!dataForced) {
            force(log());
        }
        if (!indexesForced) {
            seal();
            if (offsetIndex.hasChangedFile()) {
                force(offsetIndex.file());
            }
            if (timeIndex.hasChangedFile()) {
                force(timeIndex.file());
            }
        }
        transactionIndex.force();
    }

    /** Completes and closes the offset and time indexes of a log that is being closed. Forces nothing. */
    public void closeIndexes() throws IOException {
        if (sizeBytes() > 0) {
            seal();
            offsetIndex.file().discard();
            timeIndex.file().discard();
        }
    }

    /** Tells {@link #finish} that the file system was synced after {@link #closeIndexes}. */
    public void indexesForced() {
        indexesForced = true;
    }

    /** Forces the segment's data to the disk, and its indexes if asked. Thread-safe. */
    public void force(boolean withIndexes) throws IOException {
        force(log());
        if (withIndexes) {
            force(offsetIndex.file());
            force(timeIndex.file());
            transactionIndex.force();
        }
    }

    /** Like {@link #force}, but goes on without the files that are missing, and then returns false. */
    public boolean forceWhatIsLeft(boolean withIndexes) throws IOException {
        try {
            force(withIndexes);
            return true;
        } catch (NoSuchFileException e) {
            for (var file : withIndexes ? files() : List.of(log())) {
                if (file.exists()) {
                    force(file);
                }
            }
            return false;
        }
    }

    private static void force(LeasedFile file) throws IOException {
        var channel = file.acquire();
        try {
            Disk.force(channel);
        } finally {
            file.release();
        }
    }

    /**
     * Finds the first batch whose last offset is at or above this one, by the offset index and the batch headers.
     * Returns null if there is none below the limit. Thread-safe.
     *
     * <p>The search uses only base offsets where possible, so that a damaged header hides only its own batch. Behind
     * bytes that are not a batch, the rest of the segment cannot be found.
     *
     * @throws CorruptRecordsException if the batch may be hidden behind bytes that do not begin a batch
     */
    public BatchTail.Place find(long offset, int limit) throws IOException {
        return limit == 0 ? null : batches.find(offset, startOfWalk(offset, limit), limit);
    }

    /**
     * Whether bytes that are not a whole batch follow the last one; they may hide records. Searches from an offset on.
     * Thread-safe.
     */
    public boolean isCutShort(long fromOffset, int limit) throws IOException {
        return limit > 0 && batches.isCutShort(startOfWalk(fromOffset, limit), limit);
    }

    private int startOfWalk(long offset, int limit) throws IOException {
        return Math.min(positionBefore(offset), limit);
    }

    /**
     * Checks the bytes at which a reader of the batch headers stopped, because they may hide further batches.
     * Thread-safe.
     *
     * @param nextOffset the offset after the last batch that was found
     * @throws CorruptRecordsException if the bytes that are left do not begin a batch
     */
    public void checkEnd(BatchHeaders headers, long nextOffset) throws IOException {
        batches.checkEnd(headers, nextOffset);
    }

    /** The offset after the last whole batch, read from the file; the base offset if it holds none. */
    public long readNextOffset() throws IOException {
        return readEnd().nextOffset();
    }

    /**
     * Removes the batch that contains an offset, and all that follow; returns how many bytes were removed. Only the
     * log's owner may call this.
     */
    public int truncateTo(long offset) throws IOException {
        var place = find(offset, sizeBytes());
        return truncateTo(offset, place == null ? sizeBytes() : place.position());
    }

    /** Like the other method, for a caller that knows how many bytes have the batches before the offset. */
    public int truncateTo(long offset, int keep) throws IOException {
        asLoaded = false;
        int cut = sizeBytes() - keep;
        offsetIndex.truncateTo(offset);
        timeIndex.truncateTo(offset);
        transactionIndex.truncateTo(offset);
        if (cut > 0) {
            batches.truncateTo(keep);
        }
        if (keep == 0) {
            firstTimestampMs = UNKNOWN;
        }
        bytesSinceIndexEntry = 0;
        rereadMaxTimestamp();
        return cut;
    }

    /**
     * Reads the largest timestamp again: from the last entry of the time index, and from the batch headers after it.
     */
    public void rereadMaxTimestamp() throws IOException {
        var max = timeIndex.last();
        maxTimestamp = batches.maxTimestamp(max, max.timestampMs() < 0 ? 0 : positionBefore(max.offset()));
    }

    /**
     * Largest record timestamp, or when the file was last modified if no record has one. Precondition: the file exists,
     * which is certain unless the segment is active and empty. Thread-safe.
     */
    public long largestTimestampMs() throws IOException {
        long timestamp = maxTimestamp().timestampMs();
        return timestamp >= 0 ? timestamp : log().lastModifiedMs();
    }

    /** Creates empty files for a segment whose base offset must survive a restart although it has no records yet. */
    public void createFiles() throws IOException {
        log().acquireOrCreate();
        log().release();
        offsetIndex.writeOut();
        timeIndex.writeOut();
    }

    /**
     * Renames the {@code .log} file to {@code .deleted} and adds its new path to the list. Reads that hold a lease can finish.
     * Only the log's owner may call this.
     */
    public void retireBatches(List<Path> retired) throws IOException {
        retire(log(), retired);
    }

    /** Likewise for the indexes. */
    public void retireIndexes(List<Path> retired) throws IOException {
        for (var file : indexFiles()) {
            retire(file, retired);
        }
    }

    private static void retire(LeasedFile file, List<Path> retired) throws IOException {
        var to = file.path().resolveSibling(file.path().getFileName() + SegmentNames.DELETED);
        if (file.rename(to)) {
            retired.add(to);
        }
        file.discard();
    }

    /** Must be called after the partition's directory was renamed. Only the log's owner may call this. */
    public void movedTo(Path directory) {
        files().forEach(file -> file.movedTo(directory));
    }

    /** Closes the files; reads that hold a lease can finish first. */
    public void discard() {
        files().forEach(LeasedFile::discard);
    }

    @Override
    public String toString() {
        return batches.toString();
    }
}
