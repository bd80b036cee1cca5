package io.barnabas.broker.tier;

import io.barnabas.broker.partition.TieredReplica;
import io.barnabas.broker.tier.TierRules.PendingRecords;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.log.LogView;

/** Gathers what {@link TierRules} needs to say when the leader of a partition uploads. Thread-safe. */
final class UploadSchedule {
    private static final long NOT_WAITING = Long.MIN_VALUE;

    private final TierContext context;
    private final TieredReplica replica;
    private final LogCuts cuts;

    // Guarded by this object.
    /** Local retention would delete up to here. */
    private long retentionOffset;
    /** There are no records from the tiered end up to here, only a gap. */
    private long gapEnd;

    private long waitingSinceMs = NOT_WAITING;
    /** The pointer has this too, unless the controller is of an earlier release. */
    private long rewrittenMs;

    private long rewrittenCleanedOffset = -1;

    UploadSchedule(TierContext context, TieredReplica replica, LogCuts cuts) {
        this.context = context;
        this.replica = replica;
        this.cuts = cuts;
    }

    synchronized long gapEnd() {
        return gapEnd;
    }

    synchronized void uploadForRetention(long offset) {
        retentionOffset = offset;
    }

    /** The offset below which an upload is due; −1 if none is. */
    synchronized long dueLimit() {
        var view = replica.log().view();
        long from = replica.pointer().endOffset();
        long stable = view.lastStableOffset();
        long limit = cuts.limit(stable);
        if (Math.max(from, gapEnd) >= limit || from < view.localStartOffset()) {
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
                cuts.awaitsUploadBelow(stable));
        return TierRules.isUploadDue(
                        replica.settings(), pending, context.config().get().uploadIntervalMs())
                ? limit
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

    /** Whether the disk has all that a rewrite needs. */
    boolean mayRewrite() {
        var pointer = replica.pointer();
        return (replica.log().config().compact() || pointer.sizeBytes() <= TierRules.MAX_REPAIRED_BYTES)
                && pointer.hasRecords()
                && !pointer.isRestoring()
                && !replica.settings().copyDisabled()
                && replica.log().view().localStartOffset() == pointer.startOffset();
    }

    synchronized boolean isRewriteDue() {
        var log = replica.log();
        var pointer = replica.pointer();
        LogView view = log.view();
        return log.config().compact()
                && mayRewrite()
                && TierRules.isRewriteDue(
                        pointer.sizeBytes(),
                        view.sizeBytes() - view.bytesFrom(pointer.endOffset()),
                        context.clock().nowMs() - Math.max(rewrittenMs, pointer.rewrittenMs()),
                        log.cleanedOffset() > rewrittenCleanedOffset,
                        log.config());
    }

    synchronized void uploadedAnew(long cleanedOffset) {
        rewrittenMs = context.clock().nowMs();
        rewrittenCleanedOffset = cleanedOffset;
    }
}
