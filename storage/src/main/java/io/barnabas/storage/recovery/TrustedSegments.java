package io.barnabas.storage.recovery;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Set;

import io.barnabas.storage.file.OpenFiles;
import io.barnabas.storage.index.OffsetIndex;
import io.barnabas.storage.index.TimeIndex;
import io.barnabas.storage.producer.TransactionIndex;
import io.barnabas.storage.segment.Segment;
import io.barnabas.storage.segment.SegmentNames;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the segments of a log without reading them through, if quick checks of their indexes allow that. */
final class TrustedSegments {
    private static final Logger LOG = LoggerFactory.getLogger(LogLoader.class);

    private final LogToLoad log;
    private final OpenFiles files;
    private final Path directory;
    private final Set<String> names;
    private final ExpectedSegments expected;

    /** Null if the end of the last segment must be read. */
    private final LogSummary summary;

    private Segment summarized;
    private boolean knowsFormat;

    TrustedSegments(LogToLoad log, Set<String> names, ExpectedSegments expected, LogSummary summary) {
        this.log = log;
        this.files = log.directory().files();
        this.directory = log.path();
        this.names = names;
        this.expected = expected;
        this.summary = summary;
    }

    /**
     * Returns null if an index is missing or wrong.
     *
     * @param nextBase {@link Long#MAX_VALUE} for the last segment
     */
    Segment open(long base, long nextBase) throws IOException {
        summarized = nextBase == Long.MAX_VALUE && summary != null ? openSummarized(base) : null;
        if (summarized != null) {
            return summarized;
        }
        var segment = openTrusted(base, nextBase, false);
        if (segment != null && !knowsFormat) {
            refuseOldFormat(segment);
            knowsFormat = segment.sizeBytes() > 0;
        }
        return segment;
    }

    Segment.BatchesEnd endOf(Segment last) throws IOException {
        return last.equals(summarized) ? new Segment.BatchesEnd(summary.nextOffset(), false) : last.readEnd();
    }

    /** Whether the summary is that of the last segment, and says that the log has no producers. */
    boolean hasNoProducers(Segment last) {
        return last.equals(summarized) && !summary.hasProducers();
    }

    /** Null if the summary is not that of this last segment, or if the transaction index is damaged. */
    private Segment openSummarized(long base) throws IOException {
        int transactions = transactions(base);
        if (base != summary.baseOffset() || transactions < 0) {
            return null;
        }
        var segment = Segment.existing(
                files,
                directory,
                base,
                Math.toIntExact(summary.records().sizeBytes()),
                summary.offsetEntries(),
                summary.timeEntries(),
                transactions * TransactionIndex.ENTRY_SIZE_BYTES,
                log.nowMs());
        if (!hasSoundAborts(segment, Long.MAX_VALUE)) {
            segment.discard();
            return null;
        }
        segment.closedWith(summary.maxTimestamp());
        return segment;
    }

    private boolean hasSoundAborts(Segment segment, long nextBase) throws IOException {
        return segment.transactionIndex().isSane(nextBase) && expected.mayHaveAllAborts(segment);
    }

    /**
     * Refuses a log that has messages of an old format. These are always the oldest, so checking the first segment with
     * records is enough.
     */
    private static void refuseOldFormat(Segment segment) throws IOException {
        if (segment.sizeBytes() > 0) {
            var channel = segment.log().acquire();
            try {
                OldFormat.refuse(channel, segment.log().path(), 0, segment.sizeBytes());
            } finally {
                segment.log().release();
            }
        }
    }

    /**
     * Opens a segment without reading it through. Returns null if an index is missing, or if a quick check shows that
     * it does not belong to the segment.
     *
     * @param trimmed whether the indexes were just trimmed
     */
    private Segment openTrusted(long base, long nextBase, boolean trimmed) throws IOException {
        boolean isLast = nextBase == Long.MAX_VALUE;
        int offsetEntries = entries(base, SegmentNames.INDEX, OffsetIndex.ENTRY_SIZE_BYTES);
        int timeEntries = entries(base, SegmentNames.TIME_INDEX, TimeIndex.ENTRY_SIZE_BYTES);
        int transactions = transactions(base);
        long size = files.disk().sizeBytes(directory.resolve(SegmentNames.name(base, SegmentNames.LOG)));
        // If a truncation emptied the segment, a power loss after the clean stop may bring its old indexes back.
        boolean stale = size == 0 && (offsetEntries > 0 || timeEntries > 0 || transactions > 0);
        if (offsetEntries >= 0 && timeEntries >= 0 && transactions >= 0 && !stale) {
            var segment = Segment.existing(
                    files,
                    directory,
                    base,
                    Math.toIntExact(size),
                    offsetEntries,
                    timeEntries,
                    transactions * TransactionIndex.ENTRY_SIZE_BYTES,
                    log.nowMs());
            if (trimmed) {
                // The last entry of the time index is missing too.
                segment.rereadMaxTimestamp();
                segment.seal();
            }
            if (hasSoundAborts(segment, nextBase) && (!isLast || segment.hasFittingIndexes())) {
                return segment;
            }
            segment.discard();
        }
        if (isLast && !trimmed && trimIndexes(base)) {
            return openTrusted(base, nextBase, true);
        }
        LOG.warn("{}: rebuilding an index of segment {} that is missing, damaged or not readable", directory, base);
        return null;
    }

    private int transactions(long base) throws IOException {
        if (!names.contains(SegmentNames.name(base, SegmentNames.TXN_INDEX))) {
            return 0;
        }
        int transactions = entries(base, SegmentNames.TXN_INDEX, TransactionIndex.ENTRY_SIZE_BYTES);
        // The file is created with its first entry. If it is empty, that entry was lost.
        return transactions == 0 ? -1 : transactions;
    }

    private int entries(long base, String suffix, int entrySizeBytes) throws IOException {
        var name = SegmentNames.name(base, suffix);
        if (!names.contains(name)) {
            return -1;
        }
        var path = directory.resolve(name);
        long size;
        try {
            size = files.disk().sizeBytes(path);
        } catch (FileSystemException e) {
            // The file is not readable, or it is a directory.
            return -1;
        }
        boolean whole = size % entrySizeBytes == 0 && !PreallocatedIndex.is(files.disk(), path, size, entrySizeBytes);
        return whole ? Math.toIntExact(size / entrySizeBytes) : -1;
    }

    /** Cuts off the empty entries at the end of a segment's indexes; false if there are none. */
    private boolean trimIndexes(long base) throws IOException {
        boolean offsets = trim(base, SegmentNames.INDEX, OffsetIndex.ENTRY_SIZE_BYTES);
        boolean times = trim(base, SegmentNames.TIME_INDEX, TimeIndex.ENTRY_SIZE_BYTES);
        return offsets || times;
    }

    private boolean trim(long base, String suffix, int entrySizeBytes) throws IOException {
        var name = SegmentNames.name(base, suffix);
        var path = directory.resolve(name);
        try {
            if (!names.contains(name)
                    || !PreallocatedIndex.is(files.disk(), path, files.disk().sizeBytes(path), entrySizeBytes)) {
                return false;
            }
            log.directory().beginWriting();
            PreallocatedIndex.trim(files.disk(), path, entrySizeBytes);
            return true;
        } catch (FileSystemException e) {
            // The file is not readable, or it is a directory.
            return false;
        }
    }
}
