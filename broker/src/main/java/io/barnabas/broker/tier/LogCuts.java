package io.barnabas.broker.tier;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.barnabas.broker.partition.CommitPause;
import io.barnabas.broker.partition.TieredReplica;
import io.barnabas.broker.partition.WriteMode;
import io.barnabas.broker.time.Timer;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.tier.OpenTransaction;
import io.barnabas.storage.remote.LogChangedException;

/** The cuts that backups have made in a leader's log. No upload passes one before its pointer is noted. Thread-safe. */
final class LogCuts {
    /** Each broker makes one backup at a time, and they rarely overlap. */
    private static final int MAX_CUTS = 3;
    /** A backup asks every few seconds, so one that is silent for this long has ended. */
    private static final long ABANDONED_MS = 10_000;

    /** @param wantedStart the log start that clients had asked for before the cut */
    private record AskedCut(LogCut cut, long wantedStart, long askedMs, boolean isAwaited) {}

    private record PausedCut(Uuid id, long offset, CommitPause pause, Timer.Deadline expiry) {}

    private final TierContext context;
    private final TieredReplica replica;
    /** The one that was asked for last comes last. Guarded by this object. */
    private final Map<Uuid, AskedCut> cuts = new LinkedHashMap<>(0);
    /** Null once the backup has resumed the commits. */
    private PausedCut paused;

    LogCuts(TierContext context, TieredReplica replica) {
        this.context = context;
        this.replica = replica;
    }

    /** On the worker, while nothing is staged. Without a time for the pause, the commits go on. */
    synchronized LogCut note(Uuid id, int pauseMs, long wantedStart) {
        // The log end, because a new leader may not know the high watermark yet.
        var cut = new LogCut(
                replica.log().view().logEndOffset(),
                pauseMs > 0 ? openTransactions() : List.of(),
                new CompletableFuture<>());
        if (pauseMs > 0 && !replica.awaitsStore()) {
            var pause = CommitPause.begin(replica.partition());
            var expiry = context.timer()
                    .schedule(pauseMs, () -> replica.partition().worker().execute(pause::end));
            paused = new PausedCut(id, cut.offset(), pause, expiry);
        }
        return keep(id, cut, wantedStart, false);
    }

    /** The transactions in a copy belong to the coordinators of another cluster. */
    private List<OpenTransaction> openTransactions() {
        return replica.ordered().mode() == WriteMode.MIRRORED
                ? List.of()
                : replica.log().activeProducers().stream()
                        .filter(producer -> producer.currentTransactionStartOffset() >= 0)
                        .map(producer ->
                                new OpenTransaction(producer.producerId(), producer.currentTransactionStartOffset()))
                        .toList();
    }

    /** On the worker. Returns the cut, or −1 if clients may already have heard of later records. */
    synchronized long resume(Uuid id) {
        var ended = paused;
        if (ended == null || !ended.id.equals(id)) {
            return -1;
        }
        paused = null;
        ended.expiry.cancel();
        return ended.pause.end() ? ended.offset : -1;
    }

    /**
     * Compaction may have removed older values for records that a restore would lack: those above a cut, and those of a
     * transaction that it aborts.
     */
    void voidCompacted(long compactedEnd) {
        open().stream()
                .map(AskedCut::cut)
                .filter(cut -> cut.offset() < compactedEnd
                        || cut.open().stream().anyMatch(open -> open.firstOffset() < compactedEnd))
                .forEach(cut -> cut.reached().completeExceptionally(new LogChangedException("The log was compacted")));
    }

    /** A cut is void if the log has restarted below it. */
    synchronized Optional<LogCut> await(Uuid id) {
        return Optional.ofNullable(cuts.get(id))
                .filter(known -> known.cut.offset() <= replica.log().view().logEndOffset())
                .map(known -> keep(id, known.cut, known.wantedStart, true));
    }

    private LogCut keep(Uuid id, LogCut cut, long wantedStart, boolean isAwaited) {
        cuts.remove(id);
        if (cuts.size() == MAX_CUTS) {
            cuts.remove(cuts.keySet().iterator().next());
        }
        cuts.put(id, new AskedCut(cut, wantedStart, context.clock().steadyMs(), isAwaited));
        return cut;
    }

    private synchronized List<AskedCut> open() {
        return cuts.values().stream()
                .filter(each -> !each.cut.reached().isDone())
                .toList();
    }

    /** Lowers the limit of an upload to the next cut. */
    long limit(long offset) {
        return open().stream().mapToLong(each -> each.cut.offset()).reduce(offset, Math::min);
    }

    boolean awaitsUploadBelow(long stableOffset) {
        return open().stream().anyMatch(each -> each.isAwaited && each.cut.offset() <= stableOffset);
    }

    /**
     * Lowers a wanted log start while a backup needs the records that the groups had not read when it began. It holds no
     * earlier deletion back, or backups that follow each other closely would put one off forever.
     */
    long allowedStart(long wanted) {
        return open().stream()
                .filter(each -> context.clock().steadyMs() - each.askedMs < ABANDONED_MS)
                .mapToLong(AskedCut::wantedStart)
                .reduce(wanted, Math::min);
    }

    /** Ends the cuts that are reached. The log has no records between the tiered end and {@code gapEnd}. */
    void complete(long gapEnd) {
        for (var each : open()) {
            var pointer = replica.pointer();
            if (each.cut.offset() <= Math.max(gapEnd, pointer.endOffset())) {
                each.cut.reached().complete(Optional.of(pointer));
            } else if (replica.settings().copyDisabled() || TierRules.hasCopyLag(replica.settings())) {
                each.cut.reached().complete(Optional.empty());
            }
        }
    }

    void close() {
        open().forEach(each ->
                each.cut.reached().completeExceptionally(new LogChangedException("The leadership has ended")));
    }
}
