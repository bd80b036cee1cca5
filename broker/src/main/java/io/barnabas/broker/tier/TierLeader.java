package io.barnabas.broker.tier;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;

import io.barnabas.broker.partition.TieredReplica;
import io.barnabas.broker.tier.StoreProblems.StoreWork;
import io.barnabas.broker.tier.TierCounts.TierCount;
import io.barnabas.protocol.PartitionId;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.tier.TierPointer;
import io.barnabas.storage.log.DamagedSegments;
import io.barnabas.storage.remote.LostOffsets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the leader of a tiered partition does during one leader epoch. {@link #tick} begins each job that is due. The jobs
 * run side by side, so that one that waits for the store delays no other. Thread-safe.
 */
public final class TierLeader {
    private static final Logger LOG = LoggerFactory.getLogger(TierLeader.class);

    private final TierContext context;
    private final LeaderServices services;
    private final TieredReplica replica;
    private final LeaderPointer pointer;
    private final PartitionUploader uploader;
    private final LogCuts cuts;
    private final UploadSchedule schedule;
    private final UploadRetention retention;
    private final UploadSweeper sweeper;

    private final UploadVerifier verifier;
    private final VerifySchedule checks;
    private final TakeoverCheck takeoverCheck;
    private final RetriedJob takeover;
    private final RetriedJob starts;
    private final RetriedJob uploads;
    private final RetriedJob expiry;
    private final RetriedJob restore;

    private final AtomicLong wantedStart = new AtomicLong();
    private volatile long nextRetentionMs = Long.MIN_VALUE;
    /** Above the tiered end if the compacted part ends with a gap. */
    private volatile long uploadedCompactedEnd;
    /** Only the ticker uses it. */
    private boolean hasWarned;

    private final RestoreCopy restoreCopy;

    TierLeader(TierContext context, LeaderServices services, TieredReplica replica) {
        this.context = context;
        this.services = services;
        this.replica = replica;
        pointer = new LeaderPointer(replica, services.commits());
        uploader = new PartitionUploader(context, pointer, services.copiers(), services.mark(), services.copyQuota());
        cuts = new LogCuts(context, replica);
        schedule = new UploadSchedule(context, replica, cuts);
        retention = new UploadRetention(context, pointer, services.expirers());
        sweeper = new UploadSweeper(context, pointer, uploader);
        restoreCopy = new RestoreCopy(context, services, pointer);
        var partition = replica.partition();
        takeover = new RetriedJob(context, StoreWork.RESTART, partition);
        verifier = new UploadVerifier(context, pointer, services);
        takeoverCheck = new TakeoverCheck(pointer, verifier, services.checkers());
        checks = new VerifySchedule(context, pointer, services, verifier, this::soon);
        starts = new RetriedJob(context, StoreWork.COMMIT, partition);
        uploads = new RetriedJob(context, StoreWork.UPLOAD, partition);
        expiry = new RetriedJob(context, StoreWork.DELETE, partition);
        restore = new RetriedJob(context, StoreWork.RESTORE, partition);
    }

    public TieredReplica replica() {
        return replica;
    }

    /** While the pointer {@link TierPointer#isRestoring}: how many bytes this leader knows to be in its own folder. */
    public long restoredBytes() {
        return restoreCopy.copiedBytes();
    }

    /** The restored records whose objects are missing or damaged, as long as nobody has accepted their loss. */
    public List<LostOffsets> awaitedByRestore() {
        return restoreCopy.awaited();
    }

    /** Lets the copy of a restore leave gaps, during this leadership. */
    public void acceptLossInRestore() {
        if (restoreCopy.acceptLoss()) {
            restore.hurry();
            soon();
        }
    }

    /**
     * Notes the end of the log for a backup, in place of an earlier cut with this id. It uploads nothing.
     *
     * @param pauseMs for how long at most no later record is acknowledged or committed
     */
    public CompletableFuture<LogCut> cut(Uuid id, int pauseMs) {
        return replica.partition().changeLog(() -> {
            if (new DamagedSegments(replica.log()).hidesProducers()) {
                throw new IOException("damage hides the open transactions of " + replica.partition());
            }
            var cut = cuts.note(id, pointer.isCurrent() ? pauseMs : 0, wantedStart.get());
            if (!pointer.isCurrent()) {
                cuts.close();
            }
            return cut;
        });
    }

    /** Ends the pause of a cut. Completes with its offset, or with −1 if clients may have heard of later records. */
    public CompletableFuture<Long> resume(Uuid id) {
        return CompletableFuture.supplyAsync(
                () -> cuts.resume(id), replica.partition().worker());
    }

    /** Uploads the records below a cut, if this leader has it. The log start stays while the caller keeps asking. */
    public Optional<LogCut> uploadToCut(Uuid id) {
        var cut = cuts.await(id);
        soon();
        return cut;
    }

    UploadSweeper sweeper() {
        return sweeper;
    }

    UploadSweeper.Garbage garbage() {
        return sweeper.garbage();
    }

    /** Checks the upload at an offset, and mends it and the one that the pointer of a backup has there. */
    public CompletableFuture<?> repair(TierPointer saved, long offset) {
        return verifier.mend(saved, offset);
    }

    boolean isCurrent() {
        return pointer.isCurrent();
    }

    /** Called on the worker, when the replica has another pointer or other configs. */
    void follow() {
        pointer.follow();
    }

    void raiseLogStart(long offset) {
        if (wantedStart.getAndAccumulate(offset, Math::max) < offset) {
            soon();
        }
    }

    void soon() {
        services.ticker().execute(this::tick);
    }

    /** On the ticker's thread, which may wait for a disk but not for the store. */
    void tick() {
        if (!pointer.isCurrent()) {
            return;
        }
        copyRestored();
        var now = pointer.get();
        if (replica.awaitsStore()) {
            checks.report(now.damaged());
            takeover.begin(() -> services.restarters().inTurn(this::takeOver), () -> {});
        } else if (!now.exists()) {
            begin();
        } else if (!now.outdated()) {
            takeover.idle();
            commitStart();
            warnIfUncompactable();
            checks.tick();
            upload();
            expire();
        }
    }

    private CompletableFuture<Void> takeOver() {
        var now = pointer.get();
        var recovered = !now.outdated()
                ? CompletableFuture.<Void>completedFuture(null)
                : services.restarters()
                        .call(() -> {
                            services.mark().verify();
                            return PointerSearch.find(context.uploaded(now));
                        })
                        .thenCompose(found -> pointer.change(latest -> latest.equals(now) ? found : null));
        return recovered
                .thenCompose(done -> takeoverCheck.beforeRestart())
                .thenCompose(done -> new LogRestart(context, replica, services, this::awaitsStore).ofLeader())
                .whenComplete((done, failure) -> Optional.ofNullable(failure).ifPresent(takeoverCheck::restartFailed))
                .thenCompose(done -> context.partitions().leadIfReady(replica));
    }

    private boolean awaitsStore() {
        return pointer.isCurrent() && replica.awaitsStore();
    }

    private void begin() {
        var layout = services.mark().layout();
        if (layout.isEmpty()) {
            services.mark().need();
            return;
        }
        if (services.mark().isFailing()) {
            // A pointer would only stop the log's compaction.
            return;
        }
        var id = PartitionId.of(replica.partition().id());
        starts.begin(
                () -> pointer.change(now -> now.exists()
                        ? null
                        : TierPointer.first(
                                layout.get().partition(id, context.ids().get()),
                                replica.log().view().localStartOffset())),
                () -> {});
    }

    private void commitStart() {
        // Before the pointer, because local retention may pass the end of an older one.
        long localStart = replica.log().view().localStartOffset();
        long wanted = cuts.allowedStart(wantedStart.get());
        UnaryOperator<TierPointer> change = latest -> withStart(latest, wanted, localStart);
        var now = pointer.get();
        if (change.apply(now) != null && starts.mayBegin()) {
            if (localStart > Math.max(wanted, now.endOffset()) && now.hasRecords()) {
                LOG.warn(
                        "The log of {} begins at offset {}, after the uploaded records, which end at {}. So they were"
                                + " deleted or have expired, and are given up",
                        replica.partition(),
                        localStart,
                        now.endOffset());
            }
            starts.begin(() -> pointer.change(change), this::soon);
        }
    }

    /** Returns null if the log start stays. */
    private static TierPointer withStart(TierPointer now, long wantedStart, long localStart) {
        // A gap follows if this replica has deleted records by the rules without tiering, before it knew the pointer.
        long start = Math.max(wantedStart, localStart > now.endOffset() ? localStart : 0);
        return start > now.startOffset() && !now.outdated() ? now.startingAt(start) : null;
    }

    /** The broker's default can make a topic compacted although some of its records are only in the store. */
    private void warnIfUncompactable() {
        var view = replica.log().view();
        if (!hasWarned && replica.log().config().compact() && view.logStartOffset() < view.localStartOffset()) {
            hasWarned = true;
            LOG.warn(
                    "{} is not compacted, because its records below offset {} are only in the object store, where no"
                            + " tombstone would reach them. Set cleanup.policy=delete for the topic, or delete these records",
                    replica.partition(),
                    view.localStartOffset());
        }
    }

    private void upload() {
        cuts.complete(schedule.gapEnd());
        if (!uploads.mayBegin() || services.mark().layout().isEmpty()) {
            return;
        }
        long limit = schedule.dueLimit();
        boolean repairs = verifier.takeRewriteDue() && schedule.mayRewrite();
        if (limit >= 0
                && replica.log().config().compact()
                && (!pointer.get().hasRecords() || isCompactedAboveUploads())) {
            beginCompacted(limit);
        } else if (limit >= 0 && !repairs) {
            uploads.begin(
                    () -> noteFailure(uploader.extend(limit, sweeper::replacedFrom)
                            .thenAccept(any -> schedule.uploaded(limit, any))),
                    this::soon);
        } else if (repairs || schedule.isRewriteDue()) {
            uploads.begin(() -> noteFailure(rewrite()), this::soon);
        } else {
            uploads.idle();
        }
    }

    /** The first pointer with records must not end in the compacted part, as a cut or a new leader's high watermark may. */
    private void beginCompacted(long limit) {
        long reach = replica.log().compactionReach();
        long compactedEnd = reach <= replica.log().view().logEndOffset() ? reach : 0;
        cuts.voidCompacted(compactedEnd);
        if (limit >= compactedEnd) {
            uploads.begin(() -> noteFailure(uploadAtOnce(compactedEnd, limit)), this::soon);
        }
    }

    /** Before there was a pointer, this replica may have compacted further than the leader that began the uploads. */
    private boolean isCompactedAboveUploads() {
        long reach = replica.log().compactionReach();
        return reach > Math.max(pointer.get().endOffset(), uploadedCompactedEnd)
                && reach <= replica.log().view().logEndOffset()
                && schedule.mayRewrite();
    }

    private CompletableFuture<Void> uploadAtOnce(long compactedEnd, long limit) {
        boolean replaces = pointer.get().hasRecords();
        long cleanedOffset = replica.log().cleanedOffset();
        return uploader.uploadAtOnce(compactedEnd, limit).thenAccept(any -> {
            uploadedCompactedEnd = compactedEnd;
            schedule.uploaded(limit, any);
            if (replaces && any) {
                uploadedAnew(cleanedOffset);
            }
        });
    }

    private CompletableFuture<Void> rewrite() {
        long cleanedOffset = replica.log().cleanedOffset();
        if (replica.log().config().compact()) {
            cuts.voidCompacted(pointer.get().endOffset());
        }
        return uploader.rewrite().thenRun(() -> uploadedAnew(cleanedOffset));
    }

    private void uploadedAnew(long cleanedOffset) {
        schedule.uploadedAnew(cleanedOffset);
        checks.uploadedAnew();
        retention.uploadedAnew();
        sweeper.uploadedAnew();
    }

    private CompletableFuture<Void> noteFailure(CompletableFuture<Void> upload) {
        return upload.exceptionallyCompose(verifier::afterFailedUpload).whenComplete((nothing, failure) -> {
            context.counts().add(TierCount.COPY_REQUESTS, replica, 1);
            context.counts().addIfFailed(TierCount.COPY_ERRORS, replica, failure);
            if (failure != null) {
                sweeper.uploadFailed();
            }
        });
    }

    private void expire() {
        if (retention.hasOldTotals() || context.clock().steadyMs() >= nextRetentionMs) {
            expiry.begin(
                    () -> applyRetention().whenComplete((nothing, failure) -> context.counts()
                            .addIfFailed(TierCount.DELETE_ERRORS, replica, failure)),
                    () -> nextRetentionMs =
                            context.clock().steadyMs() + context.config().get().retentionCheckMs());
        }
    }

    private CompletableFuture<Void> applyRetention() {
        var threads = services.expirers();
        return threads.call(() -> {
                    pointer.ensureCurrent();
                    schedule.uploadForRetention(
                            replica.localRetentionEnd(context.clock().nowMs()));
                    return retention.localStart();
                })
                .thenAccept(this::raiseLogStart)
                .thenCompose(done -> retention.correctTotals())
                .thenCompose(done -> threads.call(retention::uploadedStart))
                .thenAccept(this::raiseLogStart);
    }

    private void copyRestored() {
        if (!restoreCopy.isDue()) {
            restore.idle();
            return;
        }
        restore.begin(restoreCopy::run, () -> {
            if (!restoreCopy.isDue()) {
                // It may have failed at a gap that is filled now.
                takeover.hurry();
            }
            soon();
        });
    }

    void close() {
        List.of(takeover, starts, uploads, expiry, restore).forEach(RetriedJob::close);
        pointer.close();
        cuts.close();
        checks.close();
    }
}
