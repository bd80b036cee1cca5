package io.barnabas.broker.tier;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.barnabas.broker.partition.TieredReplica;
import io.barnabas.broker.tier.TierRules.PendingRecords;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.log.LogView;
import io.barnabas.storage.remote.LogChangedException;

/** Gathers what {@link TierRules} needs to say when the leader of a partition uploads. Thread-safe. */
final class UploadSchedule {
    private static final long NOT_WAITING = Long.MIN_VALUE;
    private static final int MAX_CUTS = 16;

    private record BackupCut(long offset, CompletableFuture<Boolean> done) {}

    private final TierContext context;
    private final TieredReplica replica;

    // Guarded by this object.
    private final List<BackupCut> cuts = new ArrayList<>(0);
    /** Local retention would delete up to here. */
    private long retentionOffset;
    /** There are no records from the tiered end up to here, only a gap. */
    private long gapEnd;

    private long waitingSinceMs = NOT_WAITING;
    private long rewrittenMs;
    private long rewrittenCleanedOffset = -1;

    UploadSchedule(TierContext context, TieredReplica replica) {
        this.context = context;
        this.replica = replica;
        rewrittenMs = context.clock().steadyMs();
    }

    /** See {@link TierLeader#uploadAll}. */
    synchronized CompletableFuture<Boolean> cut() {
        // The log end, because a new leader may not know the high watermark yet.
        long offset = replica.log().view().logEndOffset();
        if (cuts.size() == MAX_CUTS) {
            // Its backup has given up long ago.
            cuts.remove(0);
        }
        var cut = new BackupCut(offset, new CompletableFuture<>());
        cuts.add(cut);
        return cut.done;
    }

    void completeCuts() {
        var settings = replica.settings();
        boolean mayUpload = !settings.copyDisabled() && !TierRules.hasCopyLag(settings);
        List<BackupCut> ended;
        long reached;
        synchronized (this) {
            if (cuts.isEmpty()) {
                return;
            }
            reached = Math.max(gapEnd, replica.pointer().endOffset());
            ended = cuts.stream()
                    .filter(cut -> cut.offset <= reached || !mayUpload)
                    .toList();
            cuts.removeAll(ended);
        }
        ended.forEach(cut -> cut.done.complete(cut.offset <= reached));
    }

    synchronized void uploadForRetention(long offset) {
        retentionOffset = offset;
    }

    /** The offset below which an upload is due; −1 if none is. */
    synchronized long dueLimit() {
        var view = replica.log().view();
        long from = replica.pointer().endOffset();
        long stable = view.lastStableOffset();
        if (Math.max(from, gapEnd) >= stable || from < view.localStartOffset()) {
            return -1;
        }
        long nowMs = context.clock().steadyMs();
        waitingSinceMs = waitingSinceMs == NOT_WAITING ? nowMs : waitingSinceMs;
        long segmentEnd = view.segmentEndOffset(from);
        boolean hasStableSegment = from < view.active().baseOffset() && segmentEnd <= stable;
        var pending = new PendingRecords(
                hasStableSegment,
                hasStableSegment && replica.settings().delaysUploads() ? ageMs(from) : 0,
                view.bytesFrom(segmentEnd),
                view.bytesFrom(from) - view.bytesFrom(stable),
                nowMs - waitingSinceMs,
                from < retentionOffset && Math.min(segmentEnd, retentionOffset) <= stable,
                replica.isShortOfSpace(),
                cuts.stream().anyMatch(cut -> cut.offset <= stable));
        return TierRules.isUploadDue(
                        replica.settings(), pending, context.config().get().uploadIntervalMs())
                ? stable
                : -1;
    }

    private long ageMs(long offset) {
        try {
            return context.clock().nowMs() - replica.log().segmentTimestampMs(offset);
        } catch (StorageException e) {
            return 0;
        }
    }

    /** @param hadRecords false if there was only a gap below the limit */
    synchronized void uploaded(long limitOffset, boolean hadRecords) {
        waitingSinceMs = NOT_WAITING;
        gapEnd = hadRecords ? gapEnd : limitOffset;
    }

    synchronized boolean isRewriteDue() {
        var log = replica.log();
        var pointer = replica.pointer();
        LogView view = log.view();
        boolean mayRewrite = log.config().compact()
                && pointer.hasRecords()
                && !pointer.isRestoring()
                && !replica.settings().copyDisabled()
                && view.localStartOffset() == pointer.startOffset();
        return mayRewrite
                && TierRules.isRewriteDue(
                        pointer.sizeBytes(),
                        view.sizeBytes() - view.bytesFrom(pointer.endOffset()),
                        context.clock().steadyMs() - rewrittenMs,
                        log.cleanedOffset() > rewrittenCleanedOffset,
                        log.config().maxCompactionLagMs());
    }

    synchronized void uploadedAnew(long cleanedOffset) {
        rewrittenMs = context.clock().steadyMs();
        rewrittenCleanedOffset = cleanedOffset;
    }

    void close() {
        List<BackupCut> ended;
        synchronized (this) {
            ended = List.copyOf(cuts);
            cuts.clear();
        }
        ended.forEach(cut -> cut.done.completeExceptionally(new LogChangedException("The leadership has ended")));
    }
}
