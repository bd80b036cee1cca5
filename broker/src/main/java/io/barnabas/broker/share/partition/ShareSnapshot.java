package io.barnabas.broker.share.partition;

import io.barnabas.broker.coordinator.share.ShareKey;

/**
 * A loaded share partition at one moment.
 *
 * @param startOffset the first offset that is not finished
 * @param endOffset the offset after the last one that was handed out
 * @param inFlight how many offsets members hold
 * @param redeliveries how many unfinished offsets are in their second or a later delivery, or wait for it
 * @param isFull whether no new record is handed out until the start moves
 * @param blockingDeliveries the delivery count of the record at the start offset
 * @param blockingMember the member that holds the record at the start offset; null if none does
 * @param blockingSinceMs when that member acquired it; -1 if none holds it
 */
public record ShareSnapshot(
        ShareKey key,
        long startOffset,
        long endOffset,
        long inFlight,
        long redeliveries,
        boolean isFull,
        int blockingDeliveries,
        String blockingMember,
        long blockingSinceMs) {}
