package io.barnabas.broker.tier;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

import io.barnabas.broker.tier.TierCounts.TierCount;
import io.barnabas.protocol.tier.TierPointer;
import io.barnabas.storage.remote.ObjectStore.StoredObject;
import io.barnabas.storage.remote.UploadName;
import io.barnabas.storage.remote.UploadSummary;
import io.barnabas.storage.remote.UploadedLog;

/**
 * Deletes the uploads of a partition that no pointer can name again: those below the log start, those that were replaced,
 * and those that were never committed. It waits first, for readers with older metadata and for the next backup.
 */
final class UploadSweeper {
    /**
     * A pointer, and the uploads that were settled when it was the committed one.
     *
     * @param metadataIndex at least that of the pointer
     */
    private record SweepMark(TierPointer pointer, long openSequence, long metadataIndex, long atMs) {}

    /** What a sweep has found in one page of its listing, and has not deleted yet. */
    record Garbage(int uploads, long bytes) {
        static final Garbage NONE = new Garbage(0, 0);
    }

    private final TierContext context;
    private final LeaderPointer pointer;
    private final PartitionUploader uploader;
    private final LongSupplier backedUpIndex;
    private volatile Garbage garbage = Garbage.NONE;

    // Guarded by this object.
    /** Null while no sweep is planned. */
    private SweepMark planned;
    /** The log start of the last mark. */
    private long markedStart = -1;
    /** Uploads that an earlier leader or a failure has left go once the tiered end has passed this. −1 at first. */
    private long leftoversFrom = -1;

    /** @param backedUpIndex the index of the metadata up to which no backup needs older pointers */
    UploadSweeper(TierContext context, LeaderPointer pointer, PartitionUploader uploader, LongSupplier backedUpIndex) {
        this.context = context;
        this.pointer = pointer;
        this.uploader = uploader;
        this.backedUpIndex = backedUpIndex;
    }

    Garbage garbage() {
        return garbage;
    }

    /** An upload was not committed. */
    synchronized void uploadFailed() {
        leftoversFrom = pointer.get().endOffset();
        markedStart = -1;
    }

    synchronized void uploadedAnew() {
        markedStart = -1;
    }

    /** Plans the next sweep if there may be something to delete. Returns whether one is due. */
    synchronized boolean isDue() {
        // In this order: a settled upload is in the pointer, and the pointer in the metadata.
        long openSequence = uploader.openSequence();
        var now = pointer.get();
        // Not from the pointer with which the leadership began, which may have been outdated.
        leftoversFrom = leftoversFrom < 0 ? now.endOffset() : leftoversFrom;
        boolean passesLeftovers = now.endOffset() > leftoversFrom;
        if (planned == null
                && (now.startOffset() != markedStart || passesLeftovers)
                && !now.isRestoring()
                && pointer.isCurrent()) {
            planned = new SweepMark(
                    now,
                    openSequence,
                    context.image().get().index(),
                    context.clock().steadyMs());
            markedStart = now.startOffset();
            leftoversFrom = passesLeftovers ? Long.MAX_VALUE : leftoversFrom;
        }
        return planned != null
                && context.clock().steadyMs() - planned.atMs
                        >= context.config().get().sweepDelayMs()
                && backedUpIndex.getAsLong() >= planned.metadataIndex;
    }

    /** Blocks. Precondition: it {@link #isDue}. */
    void sweep() throws IOException {
        SweepMark mark;
        synchronized (this) {
            mark = planned;
        }
        var uploaded = context.uploaded(mark.pointer);
        if (mark.pointer.endOffset() > 0) {
            context.store().list(mark.pointer.folder(), page -> sweep(page, mark, uploaded));
        }
        synchronized (this) {
            planned = null;
        }
    }

    /** Returns whether later objects may be garbage. */
    private boolean sweep(List<StoredObject> page, SweepMark mark, UploadedLog uploaded) throws IOException {
        pointer.ensureCurrent();
        var indexes = new ArrayList<String>();
        var parts = new ArrayList<String>();
        boolean isBelowEnd = true;
        long bytes = 0;
        for (var object : page) {
            var name = UploadName.ofKey(mark.pointer.folder(), object.key()).orElse(null);
            if (name != null && name.firstOffset() >= mark.pointer.endOffset()) {
                isBelowEnd = false;
            } else if (name != null && isSettled(name, mark) && !isNamed(name, uploaded)) {
                (UploadName.isIndex(object.key()) ? indexes : parts).add(object.key());
                bytes += object.sizeBytes();
            }
        }
        garbage = new Garbage(indexes.size(), bytes);
        // One by one, so that the uploads of an old pointer are missing only from its start on.
        for (var index : indexes) {
            context.counts().add(TierCount.DELETE_REQUESTS, pointer.replica(), 1);
            context.store().delete(List.of(index));
        }
        if (!parts.isEmpty()) {
            context.store().delete(parts);
        }
        garbage = Garbage.NONE;
        return isBelowEnd;
    }

    private boolean isSettled(UploadName name, SweepMark mark) {
        return name.leaderEpoch() < pointer.leaderEpoch()
                || (name.leaderEpoch() == pointer.leaderEpoch() && name.sequence() < mark.openSequence);
    }

    private static boolean isNamed(UploadName name, UploadedLog uploaded) throws IOException {
        return uploaded.uploadAt(name.firstOffset())
                .map(UploadSummary::name)
                .filter(name.toString()::equals)
                .isPresent();
    }
}
