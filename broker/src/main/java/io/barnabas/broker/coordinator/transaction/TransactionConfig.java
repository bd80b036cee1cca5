package io.barnabas.broker.coordinator.transaction;

import java.util.function.IntSupplier;

/**
 * The configuration of a transaction coordinator.
 *
 * @param timeoutCheckIntervalMs how often the coordinator looks for transactions past their timeout
 * @param expirationMs how long an unused transactional id is kept
 * @param expirationCheckIntervalMs how often the coordinator looks for unused transactional ids
 * @param recordLimit the bytes of the largest record that the log accepts now
 */
public record TransactionConfig(
        long timeoutCheckIntervalMs, long expirationMs, long expirationCheckIntervalMs, IntSupplier recordLimit) {
    public int maxRecordBytes() {
        return recordLimit.getAsInt();
    }
}
