package io.barnabas.broker.partition;

import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

import io.barnabas.protocol.tier.TierPointer;
import io.barnabas.storage.log.LogView;
import io.barnabas.storage.log.ReadIsolation;
import io.barnabas.storage.log.ReadResult;
import io.barnabas.storage.log.TimestampOffset;
import io.barnabas.storage.remote.UploadedLog;

/** Connects the tiered replicas of this broker with the object store. No method waits for the store. Any thread. */
public interface RemoteLogs {
    /** Called on the worker, when the state or the leadership of a replica has changed, or it is no longer tiered. */
    void follow(TieredReplica replica);

    /** Has the leader commit a higher log start. It keeps trying while it leads. */
    void raiseLogStart(TieredReplica replica, long offset);

    /** {@code follower.fetch.last.tiered.offset.enable}. */
    boolean skipsUploaded();

    /** Empties a follower's log and restarts it at the tiered end, unless {@code isWanted}, on the worker, says no. */
    CompletionStage<Void> restartFollower(TieredReplica replica, BooleanSupplier isWanted);

    /** The uploads that a pointer names. Their methods wait for the store, so they belong into {@link #call}. */
    UploadedLog uploaded(TierPointer pointer);

    /** Runs a task on a thread that may wait for the store. */
    <T> CompletionStage<T> call(Callable<T> task);

    /** The offset itself, or a later one if the downloaded records show that there are none between them. */
    long afterGap(TieredReplica replica, long offset);

    /** Reads downloaded records. If they are not here, the result {@link ReadResult#isRemote}. */
    ReadResult read(
            TieredReplica replica,
            LogView view,
            long offset,
            int maxBytes,
            ReadIsolation isolation,
            boolean atLeastOneBatch)
            throws IOException;

    /** Downloads the records at an offset. Completes when a read is worth another try, or fails with the download. */
    CompletionStage<Void> whenReadable(TieredReplica replica, long offset);

    /**
     * The first uploaded record with at least this timestamp; {@link TimestampOffset#NONE} if there is none below
     * {@code endOffset}.
     *
     * @param timeoutMs then it fails with a {@code TimeoutException}; 0 for the configured time
     */
    CompletionStage<TimestampOffset> firstRecord(
            TieredReplica replica, long timestampMs, long endOffset, long timeoutMs);

    /** The first timestamp of the part that has an offset. */
    CompletionStage<Long> timestampAt(TieredReplica replica, long offset);
}
