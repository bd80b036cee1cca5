package io.barnabas.broker.tier;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

import io.barnabas.broker.partition.StoreAgreement;
import io.barnabas.broker.partition.TieredReplica;
import io.barnabas.broker.partition.TruncationGuard;
import io.barnabas.broker.partition.WriteMode;
import io.barnabas.protocol.record.EndTransactionMarker;
import io.barnabas.protocol.tier.TierPointer;
import io.barnabas.storage.epoch.EpochStart;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.AppendResult;
import io.barnabas.storage.log.TieredStart;
import io.barnabas.storage.producer.UploadedProducers;
import io.barnabas.storage.remote.LogChangedException;
import io.barnabas.storage.remote.UploadedLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Replaces a local log by what the store has: an empty log at the tiered end, or all records if the topic is compacted.
 * Used once. If it is cut short, {@link StoreAgreement} asks for another one.
 */
final class LogRestart {
    private static final Logger LOG = LoggerFactory.getLogger(LogRestart.class);

    private final TierContext context;
    private final TieredReplica replica;
    private final StoreThreads threads;
    private final BooleanSupplier isWanted;
    private final TierPointer pointer;
    private final UploadedLog uploaded;
    private final LogDownload download;

    /** @param isWanted asked on the worker, before each change */
    LogRestart(TierContext context, TieredReplica replica, LeaderServices services, BooleanSupplier isWanted) {
        this.context = context;
        this.replica = replica;
        this.threads = services.restarters();
        this.isWanted = isWanted;
        this.pointer = replica.pointer();
        this.uploaded = context.uploaded(pointer);
        this.download = new LogDownload(uploaded, services.downloaders(), () -> run(() -> {}));
    }

    /** A follower never gives up a record above the tiered end, because its leader may count on that. */
    CompletableFuture<Void> ofFollower() {
        return change(() -> replica.log().view().logEndOffset() < pointer.endOffset()
                        || agreement().lacksUploadedState())
                .thenCompose(isBehind -> isBehind && !pointer.outdated()
                        ? restart()
                        : CompletableFuture.failedFuture(
                                new LogChangedException("this broker's pointer is not the newest")));
    }

    CompletableFuture<Void> ofLeader() {
        return change(() -> agreement().needsRestart())
                .thenCompose(differs -> differs ? restart() : CompletableFuture.<Void>completedFuture(null))
                .thenCompose(done -> endTransactions());
    }

    private StoreAgreement agreement() {
        return new StoreAgreement(replica.log(), pointer);
    }

    private <T> CompletableFuture<T> change(Callable<T> change) {
        return replica.partition().changeLog(() -> {
            boolean isSameTier = replica.partition().tier() == replica
                    && replica.pointer().folder().equals(pointer.folder());
            if (!isSameTier || !isWanted.getAsBoolean()) {
                throw new LogChangedException("the leadership has changed");
            }
            return change.call();
        });
    }

    private interface LogChange {
        void make() throws IOException;
    }

    private CompletableFuture<Void> run(LogChange change) {
        return change(() -> {
            change.make();
            return null;
        });
    }

    private CompletableFuture<Void> restart() {
        long end = pointer.endOffset();
        if (!pointer.hasRecords()) {
            return run(() -> empty(() -> replica.log().truncateFullyAndStartAt(end, nowMs())));
        }
        if (replica.log().config().compact()) {
            return downloadFrom(pointer.startOffset(), true);
        }
        return threads.call(() -> new UploadedState(
                        uploaded.producers(), uploaded.newest().epochs()))
                .thenCompose(state -> run(() -> empty(
                        () -> new TieredStart(replica.log()).restartAt(end, state.epochs, state.producers, nowMs()))));
    }

    @SuppressWarnings("ArrayRecordComponent")
    private record UploadedState(byte[] producers, List<EpochStart> epochs) {}

    private void empty(LogChange emptying) throws IOException {
        var view = replica.log().view();
        var leadership = replica.ordered();
        LOG.atLevel(leadership.local() && view.sizeBytes() > 0 ? Level.WARN : Level.INFO)
                .log(
                        "The log of {} ends at offset {}. It is emptied, and continues after the uploaded records, at {}",
                        replica.partition(),
                        view.logEndOffset(),
                        pointer.endOffset());
        TruncationGuard.keep(replica.log(), leadership, pointer.endOffset(), pointer.startOffset(), emptying::make);
    }

    private CompletableFuture<Void> downloadFrom(long offset, boolean isFirst) {
        if (offset >= pointer.endOffset()) {
            return run(this::endDownload);
        }
        return download.portionFrom(offset)
                .thenCompose(parts -> change(() -> {
                    if (isFirst) {
                        long start = Math.min(offset, parts.get(0).batches().getLong(0));
                        empty(() -> new TieredStart(replica.log()).beginDownload(start, nowMs()));
                    }
                    boolean isCopy = replica.ordered().mode() == WriteMode.MIRRORED;
                    for (var part : parts) {
                        append(
                                part.batches(),
                                Integer.MAX_VALUE,
                                isCopy ? AppendOrigin.MIRROR : AppendOrigin.REPLICATION);
                    }
                    return parts.get(parts.size() - 1).endOffset();
                }))
                .thenCompose(next -> downloadFrom(next, false));
    }

    private void endDownload() throws IOException {
        var log = replica.log();
        new TieredStart(log).endDownload(pointer.endOffset(), pointer.lastEpoch(), nowMs());
        log.advanceHighWatermark(pointer.endOffset());
        log.advanceLogStart(pointer.startOffset());
    }

    private void append(ByteBuffer batches, int leaderEpoch, AppendOrigin origin) throws IOException {
        if (replica.log().append(batches, leaderEpoch, origin, nowMs()) instanceof AppendResult.Rejected rejected) {
            throw new IOException("The log refuses a batch: " + rejected.error() + ", " + rejected.message());
        }
    }

    /** Gives each transaction that has lost its marker the one that it really got. */
    private CompletableFuture<Void> endTransactions() {
        var leadership = replica.ordered();
        return change(() -> agreement().lostMarkers(leadership.mode()))
                .thenCompose(open -> open.isEmpty()
                        ? CompletableFuture.<Void>completedFuture(null)
                        : threads.call(this::outcomes).thenCompose(aborted -> run(() -> appendMarkers(aborted))));
    }

    /** For each producer whose transaction is open at the tiered end, whether that was aborted later. */
    private Map<Long, Boolean> outcomes() throws IOException {
        var outcomes = new HashMap<Long, Boolean>();
        for (long producerId : UploadedProducers.inTransaction(uploaded.producers())) {
            outcomes.put(producerId, uploaded.newest().abortsOpenTransaction(producerId));
        }
        return outcomes;
    }

    private void appendMarkers(Map<Long, Boolean> aborted) throws IOException {
        var leadership = replica.ordered();
        replica.log().startEpoch(leadership.epoch());
        for (var producer : agreement().lostMarkers(leadership.mode())) {
            // The others have only deleted records below the tiered end. They may still run, unknown to the uploader.
            if (aborted.containsKey(producer.producerId())) {
                var marker = new EndTransactionMarker(
                        !aborted.get(producer.producerId()), Math.max(0, producer.coordinatorEpoch()));
                var batch = marker.toBatch(producer.producerId(), producer.producerEpoch(), nowMs());
                append(batch, leadership.epoch(), AppendOrigin.COORDINATOR);
            }
        }
        replica.hasAllMarkers(leadership.epoch());
    }

    private long nowMs() {
        return context.clock().nowMs();
    }
}
