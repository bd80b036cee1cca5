package io.barnabas.broker.share.partition;

/**
 * What a fetch still has room for.
 *
 * @param isExact whether {@code maxRecords} holds inside a batch, too (record-limit mode)
 * @param batchSize from this many offsets on, an acquired range ends with its batch
 * @param takesAnyBatch whether the first batch may be larger than {@code maxBytes}
 */
public record AcquireLimits(
        String memberId, int maxRecords, boolean isExact, int batchSize, int maxBytes, boolean takesAnyBatch) {}
