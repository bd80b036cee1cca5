package io.barnabas.broker.tier;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

import io.barnabas.broker.job.CompletableFutures;
import io.barnabas.broker.tier.TierCounts.TierCount;
import io.barnabas.protocol.tier.StoreLayout;
import io.barnabas.protocol.tier.TierPointer;
import io.barnabas.storage.file.Throttle;
import io.barnabas.storage.log.LogView;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.remote.DamagedObjectException;
import io.barnabas.storage.remote.LogChangedException;
import io.barnabas.storage.remote.NoSuchObjectException;
import io.barnabas.storage.remote.SmallUploads;
import io.barnabas.storage.remote.UploadIndex;
import io.barnabas.storage.remote.UploadName;
import io.barnabas.storage.remote.UploadSummary;
import io.barnabas.storage.remote.UploadWriter;
import io.barnabas.storage.repair.BatchWalks;

/** Makes the uploads of one leader, and commits them. One job at a time. */
final class PartitionUploader {
    private final TierContext context;
    private final LeaderPointer pointer;
    private final StoreThreads threads;
    private final ClusterMark mark;
    private final Throttle quota;

    /** Of the next upload. */
    private long sequence;

    private volatile long openSequence;
    /** What {@link #uploadAtOnce} has uploaded and not committed, so that it goes on there after a failure; or null. */
    private volatile TierPointer staged;

    PartitionUploader(
            TierContext context, LeaderPointer pointer, StoreThreads threads, ClusterMark mark, Throttle quota) {
        this.context = context;
        this.pointer = pointer;
        this.threads = threads;
        this.mark = mark;
        this.quota = quota;
    }

    /** While the leadership is current: an upload with a lower number is in the pointer already, or never will be. */
    long openSequence() {
        return openSequence;
    }

    /** Uploads the next records. The result is false if there were none below the limit, but only a gap. */
    CompletableFuture<Boolean> extend(long limitOffset, LongConsumer replacedFrom) {
        staged = null;
        return threads.inTurn(() -> {
                    var base = pointer.get();
                    return threads.call(() ->
                                    SmallUploads.toAbsorb(pointer.replica().log(), context.uploaded(base)))
                            .thenCompose(absorbed -> extend(base, absorbed, limitOffset, replacedFrom));
                })
                .whenComplete((any, failure) -> openSequence = sequence);
    }

    private CompletableFuture<Boolean> extend(
            TierPointer base, List<UploadSummary> absorbed, long limitOffset, LongConsumer replacedFrom) {
        long from = absorbed.isEmpty() ? base.endOffset() : absorbed.get(0).firstOffset();
        return write(pointer.replica().log(), base, from, limitOffset)
                .thenCompose(writer -> writer.isEmpty()
                        ? CompletableFuture.completedFuture(false)
                        : threads.call(() ->
                                        verified(writer.finish(context.clock().nowMs())))
                                .thenCompose(
                                        index -> pointer.change(now -> isSameEnd(base, now) && now.startOffset() <= from
                                                ? extended(now, index, absorbed)
                                                : null))
                                .thenApply(done -> {
                                    if (!absorbed.isEmpty()) {
                                        replacedFrom.accept(from);
                                    }
                                    return true;
                                }));
    }

    /**
     * Like {@link #extend}, for a log that was compacted above its tiered end, or of which the store has nothing. It
     * uploads from the log start until it has passed the compacted end, and commits that at once, in place of any earlier
     * uploads. A smaller part may lack keys that were written again later, and earlier uploads may have values whose
     * tombstones this log lacks.
     */
    CompletableFuture<Boolean> uploadAtOnce(long compactedEnd, long limitOffset) {
        var base = pointer.get();
        if (staged == null || staged.endOffset() <= base.startOffset() || staged.endOffset() > limitOffset) {
            staged = base.hasRecords() ? TierPointer.first(base.folder(), base.startOffset()) : base;
        }
        return stageUpTo(compactedEnd, limitOffset)
                .whenComplete((all, failure) -> unstageIfDamaged(failure))
                .thenCompose(all -> {
                    staged = null;
                    var committed = all.hasRecords()
                            ? pointer.change(
                                    now -> !now.hasRecords() || isSameEnd(base, now) ? endingLike(all, now) : null)
                            : CompletableFuture.<Void>completedFuture(null);
                    return committed
                            .thenApply(done -> all.hasRecords())
                            .whenComplete((any, failure) -> openSequence = sequence);
                });
    }

    private CompletableFuture<TierPointer> stageUpTo(long compactedEnd, long limitOffset) {
        var done = staged;
        return threads.inTurn(() -> write(pointer.replica().log(), done, done.endOffset(), limitOffset)
                        .thenCompose(writer -> writer.isEmpty()
                                ? CompletableFuture.completedFuture(false)
                                : threads.call(() -> {
                                    var index = verified(
                                            writer.finish(context.clock().nowMs()));
                                    staged = extended(done, index, List.of());
                                    return staged.endOffset() < compactedEnd;
                                })))
                .thenCompose(hasMore ->
                        hasMore ? stageUpTo(compactedEnd, limitOffset) : CompletableFuture.completedFuture(staged));
    }

    /** Each upload continues the index of the one before. */
    private void unstageIfDamaged(Throwable thrown) {
        var failure = CompletableFutures.unwrap(thrown);
        if (failure instanceof NoSuchObjectException || failure instanceof DamagedObjectException) {
            staged = null;
        }
    }

    /** Retention may have moved the log start meanwhile. {@link UploadRetention} then corrects the totals. */
    private static TierPointer endingLike(TierPointer all, TierPointer now) {
        return now.outdated() || now.endOffset() > all.endOffset() || now.startOffset() >= all.endOffset()
                ? null
                : now.endingWith(
                                all.lastUpload(),
                                all.endOffset(),
                                all.lastEpoch(),
                                all.sizeBytes(),
                                all.maxTimestampMs())
                        .rewrittenAt(all.rewrittenMs());
    }

    private static boolean isSameEnd(TierPointer base, TierPointer now) {
        return !now.outdated()
                && now.endOffset() == base.endOffset()
                && now.lastUpload().equals(base.lastUpload());
    }

    private TierPointer extended(TierPointer before, UploadIndex index, List<UploadSummary> absorbed) {
        var upload = index.summary();
        var next = before.endingWith(
                upload.name(),
                upload.endOffset(),
                index.lastEpoch(),
                before.sizeBytes()
                        + upload.sizeBytes()
                        - absorbed.stream().mapToLong(UploadSummary::sizeBytes).sum(),
                Math.max(before.maxTimestampMs(), upload.maxTimestampMs()));
        return before.hasRecords() ? next : next.rewrittenAt(context.clock().nowMs());
    }

    /** A directory that is not mounted any more takes uploads too. */
    private UploadIndex verified(UploadIndex index) throws IOException {
        mark.verify();
        return index;
    }

    private CompletableFuture<UploadWriter> write(
            PartitionLog log, TierPointer base, long firstOffset, long limitOffset) {
        return threads.call(() -> {
                    pointer.ensureCurrent();
                    var random = StoreLayout.suffix(context.ids().get());
                    var name = new UploadName(firstOffset, pointer.leaderEpoch(), sequence++, random);
                    return new UploadWriter(
                            new BatchWalks(
                                    log,
                                    pointer.replica().partition().leadership().isReplicated()),
                            context.uploaded(base),
                            name,
                            limitOffset,
                            context.clock().nowMs());
                })
                .thenCompose(this::writeParts);
    }

    private CompletableFuture<UploadWriter> writeParts(UploadWriter writer) {
        return threads.call(() -> {
                    pointer.ensureCurrent();
                    int bytes = writer.writePart();
                    context.counts().add(TierCount.COPY_BYTES, pointer.replica(), bytes);
                    return bytes;
                })
                .thenCompose(bytes -> bytes == 0
                        ? CompletableFuture.completedFuture(writer)
                        : context.after(pauseMs(bytes)).thenCompose(due -> writeParts(writer)));
    }

    private long pauseMs(int bytes) {
        return TimeUnit.NANOSECONDS.toMillis(
                quota.take(bytes, (double) context.config().get().copyBytesPerSecond()));
    }

    /** Uploads a compacted or damaged log anew, up to the tiered end, and replaces all its uploads at once. */
    CompletableFuture<Void> rewrite() {
        staged = null;
        var log = pointer.replica().log();
        return threads.call(pointer::get)
                .thenCompose(old -> {
                    log.pauseCompaction(true);
                    var view = log.view();
                    var empty = TierPointer.first(old.folder(), old.startOffset());
                    return rewriteFrom(log, empty, old)
                            .thenCompose(anew -> !anew.hasRecords()
                                    ? CompletableFuture.<Void>completedFuture(null)
                                    : pointer.change(now -> isSameEnd(old, now) && isUncompactedSince(view, log)
                                            ? now.endingWith(
                                                            anew.lastUpload(),
                                                            now.endOffset(),
                                                            now.lastEpoch(),
                                                            anew.sizeBytes(),
                                                            anew.maxTimestampMs())
                                                    .rewrittenAt(anew.rewrittenMs())
                                            : null));
                })
                .whenComplete((nothing, failure) -> {
                    log.pauseCompaction(false);
                    openSequence = sequence;
                });
    }

    /** A compaction that was under way may have removed a tombstone after its record was uploaded. */
    private static boolean isUncompactedSince(LogView before, PartitionLog log) {
        return !log.isGone() && Collections.indexOfSubList(log.view().segments(), before.segments()) == 0;
    }

    private CompletableFuture<TierPointer> rewriteFrom(PartitionLog log, TierPointer done, TierPointer old) {
        // A turn for each upload, or a few large logs would hold up the uploads of all others.
        return threads.inTurn(() -> write(log, done, done.endOffset(), old.endOffset())
                        .thenCompose(writer -> writer.isEmpty()
                                ? nothingLeft(done)
                                : threads.call(() -> extended(done, finishRewritten(writer, old), List.of()))))
                .thenCompose(next -> next.hasRecords() && next.endOffset() < old.endOffset()
                        ? rewriteFrom(log, next, old)
                        : CompletableFuture.completedFuture(next));
    }

    private static CompletableFuture<TierPointer> nothingLeft(TierPointer done) {
        return done.hasRecords()
                ? CompletableFuture.failedFuture(new LogChangedException("The log was compacted meanwhile"))
                : CompletableFuture.completedFuture(done);
    }

    private UploadIndex finishRewritten(UploadWriter writer, TierPointer old) throws IOException {
        long nowMs = context.clock().nowMs();
        return writer.hasMoreBelow(old.endOffset())
                ? writer.finish(nowMs)
                : verified(writer.finishLike(context.uploaded(old), nowMs));
    }
}
