package io.barnabas.storage.log;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

import io.barnabas.storage.damage.LogDamage;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.dir.PartitionDirectory;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.journal.Journal;
import io.barnabas.storage.recovery.LoadedLog;

/**
 * Replaces a log by its complete copy in another log directory. Used once, by the log's owner.
 *
 * <p>As in Kafka, the copy gets its final name before the log loses it, because two directories cannot be renamed at
 * once. After a crash in between there are two logs of one partition, and the next start decides which one to keep
 * ({@code DuplicateLogs}). Before the first rename, the whole copy is on stable storage, and the old directory's journal is
 * no longer needed for this log.
 */
public final class LogSwap {
    private final LogState source;
    private final LogState copy;
    private final PartitionLog copyLog;
    private final Journal sourceJournal;
    private final Journal targetJournal;

    public LogSwap(PartitionLog source, PartitionLog copy, Journal sourceJournal, Journal targetJournal) {
        this.source = source.state();
        this.copy = copy.state();
        this.copyLog = copy;
        this.sourceJournal = sourceJournal;
        this.targetJournal = targetJournal;
    }

    /** Returns a new log object for a log whose directory was renamed. The old object must not be used any more. */
    public static PartitionLog renamed(PartitionLog log, LogContext context, long nowMs) throws StorageException {
        var from = log.state();
        from.chain.movedTo(context.path());
        from.epochs.directory(context.path());
        try {
            from.producers.moveTo(
                    context.path(), from.producers.latestSnapshotOffset().orElse(0));
        } catch (IOException e) {
            throw log.directory().fail("Cannot list " + context.path(), e);
        }
        var loaded = new LoadedLog(
                from.chain.all(),
                from.localStartOffset,
                from.chain.nextOffset(),
                from.flusher.recoveryPoint(),
                from.epochs,
                from.producers,
                from.damage,
                null,
                from.compactionReach,
                from.unlisted.notes());
        return PartitionLog.of(new LogState(
                        context,
                        from.topicId.in(context.path()),
                        from.config,
                        loaded,
                        from.highWatermark,
                        from.cleanedOffset,
                        false,
                        nowMs)
                .tieredLike(from));
    }

    /**
     * @throws StorageException if a directory failed or the copy's directory has no space. The log is then unchanged,
     *     and the copy was not renamed. If its directory is online, the copy is unchanged too.
     */
    public PartitionLog run(long nowMs) throws StorageException {
        copy.context.directory().names().ensureUsable(copy.partition());
        long end = source.view.logEndOffset();
        // If the move began before the last start, the log may have got its topic id only after that.
        copy.topicId.take(source.topicId.id());
        try {
            complete(end, nowMs);
            copyLog.flush(nowMs);
            forceCopy();
            if (sourceJournal.isInUse()) {
                source.flush(nowMs);
                sourceJournal.cut(source.topicIdPartition(), 0);
            }
            rename();
        } catch (StorageException e) {
            undo(end);
            throw e;
        }
        var promoted = promote(end, nowMs);
        retire(nowMs);
        return promoted;
    }

    /**
     * Completes the copy. This comes first because it needs disk space; if there is none, the copy can stay as it is. A
     * new segment begins at the log end, with a snapshot of the log's producer state. The log may know more about its
     * producers than its remaining records show.
     */
    private void complete(long end, long nowMs) throws StorageException {
        if (end == 0) {
            return;
        }
        copyLog.skipTo(end, nowMs);
        try {
            // The flush skips an empty log, but this file must exist all the same.
            copy.topicId.ensureWritten();
            copy.topicId.force();
            // This flushes the copy's own epochs first, so that a later flush does not overwrite the log's epochs.
            copy.epochs.flush();
            source.epochs.copyTo(copy.context.path()).flush();
            source.producers.copyTo(copy.context.path(), end);
        } catch (IOException e) {
            throw copy.context.directory().failUnlessFull("Cannot complete the copy of " + copy.partition(), e);
        }
    }

    private void rename() throws StorageException {
        try {
            copy.context.disk().rename(copy.context.path(), path());
        } catch (IOException e) {
            throw copy.context.directory().failUnlessFull("Cannot rename the copy of " + copy.partition(), e);
        }
    }

    private Path path() {
        return copy.context.directory().path().resolve(PartitionDirectory.name(copy.partition()));
    }

    private void forceCopy() throws StorageException {
        try {
            copyLog.forceDirectory();
        } catch (IOException e) {
            throw copy.context
                    .directory()
                    .failUnlessOutOfDescriptors("Cannot force the copy of " + copy.partition(), e);
        }
    }

    /** Makes the copy's new name durable. If that fails, nobody knows which name it has after a power loss. */
    private void forceName() throws StorageException {
        var directory = copy.context.directory();
        try {
            directory.disk().forceDirectory(directory.path());
        } catch (IOException e) {
            throw copy.failed("force the directory of", e);
        }
    }

    /**
     * Removes the log's epochs and producer snapshot from the copy. The copy continues to follow the log, which may
     * still be truncated. If no file descriptor is left for that, copying starts again.
     */
    private void undo(long end) throws StorageException {
        if (!copy.context.directory().isOnline()) {
            return;
        }
        copy.epochs.rewrite();
        try {
            copy.producers.dropSnapshot(end);
        } catch (IOException e) {
            throw copy.changeFailed("delete a producer snapshot of", e);
        }
    }

    private PartitionLog promote(long end, long nowMs) throws StorageException {
        var target = copy.context.directory();
        var path = path();
        forceName();
        copy.flusher.leave();
        copy.gone = true;
        copy.producers.releaseFrom(copy);
        copy.chain.movedTo(path);
        copy.context.deletes().moved(copy.context.path(), path);
        source.producers.moveTo(path, end);
        var context = new LogContext(
                copy.partition(),
                target,
                path,
                copy.context.deletes(),
                targetJournal,
                copy.context.producerSettings(),
                source.context.lowered());
        var loaded = new LoadedLog(
                copy.chain.all(),
                Math.max(source.localStartOffset, copy.chain.firstOffset()),
                end,
                end,
                source.epochs.copyTo(path),
                source.producers,
                LogDamage.NONE,
                null,
                source.compactionReach,
                List.of());
        var state = new LogState(
                context,
                copy.topicId.in(path),
                source.config,
                loaded,
                source.highWatermark,
                source.cleanedOffset,
                true,
                nowMs);
        state.recoveryCheckpoint.takeOver(copy.recoveryCheckpoint);
        return PartitionLog.of(state.tieredLike(source));
    }

    /**
     * Renames the directory of the old log and schedules its deletion. Running reads can use the old files until then.
     */
    private void retire(long nowMs) {
        var directory = source.context.directory();
        var to = directory.path().resolve(PartitionDirectory.deleteName(source.partition(), directory.newId()));
        source.cutting = true;
        try {
            directory.ensureOnline();
            // From now on a flush of the old log does nothing, so it cannot fail because of missing files. Reads that
            // fail are repeated until the files have their new names.
            source.flusher.leave();
            boolean isRenamed = directory.renameOrDelete(source.context.path(), to);
            if (isRenamed) {
                source.chain.movedTo(to);
            }
            source.gone = true;
            directory.disk().forceDirectory(directory.path());
            if (isRenamed) {
                source.context.deletes().add(directory, List.of(to), nowMs + source.config.fileDeleteDelayMs());
            }
        } catch (StorageException e) {
            // The old directory is already offline. At the next start the copy, which has all records, takes the log's
            // place.
        } catch (IOException e) {
            fail(directory, e);
        } finally {
            source.gone = true;
            source.flusher.leave();
            source.cutting = false;
        }
    }

    private void fail(LogDirectory directory, IOException cause) {
        directory.fail("Cannot rename the directory of " + source.partition() + ", which has moved away", cause);
    }
}
