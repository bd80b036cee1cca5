package io.barnabas.broker.client.consumer;

/** Delivers records, with or without a group. It outlasts outages: a poll then returns without records. */
public interface RecordSource extends AutoCloseable {
    /**
     * Passes new records to the sink.
     *
     * @param maxWaitMs about how long to wait if there are none
     * @throws io.barnabas.protocol.ApiException after an error that waiting does not end
     */
    void poll(int maxWaitMs, PartitionReader.Sink sink);

    /** Whether the source knows which partitions it reads. */
    default boolean hasBegun() {
        return true;
    }

    /** Whether a coordinator has answered, and the source waits for its first partitions. */
    default boolean isJoining() {
        return false;
    }

    @Override
    default void close() {}
}
