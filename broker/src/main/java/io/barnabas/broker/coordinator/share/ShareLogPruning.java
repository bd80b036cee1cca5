package io.barnabas.broker.coordinator.share;

import io.barnabas.broker.coordinator.Effect;

/** The two steps in which the log of a {@link ShareShard} gets shorter. */
public sealed interface ShareLogPruning extends Effect {
    /** Asks the host to call {@link ShareShard#snapshotAll}. Only the host knows where the log ends. */
    record Due() implements ShareLogPruning {}

    /** Says that the records before an offset are no longer needed. */
    record Before(long offset) implements ShareLogPruning {}
}
