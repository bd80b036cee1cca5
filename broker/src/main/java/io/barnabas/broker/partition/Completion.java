package io.barnabas.broker.partition;

import io.barnabas.protocol.ErrorCode;

/** Receives the outcome of an append, once, on the partition's worker. Must not block. */
@FunctionalInterface
public interface Completion {
    /** @param error NONE if the append succeeded; any other error means that its outcome is unknown */
    void complete(ErrorCode error);

    /** The leader has written the records, and the append now waits only for the ISR. */
    default void awaitsFollowers() {}
}
