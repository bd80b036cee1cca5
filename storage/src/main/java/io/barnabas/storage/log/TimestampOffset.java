package io.barnabas.storage.log;

import io.barnabas.protocol.record.RecordBatch;

/**
 * A record found by its timestamp.
 *
 * @param timestampMs -1 if none was found
 * @param offset -1 if none was found
 * @param leaderEpoch -1 if unknown
 */
public record TimestampOffset(long timestampMs, long offset, int leaderEpoch) {
    public static final TimestampOffset NONE = new TimestampOffset(-1, -1, -1);

    /** The first record of a batch with at least this timestamp and offset; null if there is none. */
    public static TimestampOffset firstIn(RecordBatch batch, long timestampMs, long leastOffset) {
        try (var record = batch.walk()) {
            while (record.advance()) {
                if (record.timestamp() >= timestampMs && record.offset() >= leastOffset) {
                    return new TimestampOffset(record.timestamp(), record.offset(), batch.partitionLeaderEpoch());
                }
            }
        }
        return null;
    }
}
