package io.barnabas.broker.tier;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.barnabas.broker.partition.TieredReplica;
import io.barnabas.broker.partition.WriteMode;
import io.barnabas.broker.tier.TierRules.TotalRetention;
import io.barnabas.protocol.tier.TierPointer;
import io.barnabas.storage.remote.UploadSummary;

/** Finds how far {@code retention.ms} and {@code retention.bytes} move the log start of a leader. One job at a time. */
final class UploadRetention {
    private final TierContext context;
    private final LeaderPointer pointer;
    private final TieredReplica replica;
    private final StoreThreads threads;

    /** The upload at the log start, so that a check needs no index. Null while the pointer's totals may be wrong. */
    private volatile UploadSummary oldest;

    UploadRetention(TierContext context, LeaderPointer pointer, StoreThreads threads) {
        this.context = context;
        this.pointer = pointer;
        this.replica = pointer.replica();
        this.threads = threads;
    }

    /** Whether the log start has passed an upload that the pointer's size still counts. */
    boolean hasOldTotals() {
        var now = pointer.get();
        var known = oldest;
        return now.hasRecords() && (known == null || known.endOffset() <= now.startOffset());
    }

    void uploadedAnew() {
        oldest = null;
    }

    CompletableFuture<Void> correctTotals() {
        if (!hasOldTotals()) {
            return CompletableFuture.completedFuture(null);
        }
        var seen = pointer.get();
        var uploaded = context.uploaded(seen);
        return threads.call(() -> new Totals(uploaded.first(upload -> true), uploaded.withTotals()))
                .thenCompose(totals -> commit(seen, totals.pointer).thenRun(() -> oldest = totals.oldest.orElse(null)));
    }

    private record Totals(Optional<UploadSummary> oldest, TierPointer pointer) {}

    private CompletableFuture<Void> commit(TierPointer seen, TierPointer right) {
        if (right.equals(seen)) {
            return CompletableFuture.completedFuture(null);
        }
        return pointer.change(now -> now.equals(seen)
                ? now.endingWith(
                        now.lastUpload(), now.endOffset(), now.lastEpoch(), right.sizeBytes(), right.maxTimestampMs())
                : null);
    }

    /** The log start by the local segments, if they are the whole log. This needs no store. Blocks. */
    long localStart() throws IOException {
        if (!isWhole() || !applies()) {
            return 0;
        }
        long start = replica.log().deletableUpTo(context.clock().expiryMs());
        // If local retention has come between, this is the new local start, and the uploads before it would be lost.
        return isWhole() ? start : 0;
    }

    private boolean isWhole() {
        var view = replica.log().view();
        return view.localStartOffset() == view.logStartOffset();
    }

    /** The log start by the uploads. Blocks. */
    long uploadedStart() throws IOException {
        var now = pointer.get();
        var first = oldest;
        var view = replica.log().view();
        var config = replica.log().config();
        // The uploads of a compacted log are larger than the log. Those for a backup must not delete any earlier.
        boolean isByLocal = (config.compact() || replica.settings().backupOnly())
                && view.localStartOffset() == view.logStartOffset();
        if (!applies() || isByLocal || first == null || first.endOffset() <= now.startOffset()) {
            return 0;
        }
        var retention = new TotalRetention(
                config.retentionMs(),
                config.retentionBytes(),
                now.sizeBytes() + view.bytesFrom(now.endOffset()),
                context.clock().expiryMs());
        var uploaded = context.uploaded(now);
        var byTime = retention.keepsByTime(first) ? Optional.of(first) : uploaded.first(retention::keepsByTime);
        var bySize = retention.keepsBySize(first, first)
                ? Optional.of(first)
                : uploaded.first(upload -> retention.keepsBySize(upload, first));
        return Math.max(startOf(byTime, now), startOf(bySize, now));
    }

    private static long startOf(Optional<UploadSummary> kept, TierPointer now) {
        return kept.map(UploadSummary::firstOffset).orElse(now.endOffset());
    }

    private boolean applies() {
        return replica.ordered().mode() == WriteMode.WRITABLE
                && replica.log().config().delete();
    }
}
