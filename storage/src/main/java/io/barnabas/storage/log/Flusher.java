package io.barnabas.storage.log;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.function.Supplier;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.epoch.LeaderEpochs;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.segment.Segment;

/**
 * Brings a log to stable storage and remembers how far. Records below the recovery point survive a power loss, and the
 * next start does not scan them. Any thread; only one flush of a log runs at a time. A truncation holds this object's
 * monitor, so that no flush counts records as durable that it saw before the truncation.
 */
final class Flusher {
    private final LogDirectory directory;
    private final TopicPartition partition;
    private final Path path;
    private final LeaderEpochs epochs;
    private final TopicIdFile topicId;
    private volatile long recoveryPoint;
    /** Segments that end at or below this offset have their indexes on stable storage. */
    private volatile long indexesForcedUpTo;

    private volatile long lastFlushMs;
    private final long directoryEntry;
    private boolean directoryEntryForced;
    private boolean lastNamesForced;
    /** Whether the log was removed from its store. Another log's files may now be at the same path. */
    private boolean gone;

    /**
     * @param activeBaseOffset base offset of the active segment
     * @param onStableStorage whether the partition's directory entry is known to survive a power loss
     */
    Flusher(
            LogContext context,
            LeaderEpochs epochs,
            TopicIdFile topicId,
            long recoveryPoint,
            long activeBaseOffset,
            boolean onStableStorage,
            long nowMs) {
        this.directory = context.directory();
        this.partition = context.partition();
        this.path = context.path();
        this.epochs = epochs;
        this.topicId = topicId;
        this.recoveryPoint = recoveryPoint;
        // A flush does not include the indexes of the active segment.
        this.indexesForcedUpTo = Math.min(recoveryPoint, activeBaseOffset);
        this.directoryEntry = directory.entries().mark();
        this.directoryEntryForced = onStableStorage;
        this.lastFlushMs = nowMs;
    }

    /** Offset below which the log is on stable storage. */
    long recoveryPoint() {
        return recoveryPoint;
    }

    /**
     * The offset to write to the recovery point checkpoint. After a crash, the next start trusts every segment that
     * ends at or below it, with its indexes. The indexes of the active segment are never forced, and this segment may
     * be rolled at any time. If the recovery point lies in it, this offset is therefore lower.
     */
    long checkpointOffset(LogView view) {
        long durable = recoveryPoint;
        long forced = indexesForcedUpTo;
        long activeBase = view.active().baseOffset();
        if (activeBase > forced) {
            return Math.min(
                    Math.min(durable, forced),
                    view.segment(view.segmentOf(forced)).baseOffset());
        }
        return durable > activeBase ? durable - 1 : durable;
    }

    /** The segments that end at or below this offset are on stable storage, with their names and indexes. */
    long completeUpTo() {
        return Math.min(recoveryPoint, indexesForcedUpTo);
    }

    /** Whether {@link #flushRolled} has anything to do. */
    boolean hasUnflushedRolled(LogView view) {
        return view.active().baseOffset() > Math.min(recoveryPoint, indexesForcedUpTo);
    }

    long lastFlushMs() {
        return lastFlushMs;
    }

    /**
     * Makes everything up to the log end durable. If this fails, even for lack of space, the directory goes offline,
     * because an acknowledgement may wait for it.
     */
    synchronized void flush(Supplier<LogView> log, long nowMs) throws StorageException {
        var view = log.get();
        flush(view, view.logEndOffset(), false, nowMs);
    }

    /**
     * Like {@link #flush}, but the directory stays online if there is no space for the log's small files. The flush can
     * then be repeated later.
     */
    synchronized void flushUnlessFull(Supplier<LogView> log, long nowMs) throws StorageException {
        var view = log.get();
        flush(view, view.logEndOffset(), true, nowMs);
    }

    /** Makes the rolled segments and their indexes durable. Handles a lack of space like {@link #flushUnlessFull}. */
    synchronized void flushRolled(Supplier<LogView> log, long nowMs) throws StorageException {
        var view = log.get();
        flush(view, view.active().baseOffset(), true, nowMs);
    }

    private void flush(LogView view, long upTo, boolean mayWait, long nowMs) throws StorageException {
        if (gone) {
            return;
        }
        // A flush that leaves records out must not postpone the one that flush.ms demands.
        if (upTo >= view.logEndOffset()) {
            lastFlushMs = nowMs;
        }
        long activeBase = view.active().baseOffset();
        if (upTo <= recoveryPoint && indexesForcedUpTo >= activeBase) {
            return;
        }
        directory.ensureOnline();
        long startedNanos = directory.clock().nanoTime();
        boolean newId;
        boolean namesForced;
        try {
            // Write the small files first, because they need disk space. If there is none, the flush fails before it
            // has begun.
            newId = topicId.forceContent();
            // The files of the view exist already, so the fsync of the directory for the epochs covers their names too.
            namesForced = epochs.flush();
        } catch (IOException e) {
            var what = "Cannot write the epochs or the topic id of " + path.getFileName();
            throw mayWait ? directory.failUnlessFull(what, e) : directory.failUnlessOutOfDescriptors(what, e);
        }
        try {
            // Rolled segments may have been deleted or compacted before their flush. A power loss must not bring them
            // back below the recovery point, where the next start would trust them.
            boolean newNames = newId || hasUnflushedRolled(view);
            int last = view.segmentCount() - 1;
            for (int i = view.segmentOf(Math.min(recoveryPoint, indexesForcedUpTo)); i <= last; i++) {
                if (view.sizeBytes(i) > 0 && view.segment(i).baseOffset() < upTo) {
                    newNames |= view.segment(i).baseOffset() >= recoveryPoint;
                    force(view.segment(i), i < last);
                }
            }
            if (newNames && !namesForced && !lastNamesForced) {
                directory.disk().forceDirectory(path);
            }
            if (newId) {
                topicId.nameForced();
            }
            forceDirectoryEntry();
            recoveryPoint = Math.max(recoveryPoint, upTo);
            indexesForcedUpTo = Math.max(indexesForcedUpTo, activeBase);
            directory.flushTimes().done(startedNanos);
        } catch (IOException e) {
            throw directory.failUnlessOutOfDescriptors(
                    "Cannot flush " + path.getFileName() + " up to offset " + upTo, e);
        }
    }

    /** A missing file is damage of this log, unless the whole directory is gone. */
    synchronized void force(Segment segment, boolean withIndexes) throws IOException {
        if (!segment.forceWhatIsLeft(withIndexes)) {
            if (!directory.disk().isDirectory(path)) {
                throw new NoSuchFileException(segment.log().path().toString());
            }
            directory.suspects().add(partition, segment.baseOffset());
        }
    }

    private void forceDirectoryEntry() throws IOException {
        if (!directoryEntryForced) {
            directory.entries().force(directoryEntry);
            directoryEntryForced = true;
        }
    }

    /** Notes that the names of all files are durable. Precondition: the log gets no further segments. */
    synchronized void lastNamesForced() {
        lastNamesForced = true;
    }

    /** Makes all later flushes do nothing. Waits for a running flush. */
    synchronized void leave() {
        gone = true;
    }

    synchronized boolean hasLeft() {
        return gone;
    }

    /**
     * Lowers the recovery point for a truncation. The caller holds this object's monitor until the published view shows
     * the truncation.
     *
     * @param activeBaseOffset base offset of the segment that becomes the active one
     */
    void truncatedTo(long offset, long activeBaseOffset) {
        recoveryPoint = Math.min(recoveryPoint, offset);
        indexesForcedUpTo = Math.min(indexesForcedUpTo, activeBaseOffset);
    }

    /**
     * Sets the recovery point of a log that was emptied and continues at an offset. Only the names of its files tell this
     * offset, so its directory must survive a power loss even without a flush.
     */
    void restartedAt(long offset) throws IOException {
        forceDirectoryEntry();
        recoveryPoint = offset;
        indexesForcedUpTo = offset;
    }
}
