package io.barnabas.storage.recovery;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

import io.barnabas.protocol.damage.DamageCause;
import io.barnabas.storage.checkpoint.PartitionMetadataFile;
import io.barnabas.storage.damage.DamagedRange;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.epoch.LeaderEpochs;
import io.barnabas.storage.file.OpenFiles;
import io.barnabas.storage.index.OffsetIndex;
import io.barnabas.storage.index.TimeIndex;
import io.barnabas.storage.producer.ProducerLedger;
import io.barnabas.storage.producer.TieredFile;
import io.barnabas.storage.producer.TransactionIndex;
import io.barnabas.storage.segment.Segment;
import io.barnabas.storage.segment.SegmentNames;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the log in one partition directory. After a clean shutdown the files are trusted, if the
 * last segment ends with a whole batch. Otherwise every segment that
 * reaches above the recovery point is read through, and the log ends at the first bad batch that the crash may explain. One thread per partition;
 * different partitions can be loaded at the same time.
 */
public final class LogLoader {
    private static final Logger LOG = LoggerFactory.getLogger(LogLoader.class);

    private final LogDirectory logDirectory;
    private final OpenFiles files;
    private final Path directory;
    private final int indexIntervalBytes;
    private final BooleanSupplier compacted;
    private long logStartCheckpoint;
    private final long recoveryPoint;
    private final boolean cleanShutdown;
    private final long nowMs;
    private final LongConsumer scannedBytes;
    private final List<Segment> segments = new ArrayList<>();

    private ExpectedSegments expected;
    /** Null if the active segment must be read. */
    private LogSummary summary;
    /** The end of the last segment, if that was opened without a recovery; otherwise −1. */
    private long trustedEnd = -1;

    /** Base offsets of the segments that were recovered after a crash. */
    private final TreeSet<Long> rebuilt = new TreeSet<>();
    /** Base offsets of the other segments whose indexes were rebuilt. */
    private final TreeSet<Long> reindexed = new TreeSet<>();

    /**
     * @param compacted whether the topic is compacted, so that offsets may be missing between batches
     * @param logStartCheckpoint last checkpointed log start offset, 0 if there is none
     * @param recoveryPoint offset below which the log was known to be on stable storage, 0 if unknown
     * @param scannedBytes called now and then with the number of bytes read since the last call, on the thread that
     *     loads
     */
    public LogLoader(
            LogDirectory logDirectory,
            Path directory,
            int indexIntervalBytes,
            BooleanSupplier compacted,
            long logStartCheckpoint,
            long recoveryPoint,
            boolean cleanShutdown,
            long nowMs,
            LongConsumer scannedBytes) {
        this.logDirectory = logDirectory;
        this.files = logDirectory.files();
        this.directory = directory;
        this.indexIntervalBytes = indexIntervalBytes;
        this.compacted = compacted;
        this.logStartCheckpoint = logStartCheckpoint;
        this.recoveryPoint = recoveryPoint;
        this.cleanShutdown = cleanShutdown;
        this.nowMs = nowMs;
        this.scannedBytes = scannedBytes;
    }

    /**
     * @param known null, or a summary that fits the files
     * @param cleanedOffset below which the log was compacted
     */
    public LoadedLog load(LeaderEpochs epochs, ProducerLedger producers, LogSummary known, long cleanedOffset)
            throws IOException {
        var listed = files.disk().list(directory);
        var names = new TreeSet<>(Leftovers.clear(files.disk(), directory, listed));
        // A leftover of a compaction may have replaced the segment.
        summary = names.containsAll(listed) ? known : null;
        if (names.contains(TieredFile.NAME)) {
            producers.foundTieredFile();
        }
        expected = new ExpectedSegments(logDirectory, directory, names, cleanShutdown);
        expected.standInForMissing(names, logStartCheckpoint);
        epochs.verify(names);
        boolean epochsKnown = epochs.size() > 0;
        loadSegments(names, epochs, producers);
        if (!epochsKnown && rebuilt.size() + reindexed.size() < segments.size()) {
            // These are only the epochs of the segments that were read through. Others may lie between them.
            epochs.clear();
        }
        long nextOffset = nextOffset();
        if (nextOffset < logStartCheckpoint && cleanShutdown && logStartCheckpoint > recoveryPoint) {
            // After a clean shutdown a log never ends before its start offset. Trusting the checkpoint would delete all
            // records. But if the recovery point confirms it, the log has lost its end.
            LOG.warn(
                    "{}: ignoring the start offset {} of the checkpoint, which must be wrong, because the log ends at offset {}",
                    directory,
                    logStartCheckpoint,
                    nextOffset);
            logStartCheckpoint = 0;
        }
        if (nextOffset < logStartCheckpoint) {
            LOG.warn(
                    "{}: the log ends at offset {}, before its start offset {}, so segment files must be missing. "
                            + "The log continues empty",
                    directory,
                    nextOffset,
                    logStartCheckpoint);
            logDirectory.beginWriting();
            for (var segment : segments) {
                deleteFiles(segment.baseOffset());
            }
            segments.clear();
            epochs.clear();
            nextOffset = logStartCheckpoint;
        }
        if (segments.isEmpty()) {
            segments.add(Segment.create(files, directory, nextOffset, nowMs));
            if (nextOffset > 0) {
                last().createFiles();
                files.disk().forceDirectory(directory);
            }
        }
        long logStart = Math.max(logStartCheckpoint, segments.get(0).baseOffset());
        if (epochs.firstOffset() > logStart) {
            var earlier = LeaderEpochs.empty(files.disk(), directory);
            for (int i : EpochRebuild.rebuild(earlier, segments, epochs.firstOffset())) {
                long end = i + 1 < segments.size() ? segments.get(i + 1).baseOffset() : nextOffset;
                expected.check(segments.get(i), end, false, true, names);
            }
            epochs.prepend(earlier);
        }
        epochs.truncateFromEnd(nextOffset);
        if (!producers.continuesStore()) {
            epochs.truncateFromStart(logStart);
        }
        var damage = expected.damage(segments, nextOffset);
        long activeOffset = last().baseOffset();
        if (reindexed.contains(activeOffset) && !damage.inSegment(activeOffset).isEmpty()) {
            rebuilt.add(activeOffset);
        }
        if (expected.mayHaveBeenUsedWithHoles() && !damage.isEmpty()) {
            // Another program may have guessed the producers across the hole.
            producers.cutSnapshotsAbove(damage.ranges().get(0).fromOffset());
        }
        // The repair fills these indexes, when it has all markers.
        reindexed.removeIf(base -> !damage.inSegment(base).isEmpty());
        var source = new ProducerRebuild.Source(segments, logStart, nextOffset, cleanedOffset, damage);
        var unfilled = ProducerRebuild.fillIndexes(producers, source, reindexed, nowMs).stream()
                .map(base -> DamagedRange.ofFiles(base, DamageCause.TRANSACTION_INDEX))
                .toList();
        if (!unfilled.isEmpty()) {
            source = new ProducerRebuild.Source(segments, logStart, nextOffset, cleanedOffset, damage.with(unfilled));
        }
        if (summary != null && !summary.hasProducers()) {
            producers.loadEmpty(logStart, nextOffset, nowMs);
        } else {
            ProducerRebuild.rebuild(producers, source, rebuilt, nowMs);
        }
        producers.loaded();
        if (cleanShutdown) {
            // A log that nobody uses needs no descriptors.
            segments.forEach(Segment::discard);
        }
        long trustedUpTo = cleanShutdown ? nextOffset : Math.min(recoveryPoint, nextOffset);
        return new LoadedLog(
                List.copyOf(segments),
                logStart,
                nextOffset,
                trustedUpTo,
                epochs,
                producers,
                source.damage(),
                expected.stored(),
                expected.keepNotesOf(segments));
    }

    private long nextOffset() throws IOException {
        if (summary != null) {
            return summary.nextOffset();
        }
        if (trustedEnd >= 0) {
            return trustedEnd;
        }
        return segments.isEmpty() ? logStartCheckpoint : last().readNextOffset();
    }

    private boolean endsWithWholeBatch(Segment last) throws IOException {
        var end = last.readEnd();
        trustedEnd = end.isCutShort() ? -1 : end.nextOffset();
        return !end.isCutShort();
    }

    /** Null if the summary is not that of this last segment, or if the transaction index is damaged. */
    private Segment openSummarized(long base, TreeSet<String> names) throws IOException {
        int transactions = transactions(base, names);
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
                nowMs);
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

    private Segment last() {
        return segments.get(segments.size() - 1);
    }

    private void loadSegments(TreeSet<String> names, LeaderEpochs epochs, ProducerLedger producers) throws IOException {
        deleteOrphans(names);
        var bases = new ArrayList<Long>();
        for (var name : names) {
            SegmentNames.baseOffset(name, SegmentNames.LOG).ifPresent(bases::add);
        }
        producers.deleteStraySnapshots(bases, names);
        long writtenEnd = cleanShutdown || logDirectory.hasLostNoWrite() ? Long.MAX_VALUE : recoveryPoint;
        var recovery = new SegmentRecovery(files, directory, indexIntervalBytes, epochs, writtenEnd, scannedBytes);
        // The later segments are not read, so one changed batch must not replace the epochs that are known.
        var reindexing = epochs.size() == 0
                ? recovery
                : new SegmentRecovery(
                        files, directory, indexIntervalBytes, epochs.copyTo(directory), writtenEnd, scannedBytes);
        var summarized = summary == null || bases.isEmpty() ? null : openSummarized(bases.get(bases.size() - 1), names);
        if (summarized == null) {
            summary = null;
        }
        boolean cut = false;
        Loss loss = null;
        for (int i = 0; i < bases.size(); i++) {
            long base = bases.get(i);
            if (cut) {
                loss = loss.withSegment(
                        files.disk().sizeBytes(directory.resolve(SegmentNames.name(base, SegmentNames.LOG))),
                        recovery.lastOffset(base));
                deleteFiles(base);
                continue;
            }
            if (summarized != null && base == summarized.baseOffset()) {
                segments.add(summarized);
                continue;
            }
            boolean isClosed = i + 1 < bases.size();
            boolean trusted =
                    cleanShutdown || (isClosed && (bases.get(i + 1) <= recoveryPoint || expected.wasComplete(base)));
            long nextBase = i + 1 < bases.size() ? bases.get(i + 1) : Long.MAX_VALUE;
            var segment = trusted ? openTrusted(base, nextBase, names, false) : null;
            if (segment != null && segments.stream().allMatch(older -> older.sizeBytes() == 0)) {
                refuseOldFormat(segment);
            }
            if (segment != null && i + 1 == bases.size() && !endsWithWholeBatch(segment)) {
                segment.discard();
                segment = null;
                trusted = false;
            }
            if (isClosed && trusted) {
                segments.add(checked(segment, base, nextBase, reindexing, names));
                continue;
            }
            if (isClosed && expected.wasWritten(base)) {
                segments.add(unflushed(base, nextBase, recovery, names));
                continue;
            }
            if (segment == null) {
                logDirectory.beginWriting();
                var recovered = recovery.recover(base, true, nowMs);
                segment = recovered.segment();
                expected.add(recovered.holes());
                (trusted ? reindexed : rebuilt).add(base);
                if (recovered.cutBytes() > 0) {
                    loss = Loss.in(recovered);
                }
                cut = !trusted && (recovered.cutBytes() > 0 || endsEarly(recovered.nextOffset(), bases, i));
                if (cut && loss == null) {
                    loss = Loss.in(recovered);
                }
                if (i + 1 < bases.size() && !cut) {
                    segment.seal();
                }
            }
            segments.add(segment);
        }
        if (bases.isEmpty() ? names.contains(PartitionMetadataFile.FILE) : expected.wasRolled(last().baseOffset())) {
            // The active segment may have been deleted.
            logDirectory.noteLostWrites();
        }
        if (loss != null) {
            logDirectory.noteLostWrites();
            LOG.warn("The log of {} is {}", directory.getFileName(), loss);
        }
        if (cut) {
            // After a crash, a deleted segment must not reappear beside newer records.
            files.disk().forceDirectory(directory);
        }
    }

    /**
     * Completes a closed segment that was on stable storage. What it lacks is damage, so the log goes on behind it.
     *
     * @param opened null if it needs new indexes
     */
    private Segment checked(Segment opened, long base, long nextBase, SegmentRecovery recovery, TreeSet<String> names)
            throws IOException {
        if (opened != null) {
            expected.check(opened, nextBase, false, false, names);
            return opened;
        }
        logDirectory.beginWriting();
        var recovered = recovery.recover(base, false, nowMs);
        reindexed.add(base);
        recovered.segment().seal();
        expected.check(recovered.segment(), nextBase, true, recovered.hasBadBytes(), names);
        return recovered.segment();
    }

    /** Recovers a closed segment that the crash has not touched. What it lacks is damage too. */
    private Segment unflushed(long base, long nextBase, SegmentRecovery recovery, TreeSet<String> names)
            throws IOException {
        logDirectory.beginWriting();
        var recovered = recovery.recover(base, false, nowMs);
        rebuilt.add(base);
        recovered.segment().seal();
        expected.check(recovered.segment(), nextBase, false, recovered.hasBadBytes(), names);
        return recovered.segment();
    }

    /**
     * Whether records are missing between this segment and the next one. If data was lost exactly at the end of a
     * batch, there are no bad bytes, only this gap. Compaction leaves gaps too, so in a compacted topic they are no
     * sign of a loss.
     */
    private boolean endsEarly(long nextOffset, List<Long> bases, int index) {
        return index + 1 < bases.size() && nextOffset < bases.get(index + 1) && !compacted.getAsBoolean();
    }

    private void deleteOrphans(TreeSet<String> names) throws IOException {
        for (var suffix : List.of(SegmentNames.INDEX, SegmentNames.TIME_INDEX, SegmentNames.TXN_INDEX)) {
            for (var name : List.copyOf(names)) {
                var base = SegmentNames.baseOffset(name, suffix);
                if (base.isPresent() && !names.contains(SegmentNames.name(base.getAsLong(), SegmentNames.LOG))) {
                    LOG.warn("{}: deleting {}, because its segment is missing", directory, name);
                    files.disk().delete(directory.resolve(name));
                    names.remove(name);
                }
            }
        }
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
    private Segment openTrusted(long base, long nextBase, TreeSet<String> names, boolean trimmed) throws IOException {
        boolean isLast = nextBase == Long.MAX_VALUE;
        int offsetEntries = entries(base, SegmentNames.INDEX, OffsetIndex.ENTRY_SIZE_BYTES, names);
        int timeEntries = entries(base, SegmentNames.TIME_INDEX, TimeIndex.ENTRY_SIZE_BYTES, names);
        int transactions = transactions(base, names);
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
                    nowMs);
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
        if (isLast && cleanShutdown && !trimmed && trimIndexes(base, names)) {
            return openTrusted(base, nextBase, names, true);
        }
        LOG.warn("{}: rebuilding an index of segment {} that is missing, damaged or not readable", directory, base);
        return null;
    }

    private int transactions(long base, TreeSet<String> names) throws IOException {
        if (!names.contains(SegmentNames.name(base, SegmentNames.TXN_INDEX))) {
            return 0;
        }
        int transactions = entries(base, SegmentNames.TXN_INDEX, TransactionIndex.ENTRY_SIZE_BYTES, names);
        // The file is created with its first entry. If it is empty, that entry was lost.
        return transactions == 0 ? -1 : transactions;
    }

    private int entries(long base, String suffix, int entrySizeBytes, TreeSet<String> names) throws IOException {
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
    private boolean trimIndexes(long base, TreeSet<String> names) throws IOException {
        boolean offsets = trim(base, SegmentNames.INDEX, OffsetIndex.ENTRY_SIZE_BYTES, names);
        boolean times = trim(base, SegmentNames.TIME_INDEX, TimeIndex.ENTRY_SIZE_BYTES, names);
        return offsets || times;
    }

    private boolean trim(long base, String suffix, int entrySizeBytes, TreeSet<String> names) throws IOException {
        var name = SegmentNames.name(base, suffix);
        var path = directory.resolve(name);
        try {
            if (!names.contains(name)
                    || !PreallocatedIndex.is(files.disk(), path, files.disk().sizeBytes(path), entrySizeBytes)) {
                return false;
            }
            logDirectory.beginWriting();
            PreallocatedIndex.trim(files.disk(), path, entrySizeBytes);
            return true;
        } catch (FileSystemException e) {
            // The file is not readable, or it is a directory.
            return false;
        }
    }

    private void deleteFiles(long base) throws IOException {
        expected.forget(base);
        for (var suffix : List.of(
                SegmentNames.LOG,
                SegmentNames.INDEX,
                SegmentNames.TIME_INDEX,
                SegmentNames.TXN_INDEX,
                SegmentNames.SNAPSHOT)) {
            files.disk().delete(directory.resolve(SegmentNames.name(base, suffix)));
        }
    }
}
