package io.barnabas.protocol.mirror;

import io.barnabas.protocol.record.RecordBatch;

/**
 * The batches that {@code mirror back} writes to one partition of the source. The sequence number of a record is its
 * distance from the offset of the move, so a batch shows whether anybody else has written before it.
 */
public record WrittenBackBatches(long producerId, long movedAt) {
    public int sequenceAt(long offset) {
        return (int) ((offset - movedAt) & Integer.MAX_VALUE);
    }

    /** Whether this batch and all others since the move are ours. */
    public boolean includes(RecordBatch batch) {
        return batch.hasProducerId()
                && batch.producerId() == producerId
                && batch.baseSequence() == sequenceAt(batch.baseOffset());
    }
}
