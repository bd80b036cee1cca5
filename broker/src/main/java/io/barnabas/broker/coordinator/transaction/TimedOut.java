package io.barnabas.broker.coordinator.transaction;

import io.barnabas.broker.coordinator.Effect;

/**
 * The coordinator has aborted a transaction that was open for longer than its producer's timeout.
 *
 * @param partitions how many partitions the transaction has
 */
public record TimedOut(String transactionalId, long producerId, int timeoutMs, int partitions) implements Effect {}
