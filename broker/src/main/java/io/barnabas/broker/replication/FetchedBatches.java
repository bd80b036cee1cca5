package io.barnabas.broker.replication;

import java.nio.ByteBuffer;

import io.barnabas.protocol.record.RecordBatch;

/**
 * The batches of a Fetch response that a follower may store. No checksum covers their offsets and leader epochs, so damage
 * there shows only in their order.
 *
 * @param isDoubtful whether something was left out that the leader should check
 */
record FetchedBatches(ByteBuffer batches, boolean isDoubtful) {
    private static final int LEADER_EPOCH_AT = 12;
    private static final int LAST_OFFSET_DELTA_AT = 23;

    /**
     * Leaves out a last batch that the size limit has cut off, and all from the first two that contradict each other.
     *
     * @param lowestEpoch that of the follower's last batch; −1 to accept epochs in any order
     */
    static FetchedBatches of(ByteBuffer records, int lowestEpoch, int leaderEpoch) {
        int start = records.position();
        int end = start;
        int lastStart = start;
        long nextOffset = -1;
        int epoch = lowestEpoch;
        boolean followsGap = false;
        while (records.limit() - end >= RecordBatch.HEADER_SIZE_BYTES) {
            long next = end + RecordBatch.statedSizeBytes(records, end);
            if (next < (long) end + RecordBatch.HEADER_SIZE_BYTES || next > records.limit()) {
                break;
            }
            long baseOffset = records.getLong(end);
            int batchEpoch = records.getInt(end + LEADER_EPOCH_AT);
            if (baseOffset < nextOffset || (lowestEpoch >= 0 && batchEpoch < epoch)) {
                return new FetchedBatches(records.limit(lastStart), true);
            }
            if (batchEpoch > leaderEpoch) {
                return new FetchedBatches(records.limit(end), true);
            }
            followsGap = end > start && baseOffset > nextOffset;
            nextOffset = baseOffset + records.getInt(end + LAST_OFFSET_DELTA_AT) + 1;
            epoch = batchEpoch;
            lastStart = end;
            end = (int) next;
        }
        // The next response begins with this batch, and the leader then compares it with its successor.
        return new FetchedBatches(records.limit(followsGap ? lastStart : end), false);
    }
}
