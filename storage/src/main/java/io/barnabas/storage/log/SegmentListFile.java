package io.barnabas.storage.log;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;

import io.barnabas.protocol.damage.DamageCause;
import io.barnabas.storage.damage.DowngradeBar;
import io.barnabas.storage.damage.SegmentList;
import io.barnabas.storage.damage.SegmentList.ListedSegment;
import io.barnabas.storage.damage.SegmentList.RollNote;
import io.barnabas.storage.file.DescriptorShortage;
import io.barnabas.storage.file.Disk;
import io.barnabas.storage.file.ForceFailedException;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.segment.Segment;
import io.barnabas.storage.segment.SegmentNames;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link SegmentList} of a log up to date. Segments are added after their flush. Before the log removes or
 * replaces one, it is taken off the list. So a crash cannot leave a list that raises a false alarm.
 * Thread-safe.
 */
final class SegmentListFile {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentListFile.class);

    private final LogState log;
    private final UnlistedSegments unlisted;
    /** Whether the log has changed since the file was written, in another way than by a roll. */
    private volatile boolean isStale;

    private volatile long listedEndOffset;
    /** Whether the file has the transaction index of the active segment, as it was then. */
    private int listedActiveAborts;

    private boolean mayBeSealed;
    private boolean isChanging;

    /** @param stored what the file has; null if that is not known */
    SegmentListFile(LogState log, SegmentList stored) {
        this.log = log;
        this.unlisted = log.unlisted;
        this.mayBeSealed = stored == null || !stored.equals(SegmentList.EMPTY);
        var view = log.view;
        this.listedEndOffset = view.active().baseOffset();
        this.isStale = stored == null || !stored.equals(listOf(view, listedEndOffset, true));
        this.listedActiveAborts = view.active().transactionIndex().content().entries();
    }

    /** Whether {@link #write} has anything to do, once the rolled segments are flushed. */
    boolean isDue(LogView view) {
        return (isStale
                        || (view.segmentCount() > 1
                                && listedEndOffset < view.active().baseOffset()))
                && !log.context.isCopy();
    }

    /** Called after the damage of the log has changed. */
    synchronized void markStale() {
        isStale = true;
        log.scheduleFlush();
    }

    /**
     * The log's owner calls this before it removes or replaces the segments with these offsets, and {@link #endChange}
     * afterwards. It makes all names in the directory durable.
     *
     * @return false if there is no file descriptor for this, so that the change must wait
     */
    boolean beginChange(long fromOffset, long endOffset) throws StorageException {
        return begin(fromOffset, endOffset, Optional.empty());
    }

    /**
     * Like {@link #beginChange}. A segment with the base offset of the replacement exists throughout, and stays listed. The
     * others get notes, which the caller deletes once a start would complete the swap.
     */
    boolean beginSwap(Segment replacement, long endOffset) throws StorageException {
        return begin(replacement.baseOffset(), endOffset, Optional.of(replacement));
    }

    private synchronized boolean begin(long fromOffset, long endOffset, Optional<Segment> replacement)
            throws StorageException {
        long first = log.view.segment(log.view.segmentOf(fromOffset)).baseOffset();
        try {
            if (replacement.isPresent()) {
                unlisted.shrink(first, replacement.get().sizeBytes());
                log.view.segments().stream()
                        .filter(each -> first < each.baseOffset() && each.baseOffset() < endOffset)
                        .forEach(unlisted::rolled);
            } else {
                unlisted.forget(first, endOffset);
            }
            if (mayBeSealed) {
                unlist(first, endOffset, replacement);
            } else {
                log.context.disk().forceDirectory(log.context.path());
            }
            isChanging = true;
            return true;
        } catch (IOException e) {
            if (!DescriptorShortage.caused(e)) {
                throw log.changeFailed("list the segments of", e);
            }
            markStale();
            return false;
        }
    }

    private void unlist(long first, long endOffset, Optional<Segment> replacement) throws IOException {
        var view = log.view;
        // An earlier swap may have merged the last listed segment with later ones.
        long listedEnd = listedEndOffset <= view.segment(0).baseOffset()
                ? listedEndOffset
                : view.endOffset(view.segmentOf(listedEndOffset - 1));
        var now = listOf(view, Math.min(listedEnd, log.flusher.completeUpTo()), false);
        var kept = new ArrayList<ListedSegment>();
        for (var each : now.segments()) {
            if (each.baseOffset() < first || each.baseOffset() >= endOffset) {
                kept.add(each);
            } else if (each.baseOffset() == first) {
                replacement.map(each::orReplacedBy).ifPresent(kept::add);
            }
        }
        var disk = log.context.disk();
        if (!tryToWrite(new SegmentList(kept, now.damage(), now.beforeDamage(), log.compactionReach))) {
            noteShortSegments(first, endOffset);
            // This needs no space, and a deletion is what frees some.
            disk.delete(log.context.path().resolve(SegmentList.SEAL));
            disk.forceDirectory(log.context.path());
            mayBeSealed = false;
        }
    }

    /** Writes roll notes for missing or cut segments. Without the list, a start would take them for compacted ones. */
    private void noteShortSegments(long changedOffset, long changedEndOffset) throws IOException {
        for (var range : log.view.damage().ranges()) {
            long base = range.segmentOffset();
            boolean isShort = range.cause() == DamageCause.MISSING_FILE || range.cause() == DamageCause.CUT_SHORT;
            if (isShort && !range.isEmpty() && (base < changedOffset || base >= changedEndOffset)) {
                var whole = log.beforeDamage.get(base);
                long leastBytes = log.view.extentAt(base).sizeBytes() + 1;
                unlisted.ensure(
                        new RollNote(base, whole != null && whole.sizeBytes() > 0 ? whole.sizeBytes() : leastBytes));
            }
        }
    }

    private boolean tryToWrite(SegmentList list) throws IOException {
        if (log.context.directory().reserve().refusesAll()) {
            return false;
        }
        try {
            list.write(log.context.disk(), log.context.path());
            return true;
        } catch (IOException e) {
            if (e instanceof ForceFailedException || DescriptorShortage.caused(e)) {
                throw e;
            }
            LOG.debug("The list of segments of {} is unsealed instead", log.partition(), e);
            return false;
        }
    }

    synchronized void endChange() {
        isChanging = false;
        markStale();
    }

    /** Writes the file if that is due. During a change of the segments, it stays due. */
    void write() throws StorageException {
        if (isDue(log.view)) {
            write(false);
        }
    }

    /** Like {@link #write}, for a log that has been flushed for the last time. */
    void writeLast() throws StorageException {
        write(true);
    }

    private void write(boolean isLast) throws StorageException {
        // The flusher knows whether the path is still that of this log.
        synchronized (log.flusher) {
            synchronized (this) {
                var view = log.view;
                boolean hasNewAborts = isLast
                        && !log.context.isCopy()
                        && listedActiveAborts
                                != view.active().transactionIndex().content().entries();
                if (!isChanging && !log.flusher.hasLeft() && (isDue(view) || hasNewAborts)) {
                    replace(view, isLast);
                }
            }
        }
    }

    private void replace(LogView view, boolean isLast) throws StorageException {
        var directory = log.context.directory();
        directory.ensureOnline();
        long endOffset = log.flusher.completeUpTo();
        var list = listOf(view, endOffset, isLast);
        var disk = directory.disk();
        var path = log.context.path();
        try {
            if (list.equals(SegmentList.EMPTY)) {
                if (disk.delete(path.resolve(SegmentList.FILE))) {
                    disk.forceDirectory(path);
                }
                disk.delete(path.resolve(SegmentList.SEAL));
            } else {
                forceSnapshotAfter(list, view);
                list.write(disk, path);
                mayBeSealed = true;
                if (!disk.exists(path.resolve(SegmentList.SEAL))) {
                    disk.write(path.resolve(SegmentList.SEAL), new byte[0]);
                    disk.forceDirectory(path);
                }
                unlisted.forget(0, view.segment(view.segmentOf(endOffset)).baseOffset());
            }
            if (list.damage().isEmpty()) {
                DowngradeBar.remove(disk, path);
            }
        } catch (IOException e) {
            throw directory.failUnlessFull("Cannot list the segments of " + log.partition(), e);
        }
        isStale = false;
        listedEndOffset = Math.min(endOffset, view.active().baseOffset());
        listedActiveAborts = isLast ? view.active().transactionIndex().content().entries() : 0;
    }

    /** Otherwise a start after a power loss would read the listed segments for their producers, damaged or not. */
    private void forceSnapshotAfter(SegmentList list, LogView view) throws IOException {
        long closed = list.segments().stream()
                .filter(each -> each.sizeBytes() != SegmentList.GROWING)
                .count();
        long offset = view.segment((int) closed).baseOffset();
        var file = log.context.path().resolve(SegmentNames.name(offset, SegmentNames.SNAPSHOT));
        if (offset > listedEndOffset) {
            try (var channel = log.context.disk().open(file)) {
                Disk.force(channel);
            } catch (NoSuchFileException e) {
                LOG.debug("{} has no snapshot at offset {}", log.partition(), offset, e);
            }
        }
    }

    private SegmentList listOf(LogView view, long endOffset, boolean withActive) {
        var segments = new ArrayList<ListedSegment>(0);
        for (int i = 0; i + 1 < view.segmentCount() && view.endOffset(i) <= endOffset; i++) {
            segments.add(ListedSegment.of(view.segment(i), view.sizeBytes(i)));
        }
        if (withActive && !view.active().transactionIndex().isEmpty()) {
            segments.add(ListedSegment.of(view.active(), SegmentList.GROWING));
        }
        return segments.isEmpty() && view.damage().isEmpty()
                ? SegmentList.EMPTY
                : new SegmentList(
                        segments,
                        view.damage(),
                        view.damage().isEmpty() ? Map.of() : log.beforeDamage,
                        log.compactionReach);
    }
}
