package io.barnabas.storage.compaction;

import java.io.IOException;
import java.util.Optional;

import io.barnabas.protocol.stall.StallCause;
import io.barnabas.storage.log.Obstacle;
import io.barnabas.storage.log.PartitionLog;

/** Finds out why a log that needs a compaction does not get one. Any thread; may wait for the disk. */
public final class CompactionObstacles {
    private final Compactor compactor;

    /** @param compactor null if compaction is switched off */
    public CompactionObstacles(Compactor compactor) {
        this.compactor = compactor;
    }

    public Optional<Obstacle> find(PartitionLog log, long nowMs) throws IOException {
        if (!log.config().compact()) {
            return Optional.empty();
        }
        var wanted = CompactionPlan.unhindered(log, nowMs);
        var failure = compactor == null ? Optional.<CompactionFailure>empty() : compactor.failure(log);
        if (failure.isPresent()) {
            return Optional.of(of(failure.get(), wanted));
        }
        if (!wanted.isWorthwhile()) {
            return Optional.empty();
        }
        var possible = CompactionPlan.of(log, nowMs);
        return possible.isWorthwhile() ? Optional.of(notRunning(possible)) : atEndOf(possible, nowMs);
    }

    /** Like {@link #find}, for a log that {@link Compactor#order} has been called for. */
    public Optional<Obstacle> findForOrder(PartitionLog log, long nowMs) throws IOException {
        var possible = CompactionPlan.of(log, nowMs);
        return compactor.failure(log).isPresent() || possible.cleanableBytes() > 0
                ? Optional.of(compactor
                        .failure(log)
                        .map(failure -> of(failure, possible))
                        .orElse(notRunning(possible)))
                : atEndOf(possible, nowMs);
    }

    private static Obstacle of(CompactionFailure failure, CompactionPlan wanted) {
        return failure.lacksSpace()
                ? new Obstacle(StallCause.NO_SPACE, wanted.firstDirtyOffset(), failure.message() + ".")
                : Obstacle.error(wanted.firstDirtyOffset(), failure.message());
    }

    private Obstacle notRunning(CompactionPlan plan) {
        long offset = plan.firstDirtyOffset();
        if (compactor == null) {
            return new Obstacle(StallCause.CLEANER_OFF, offset, "The broker has log.cleaner.enable=false.");
        }
        if (!plan.view().damage().isEmpty()) {
            return new Obstacle(StallCause.ERROR, offset, "The log is damaged, and waits for its repair.");
        }
        return plan.log().isMoving()
                ? new Obstacle(StallCause.MOVING, offset, "The log is being moved to another log directory.")
                : new Obstacle(StallCause.CLEANER_BUSY, offset, "The threads of compaction do not keep up.");
    }

    /** Looks at the first segment that the plan has to leave alone. */
    private static Optional<Obstacle> atEndOf(CompactionPlan plan, long nowMs) throws IOException {
        var view = plan.view();
        long base = plan.firstUncleanableOffset();
        long end = view.segmentEndOffset(base);
        if (view.highWatermark() < end || plan.log().mayHaveUncommittedMarkers(view)) {
            return Optional.of(Obstacle.uncommitted(view.highWatermark()));
        }
        if (view.lastStableOffset() < end) {
            long offset = view.lastStableOffset();
            return Optional.of(new Obstacle(
                    StallCause.OPEN_TRANSACTION, offset, "A transaction is open from offset " + offset + " on."));
        }
        if (plan.log().compactableEnd() < end) {
            return Optional.of(Obstacle.notUploaded(Math.max(base, plan.log().compactableEnd())));
        }
        long timestampMs = plan.log().segmentTimestampMs(base);
        return Obstacle.isInFuture(timestampMs, nowMs)
                ? Optional.of(Obstacle.futureTimestamp(end, timestampMs))
                : Optional.empty();
    }
}
