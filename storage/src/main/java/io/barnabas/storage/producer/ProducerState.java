package io.barnabas.storage.producer;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;

import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.tier.ProducersData.BatchEntry;
import io.barnabas.protocol.tier.ProducersData.ProducerEntry;

/** What a log remembers of one producer: its epoch, its last five batches and its open transaction. */
final class ProducerState {
    static final int BATCHES = 5;
    /** Per batch: last offset, timestamp, last sequence and offset delta. */
    private static final int LONGS_PER_BATCH = 3;
    /** Enough for two changes of the leader within one request timeout. */
    private static final int INHERITED_BATCHES = 2 * BATCHES;
    /** Inherited batches are forgotten after so many records, long before their sequence numbers come round again. */
    private static final int INHERITED_RECORDS = 1 << 30;

    private static final long[] NONE = {};

    private final long producerId;
    private short epoch = RecordBatch.NO_PRODUCER_EPOCH;
    private int coordinatorEpoch = -1;
    private long lastTimestampMs = RecordBatch.NO_TIMESTAMP;
    private long transactionStart = -1;
    /** The transaction of the last marker began at this offset or below it. Snapshots do not have it. */
    private long endedTransactionStart = -1;
    /** Oldest batch first. Has room for one batch at first, and for five once the producer writes a second one. */
    private long[] batches = NONE;

    private int batchCount;
    /** Under which the last batch was written; −1 if that is not known. */
    private int leaderEpoch = -1;
    /** The last batches that earlier leaders wrote, oldest first. See {@link #writesUnder}. */
    private long[] inherited = NONE;

    ProducerState(long producerId) {
        this.producerId = producerId;
    }

    ProducerState(long producerId, short epoch, int coordinatorEpoch, long lastTimestampMs, long transactionStart) {
        this.producerId = producerId;
        this.epoch = epoch;
        this.coordinatorEpoch = coordinatorEpoch;
        this.lastTimestampMs = lastTimestampMs;
        this.transactionStart = transactionStart;
    }

    static ProducerState of(ProducerEntry entry) {
        var state = new ProducerState(
                entry.producerId(),
                entry.epoch(),
                entry.coordinatorEpoch(),
                entry.timestampMs(),
                entry.transactionStart());
        state.leaderEpoch = entry.leaderEpoch();
        state.inherited = packed(entry, true, INHERITED_BATCHES);
        long[] recent = packed(entry, false, BATCHES);
        state.batchCount = recent.length / LONGS_PER_BATCH;
        state.batches = state.batchCount > 1 ? Arrays.copyOf(recent, BATCHES * LONGS_PER_BATCH) : recent;
        return state;
    }

    private static long[] packed(ProducerEntry entry, boolean inherited, int maxBatches) {
        return entry.batches().stream()
                .filter(batch -> batch.inherited() == inherited)
                .limit(maxBatches)
                .flatMapToLong(batch -> LongStream.of(
                        batch.lastOffset(), batch.timestampMs(), pack(batch.lastSequence(), batch.offsetDelta())))
                .toArray();
    }

    /** Leaves out the batches at and above an offset. */
    ProducerEntry toEntry(long endOffset) {
        var entries = new ArrayList<BatchEntry>();
        unpack(inherited, inherited.length, true, entries);
        unpack(batches, batchCount * LONGS_PER_BATCH, false, entries);
        entries.removeIf(batch -> batch.lastOffset() >= endOffset);
        return new ProducerEntry()
                .producerId(producerId)
                .epoch(epoch)
                .coordinatorEpoch(coordinatorEpoch)
                .timestampMs(lastTimestampMs)
                .transactionStart(transactionStart)
                .leaderEpoch(leaderEpoch)
                .batches(entries);
    }

    private static void unpack(long[] known, int length, boolean inherited, List<BatchEntry> into) {
        for (int at = 0; at < length; at += LONGS_PER_BATCH) {
            into.add(new BatchEntry()
                    .lastOffset(known[at])
                    .timestampMs(known[at + 1])
                    .lastSequence((int) (known[at + 2] >> 32))
                    .offsetDelta((int) known[at + 2])
                    .inherited(inherited));
        }
    }

    private static long pack(int lastSequence, int offsetDelta) {
        return ((long) lastSequence << 32) | (offsetDelta & 0xffffffffL);
    }

    /**
     * Notes the leader epoch of the batch that is added next. A producer has five batches in flight to each broker, so
     * it may repeat those that it sent to an earlier leader after any number of batches for the new one.
     */
    void writesUnder(int nextLeaderEpoch) {
        if (nextLeaderEpoch == leaderEpoch) {
            return;
        }
        leaderEpoch = nextLeaderEpoch;
        for (int at = 0; at < batchCount * LONGS_PER_BATCH; at += LONGS_PER_BATCH) {
            if (inherited.length == 0 || batches[at] > inherited[inherited.length - LONGS_PER_BATCH]) {
                int from = inherited.length == INHERITED_BATCHES * LONGS_PER_BATCH ? LONGS_PER_BATCH : 0;
                inherited = Arrays.copyOfRange(inherited, from, inherited.length + LONGS_PER_BATCH);
                System.arraycopy(batches, at, inherited, inherited.length - LONGS_PER_BATCH, LONGS_PER_BATCH);
            }
        }
    }

    void addBatch(short batchEpoch, int lastSequence, long lastOffset, int offsetDelta, long timestampMs) {
        moveToEpoch(batchEpoch);
        if (inherited.length > 0 && lastOffset - inherited[0] > INHERITED_RECORDS) {
            inherited = NONE;
        }
        if (batchCount == BATCHES) {
            System.arraycopy(batches, LONGS_PER_BATCH, batches, 0, (BATCHES - 1) * LONGS_PER_BATCH);
            batchCount--;
        } else if (batches.length == batchCount * LONGS_PER_BATCH) {
            batches = Arrays.copyOf(batches, (batchCount == 0 ? 1 : BATCHES) * LONGS_PER_BATCH);
        }
        set(batchCount, lastSequence, lastOffset, offsetDelta, timestampMs);
        batchCount++;
        lastTimestampMs = timestampMs;
    }

    /**
     * Whether older batches may be missing: fewer than five are known, and the oldest of them is not the producer's
     * first.
     */
    boolean lacksBatches() {
        return hasBatches() && batchCount < BATCHES && (firstSequence(0) != 0 || maySequencesHaveWrapped());
    }

    /** Sequence number 0 can follow 2³¹−1 only if at least that many records precede the batch. */
    private boolean maySequencesHaveWrapped() {
        return oldestOffset() > Integer.MAX_VALUE;
    }

    /** First offset of the oldest known batch. Precondition: {@link #hasBatches}. */
    long oldestOffset() {
        return batches[0] - offsetDelta(0);
    }

    /** Whether the oldest known batch directly follows this one. */
    boolean isRightAfter(EarlierBatches.Batch batch) {
        return batch.producerEpoch() == epoch
                && batch.lastSequence() == sequenceBefore(firstSequence(0), 1)
                && batch.lastOffset() < oldestOffset();
    }

    void addEarlier(EarlierBatches.Batch batch) {
        batches = Arrays.copyOf(batches, BATCHES * LONGS_PER_BATCH);
        System.arraycopy(batches, 0, batches, LONGS_PER_BATCH, batchCount * LONGS_PER_BATCH);
        set(0, batch.lastSequence(), batch.lastOffset(), batch.lastOffsetDelta(), batch.maxTimestampMs());
        batchCount++;
    }

    private void set(int index, int lastSequence, long lastOffset, int offsetDelta, long timestampMs) {
        int at = index * LONGS_PER_BATCH;
        batches[at] = lastOffset;
        batches[at + 1] = timestampMs;
        batches[at + 2] = pack(lastSequence, offsetDelta);
    }

    void endedTransactionBeganBy(long offset) {
        endedTransactionStart = offset;
    }

    /** Whether all that is known of the producer comes from below an offset. A marker counts with its transaction. */
    boolean endedBelow(long offset) {
        return !inTransaction() && (hasBatches() ? lastOffset() : endedTransactionStart) < offset;
    }

    /** Forgets the batches below an offset. */
    void forgetBatchesBelow(long offset) {
        int gone = countBelow(offset, batches, batchCount);
        batchCount -= gone;
        System.arraycopy(batches, gone * LONGS_PER_BATCH, batches, 0, batchCount * LONGS_PER_BATCH);
        int inheritedGone = countBelow(offset, inherited, inherited.length / LONGS_PER_BATCH);
        inherited = Arrays.copyOfRange(inherited, inheritedGone * LONGS_PER_BATCH, inherited.length);
    }

    private static int countBelow(long offset, long[] known, int count) {
        int below = 0;
        while (below < count && known[below * LONGS_PER_BATCH] < offset) {
            below++;
        }
        return below;
    }

    /** Ends the transaction by its marker, which may have a new epoch. */
    void end(short markerEpoch, int newCoordinatorEpoch, long timestampMs) {
        moveToEpoch(markerEpoch);
        coordinatorEpoch = newCoordinatorEpoch;
        transactionStart = -1;
        lastTimestampMs = timestampMs;
    }

    private void moveToEpoch(short newEpoch) {
        if (newEpoch != epoch) {
            batchCount = 0;
            inherited = NONE;
            epoch = newEpoch;
        }
    }

    void openTransaction(long firstOffset) {
        transactionStart = firstOffset;
    }

    long producerId() {
        return producerId;
    }

    short epoch() {
        return epoch;
    }

    int coordinatorEpoch() {
        return coordinatorEpoch;
    }

    long lastTimestampMs() {
        return lastTimestampMs;
    }

    boolean inTransaction() {
        return transactionStart >= 0;
    }

    /** First offset of the open transaction, −1 if none. */
    long transactionStart() {
        return transactionStart;
    }

    boolean hasBatches() {
        return batchCount > 0;
    }

    int lastSequence() {
        return hasBatches() ? lastSequence(batchCount - 1) : RecordBatch.NO_SEQUENCE;
    }

    long lastOffset() {
        return hasBatches() ? batches[(batchCount - 1) * LONGS_PER_BATCH] : -1;
    }

    int lastOffsetDelta() {
        return hasBatches() ? offsetDelta(batchCount - 1) : 0;
    }

    private int lastSequence(int index) {
        return (int) (batches[index * LONGS_PER_BATCH + 2] >> 32);
    }

    private int firstSequence(int index) {
        return sequenceBefore(lastSequence(index), offsetDelta(index));
    }

    private int offsetDelta(int index) {
        return (int) batches[index * LONGS_PER_BATCH + 2];
    }

    /** The remembered batch with the same epoch and sequence numbers; null if there is none. */
    ProducerCheck.Duplicate duplicateOf(RecordBatch batch) {
        if (batch.producerEpoch() != epoch) {
            return null;
        }
        var recent = find(batch, batches, batchCount * LONGS_PER_BATCH);
        return recent != null ? recent : find(batch, inherited, inherited.length);
    }

    private static ProducerCheck.Duplicate find(RecordBatch batch, long[] known, int length) {
        int first = batch.baseSequence();
        int last = batch.lastSequence();
        for (int at = 0; at < length; at += LONGS_PER_BATCH) {
            int delta = (int) known[at + 2];
            if ((int) (known[at + 2] >> 32) == last && sequenceBefore(last, delta) == first) {
                return new ProducerCheck.Duplicate(known[at] - delta, known[at], known[at + 1]);
            }
        }
        return null;
    }

    private static int sequenceBefore(int sequence, int steps) {
        return sequence < steps ? Integer.MAX_VALUE - (steps - sequence) + 1 : sequence - steps;
    }

    boolean expired(long nowMs, long expirationMs) {
        return !inTransaction() && nowMs - lastTimestampMs >= expirationMs;
    }
}
