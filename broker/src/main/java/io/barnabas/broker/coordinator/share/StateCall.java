package io.barnabas.broker.coordinator.share;

import java.util.List;

/** A request to the share coordinator about one share partition. */
public sealed interface StateCall {
    ShareKey key();

    /** Replaces the whole state. */
    record Initialize(ShareKey key, int stateEpoch, long startOffset) implements StateCall {}

    /** Reads the state, and fences the leaders of earlier epochs. */
    record Read(ShareKey key, int leaderEpoch) implements StateCall {}

    /** Merges a change into the state. */
    record Write(
            ShareKey key,
            int stateEpoch,
            int leaderEpoch,
            long startOffset,
            int deliveryCompleteCount,
            List<StateBatch> batches)
            implements StateCall {}

    /** Reads the state and changes nothing. */
    record Summarize(ShareKey key) implements StateCall {}

    /** Deletes the state. */
    record Delete(ShareKey key) implements StateCall {}
}
