package io.barnabas.broker.tier;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

import io.barnabas.broker.partition.TieredReplica;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.PartitionId;
import io.barnabas.protocol.tier.TierPointer;
import io.barnabas.storage.remote.LogChangedException;

/**
 * The pointer of a partition during one leadership. Changes are made one after the other, each to the pointer that the
 * one before has left. So DeleteRecords never waits for an upload. Thread-safe.
 */
final class LeaderPointer {
    private final TieredReplica replica;
    private final int leaderEpoch;
    private final PointerCommits commits;
    private volatile boolean isClosed;

    // Guarded by this object.
    private CompletableFuture<?> lastChange = CompletableFuture.completedFuture(null);
    /** Completes when the replica has this revision. */
    private CompletableFuture<Void> applied = CompletableFuture.completedFuture(null);

    private long awaitedRevision;
    /** Empty until there is a pointer. */
    private String folder;

    LeaderPointer(TieredReplica replica, PointerCommits commits) {
        this.replica = replica;
        this.leaderEpoch = replica.ordered().epoch();
        this.commits = commits;
        this.folder = replica.pointer().folder();
    }

    TieredReplica replica() {
        return replica;
    }

    int leaderEpoch() {
        return leaderEpoch;
    }

    /** The committed pointer. */
    TierPointer get() {
        return replica.pointer();
    }

    /** Whether this leadership goes on, and tiering was not turned off since it began. */
    synchronized boolean isCurrent() {
        var ordered = replica.ordered();
        return !isClosed
                && ordered.local()
                && ordered.epoch() == leaderEpoch
                && replica.partition().tier() == replica
                && (folder.isEmpty() || folder.equals(get().folder()));
    }

    void ensureCurrent() throws LogChangedException {
        if (!isCurrent()) {
            throw new LogChangedException("This broker no longer leads in epoch " + leaderEpoch);
        }
    }

    /**
     * Completes when the replica has the new pointer. After a failure, the new pointer will never be committed, or else
     * this leadership is no longer {@link #isCurrent current}.
     *
     * @param change returns null if it does not fit the pointer any more
     */
    CompletableFuture<Void> change(UnaryOperator<TierPointer> change) {
        var done = new CompletableFuture<Void>();
        CompletableFuture<?> before;
        synchronized (this) {
            before = lastChange;
            lastChange = done;
        }
        return before.handle((nothing, failure) -> change)
                .thenCompose(this::commit)
                .whenComplete((nothing, failure) -> done.complete(null));
    }

    private CompletableFuture<Void> commit(UnaryOperator<TierPointer> change) {
        var next = isCurrent() ? change.apply(get()) : null;
        if (next == null) {
            return CompletableFuture.failedFuture(new LogChangedException("The pointer has changed"));
        }
        return commits.commit(PartitionId.of(replica.partition().id()), leaderEpoch, next, this::isCurrent)
                .thenCompose(error -> error == ErrorCode.NONE ? whenApplied(next.revision()) : refused(error));
    }

    private CompletableFuture<Void> refused(ErrorCode error) {
        if (error == ErrorCode.FENCED_LEADER_EPOCH || error == ErrorCode.UNKNOWN_TOPIC_ID) {
            // An earlier try may have been committed, and the metadata of this broker may be slow to say so.
            close();
        }
        return CompletableFuture.failedFuture(
                error == ErrorCode.INVALID_REQUEST
                        ? new IOException("The controller takes the new pointer for invalid")
                        : new LogChangedException("The controller has answered " + error));
    }

    private CompletableFuture<Void> whenApplied(long revision) {
        var stage = new CompletableFuture<Void>();
        synchronized (this) {
            awaitedRevision = revision;
            applied = stage;
        }
        follow();
        return stage;
    }

    /** Called when the replica has another pointer or leadership. */
    void follow() {
        CompletableFuture<Void> awaited;
        boolean isApplied;
        synchronized (this) {
            if (folder.isEmpty()) {
                folder = get().folder();
            }
            awaited = applied;
            isApplied = get().revision() >= awaitedRevision;
        }
        if (!isCurrent()) {
            awaited.completeExceptionally(new LogChangedException("The leadership has ended"));
        } else if (isApplied) {
            awaited.complete(null);
        }
    }

    void close() {
        isClosed = true;
        follow();
    }
}
