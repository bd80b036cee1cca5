package io.barnabas.broker.share.partition;

/** A fetch that asks one share partition for records. Its methods are called on the partition's worker. */
public interface ShareFetchClaim {
    AcquireLimits demand();

    /** Whether the member's session has ended, so that it must get no more locks. */
    boolean isAbandoned();

    /** Called once. Must not block. */
    void deliver(DeliveredRecords delivery);
}
