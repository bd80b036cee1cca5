package io.barnabas.broker.coordinator.group.streams;

import io.barnabas.broker.coordinator.group.state.GroupCounts.Count;

/** The state of a streams group. */
enum StreamsState {
    EMPTY("Empty", Count.STREAMS_EMPTY),
    /** Topics are missing, or have the wrong number of partitions. */
    NOT_READY("NotReady", Count.STREAMS_NOT_READY),
    /** The group epoch has risen, and there is no target assignment for it yet. */
    ASSIGNING("Assigning", Count.STREAMS_ASSIGNING),
    /** Some members have not reached their target assignment yet. */
    RECONCILING("Reconciling", Count.STREAMS_RECONCILING),
    STABLE("Stable", Count.STREAMS_STABLE);

    final String text;
    final Count count;

    StreamsState(String text, Count count) {
        this.text = text;
        this.count = count;
    }
}
