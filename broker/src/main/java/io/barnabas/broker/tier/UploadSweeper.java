package io.barnabas.broker.tier;

import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

import io.barnabas.broker.tier.StoreRetention.RetentionKey;
import io.barnabas.broker.tier.TierCounts.TierCount;
import io.barnabas.protocol.tier.BackupAction;
import io.barnabas.protocol.tier.TierPointer;
import io.barnabas.storage.remote.DamagedObjectException;
import io.barnabas.storage.remote.NoSuchObjectException;
import io.barnabas.storage.remote.ObjectStore.StoredObject;
import io.barnabas.storage.remote.UploadName;

/**
 * Deletes the uploads of a partition that no pointer can name again, and that no backup or restore needs: those below the
 * log start, those that were replaced, and those that were never committed. It waits first, for readers with older
 * metadata. It lists only the offsets at which there may be such uploads, so a long retention costs no more requests.
 */
final class UploadSweeper {
    private static final long NOWHERE = Long.MAX_VALUE;

    /**
     * A pointer, and the uploads that were settled when it was the committed one.
     *
     * @param fromOffset no garbage begins between the log start and here
     * @param metadataIndex at least that of the pointer
     */
    private record SweepMark(TierPointer pointer, long fromOffset, long openSequence, long metadataIndex, long atMs) {
        boolean covers(long offset) {
            return offset < pointer.startOffset() || (offset >= fromOffset && offset < pointer.endOffset());
        }
    }

    /** What a sweep has found in one page of its listing, and has not deleted yet. */
    record Garbage(int uploads, long bytes) {
        static final Garbage NONE = new Garbage(0, 0);
    }

    private final TierContext context;
    private final LeaderPointer pointer;
    private final PartitionUploader uploader;
    private volatile Garbage garbage = Garbage.NONE;

    // Guarded by this object.
    /** Null while no sweep is planned. */
    private SweepMark planned;
    /** The log start of the last mark. */
    private long markedStart = -1;
    /** Where garbage may have arisen since the last mark. A new leader knows nothing about its folder. */
    private long changedFrom;
    /** Where the garbage above the log start begins that a sweep has left for backups or restores. */
    private long keptFrom = NOWHERE;
    /** When to look again at all that was left for them. */
    private long revisitMs = Long.MAX_VALUE;
    /** Uploads that an earlier leader or a failure has left go once the tiered end has passed this. −1 at first. */
    private long leftoversFrom = -1;

    UploadSweeper(TierContext context, LeaderPointer pointer, PartitionUploader uploader) {
        this.context = context;
        this.pointer = pointer;
        this.uploader = uploader;
    }

    Garbage garbage() {
        return garbage;
    }

    /** An upload was not committed. It may have been meant to replace any others. */
    synchronized void uploadFailed() {
        leftoversFrom = pointer.get().endOffset();
        replacedFrom(0);
    }

    void uploadedAnew() {
        replacedFrom(0);
    }

    /** The committed pointer has other uploads than before, from an offset on. */
    synchronized void replacedFrom(long offset) {
        changedFrom = Math.min(changedFrom, offset);
    }

    /** Plans the next sweep if there may be something to delete. Returns whether it has. */
    synchronized boolean plan() {
        // In this order: a settled upload is in the pointer, and the pointer in the metadata.
        long openSequence = uploader.openSequence();
        var now = pointer.get();
        if (planned != null || !now.exists() || now.isRestoring() || !leads()) {
            return false;
        }
        // Not from the pointer with which the leadership began, which may have been outdated.
        leftoversFrom = leftoversFrom < 0 ? now.endOffset() : leftoversFrom;
        if (now.endOffset() > leftoversFrom) {
            replacedFrom(leftoversFrom);
            leftoversFrom = NOWHERE;
        }
        long nowMs = context.clock().steadyMs();
        if (now.endOffset() == 0 || (now.startOffset() == markedStart && changedFrom == NOWHERE && nowMs < revisitMs)) {
            return false;
        }
        long metadataIndex = context.image().get().index();
        planned = new SweepMark(now, Math.min(changedFrom, keptFrom), openSequence, metadataIndex, nowMs);
        markedStart = now.startOffset();
        changedFrom = NOWHERE;
        keptFrom = NOWHERE;
        revisitMs = Long.MAX_VALUE;
        return true;
    }

    private boolean leads() {
        return pointer.isCurrent()
                && !pointer.get().outdated()
                && !pointer.replica().awaitsStore();
    }

    /** Empty unless a sweep is due. */
    synchronized Optional<String> dueFolder(StoreRetention retention) {
        return Optional.ofNullable(planned)
                .filter(mark -> isDue(mark, retention))
                .map(mark -> mark.pointer.folder());
    }

    private boolean isDue(SweepMark mark, StoreRetention retention) {
        long waitedMs = context.clock().steadyMs() - mark.atMs;
        // A new controller does not know that a backup with older pointers is still being written.
        boolean awaitsBackup = waitedMs < Math.min(BackupAction.HOLD_MS, retention.get(RetentionKey.DELETE_DELAY_MS))
                && context.image().get().tiers().newestBackup().stream()
                        .anyMatch(newest -> newest.metadataIndex() < mark.metadataIndex);
        return waitedMs >= retention.get(RetentionKey.SWEEP_DELAY_MS) && !awaitsBackup && leads();
    }

    /** Blocks. Precondition: it was due before the backups were listed. */
    void sweep(NeededUploads needed) throws IOException {
        SweepMark mark;
        synchronized (this) {
            mark = planned;
        }
        try {
            for (var afterKey = ""; afterKey != null && pointer.isCurrent(); ) {
                afterKey = sweepPage(mark, afterKey, needed);
            }
        } catch (IOException e) {
            context.counts().addIfFailed(TierCount.DELETE_ERRORS, pointer.replica(), e);
            if (e instanceof NoSuchObjectException || e instanceof DamagedObjectException) {
                giveUp(mark);
            }
            throw new IOException(pointer.replica().partition() + ": " + e.getMessage(), e);
        }
        synchronized (this) {
            planned = null;
        }
    }

    /** The index of an old pointer may never come back. A later pointer may do without it. */
    private synchronized void giveUp(SweepMark mark) {
        if (!pointer.get().lastUpload().equals(mark.pointer.lastUpload())) {
            planned = null;
            replacedFrom(0);
        }
    }

    /** Returns the key after which there may be more garbage, or null. */
    private String sweepPage(SweepMark mark, String afterKey, NeededUploads needed) throws IOException {
        var folder = mark.pointer.folder();
        var page = context.store().list(folder, afterKey);
        if (page.isEmpty() || !pointer.isCurrent()) {
            return null;
        }
        delete(new ListedUploads(folder, page), mark, needed);
        var lastKey = page.get(page.size() - 1).key();
        var last = UploadName.ofKey(folder, lastKey).orElse(null);
        if (last == null || mark.covers(last.firstOffset())) {
            return lastKey;
        }
        return Math.max(last.firstOffset(), mark.fromOffset) < mark.pointer.endOffset()
                ? folder + UploadName.before(mark.fromOffset)
                : null;
    }

    private void delete(ListedUploads uploads, SweepMark mark, NeededUploads needed) throws IOException {
        var names = uploads.names();
        names.removeIf(name -> !mark.covers(name.firstOffset()) || !isSettled(name, mark));
        NeededUploads.removeNamed(context.uploaded(mark.pointer), names);
        var kept = new HashSet<>(names);
        needed.removeFrom(names, mark.pointer);
        kept.removeAll(names);
        revisit(kept, mark);
        garbage = new Garbage(
                names.size(),
                uploads.objects().stream().mapToLong(StoredObject::sizeBytes).sum());
        uploads.delete(context.store(), () -> context.counts().add(TierCount.DELETE_REQUESTS, pointer.replica(), 1));
        garbage = Garbage.NONE;
    }

    private synchronized void revisit(Set<UploadName> kept, SweepMark mark) {
        for (var name : kept) {
            revisitMs = context.clock().steadyMs() + context.config().get().deletionCheckMs();
            if (name.firstOffset() >= mark.pointer.startOffset()) {
                keptFrom = Math.min(keptFrom, name.firstOffset());
            }
        }
    }

    private boolean isSettled(UploadName name, SweepMark mark) {
        return name.leaderEpoch() < pointer.leaderEpoch()
                || (name.leaderEpoch() == pointer.leaderEpoch() && name.sequence() < mark.openSequence);
    }
}
