package io.barnabas.broker.share.partition;

/**
 * The configs of a share group that a leader applies.
 *
 * @param maxLocks the longest distance from the start offset to the last offset that was handed out
 * @param offsetReset {@code share.auto.offset.reset}
 * @param hasDeadLetters whether records that are given up get a letter before they are archived
 */
public record ShareRules(
        int lockMs,
        int deliveryLimit,
        int maxLocks,
        boolean readsCommitted,
        boolean allowsRenewal,
        String offsetReset,
        boolean hasDeadLetters) {}
