package io.barnabas.broker.share.state;

import java.util.List;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.coordinator.share.ShareKey;
import io.barnabas.broker.coordinator.share.StateBatch;
import io.barnabas.protocol.ErrorCode;

/**
 * The stored state of all share partitions of the cluster. Any thread; never blocks.
 *
 * <p>A stage completes once the answer is committed, and never exceptionally. It completes on any thread, perhaps
 * before the method returns, so code that runs on completion must not block. Calls are repeated while the coordinator
 * is missing, loading or out of reach; if that lasts too long, the error is {@code COORDINATOR_NOT_AVAILABLE}, and a
 * change may or may not be stored. Calls that overlap may take effect in any order.
 *
 * <p>Other errors: {@code UNKNOWN_TOPIC_OR_PARTITION}, {@code FENCED_LEADER_EPOCH}, {@code FENCED_STATE_EPOCH}, and
 * {@code INVALID_REQUEST} for a negative epoch, or for reading or writing a key that is not initialized.
 */
public interface ShareStates {
    /** The start offset of a share partition whose leader has yet to choose one. */
    long NO_OFFSET = -1;

    /** Replaces the whole state. An older state epoch than the stored one is refused. */
    CompletionStage<Outcome> initialize(ShareKey key, int stateEpoch, long startOffset);

    /** Reads the state for a leader, and fences the leaders of earlier epochs. */
    CompletionStage<State> read(ShareKey key, int leaderEpoch);

    /** Merges a change into the state. For each offset the higher delivery count wins, then the higher state. */
    CompletionStage<Outcome> write(ShareKey key, Change change);

    /** Reads the state without its batches. A key that is not initialized has {@link #NO_OFFSET} and no error. */
    CompletionStage<Summary> summary(ShareKey key);

    /** Deletes the state. This succeeds for a key that has none. */
    CompletionStage<Outcome> delete(ShareKey key);

    /**
     * What a leader stores.
     *
     * @param stateEpoch the one that {@link #read} returned
     * @param startOffset {@link #NO_OFFSET} keeps the stored one, and so does a lower one
     * @param deliveryCompleteCount how many offsets from {@code startOffset} on are acknowledged or archived
     * @param batches may be empty; the caller must not change the list afterwards
     */
    record Change(
            int stateEpoch, int leaderEpoch, long startOffset, int deliveryCompleteCount, List<StateBatch> batches) {}

    /**
     * How a call ended.
     *
     * @param message null if there is no error
     */
    record Outcome(ErrorCode error, String message) {
        public static final Outcome DONE = new Outcome(ErrorCode.NONE, null);
    }

    /**
     * The state of a share partition. With an error, only the message has a meaning.
     *
     * @param batches ascending, without overlaps, none below the start offset. Offsets between them were never stored
     */
    record State(ErrorCode error, String message, int stateEpoch, long startOffset, List<StateBatch> batches) {}

    /**
     * How far a share partition has come. With an error, only the message has a meaning.
     *
     * @param deliveryCompleteCount -1 if it is not known
     */
    record Summary(
            ErrorCode error,
            String message,
            int stateEpoch,
            int leaderEpoch,
            long startOffset,
            int deliveryCompleteCount) {}
}
