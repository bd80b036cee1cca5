package io.barnabas.broker.client.producer;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;

import io.barnabas.broker.client.connection.ClientClock;
import io.barnabas.broker.client.connection.WaitDeadline;
import io.barnabas.protocol.message.InitProducerIdResponse;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.record.RecordBatchBuilder;

/**
 * The records of one partition that are not acknowledged yet. Only the oldest of them form a batch, and it is sent
 * unchanged until its fate is known. So retries cannot change the order, and a leader recognizes a repeated batch.
 */
final class PartitionQueue {
    private static final int STANDSTILL_MS = 1_000;

    private final ClientClock clock;
    private final int partition;
    private final WriterSettings settings;
    private final Deque<PendingRecord> waiting = new ArrayDeque<>();
    private final List<PendingRecord> batched = new ArrayList<>();
    private long waitingBytes;
    private long maxBatchBytes;
    private long batchedBytes;
    private ByteBuffer batch;
    private int failures;
    private boolean isInDoubt;
    private boolean isUnderWay;
    private WaitDeadline pause = WaitDeadline.now();
    private WaitDeadline standstill;
    private String lastError;
    private int sequence;
    private int epochsUsed;

    PartitionQueue(ClientClock clock, int partition, WriterSettings settings) {
        this.clock = clock;
        this.partition = partition;
        this.settings = settings;
        standstill = clock.deadlineIn(STANDSTILL_MS);
        maxBatchBytes = Math.min(settings.sizes().batchBytes(), settings.sizes().requestBytes());
    }

    int partition() {
        return partition;
    }

    void add(PendingRecord record) {
        waiting.add(record);
        waitingBytes += record.sizeBytes();
    }

    /** The size of the records behind the batch. */
    long waitingBytes() {
        return waitingBytes;
    }

    /** Whether the leader has acknowledged a batch a moment ago, so that the next one will not take long. */
    boolean isMoving() {
        return !standstill.hasPassed();
    }

    /** The oldest record; null if there is none. */
    PendingRecord oldest() {
        return batched.isEmpty() ? waiting.peek() : batched.get(0);
    }

    boolean canSend() {
        return !isUnderWay && oldest() != null && pause.hasPassed();
    }

    /** Whether the leader may have written the batch without saying so. */
    boolean isInDoubt() {
        return isInDoubt || isUnderWay;
    }

    /** The last temporary error since a batch was acknowledged; null for none. */
    String lastError() {
        return lastError;
    }

    /**
     * The batch to send next. It is closed before the record that would make it too large.
     *
     * @param producer null if the writer is not idempotent
     */
    ByteBuffer batch(InitProducerIdResponse producer) {
        if (batch == null) {
            var builder = new RecordBatchBuilder().compression(settings.compression(), settings.level());
            if (producer != null) {
                builder.producer(producer.producerId(), (short) (producer.producerEpoch() + epochsUsed), sequence);
            }
            batchedBytes = RecordBatch.HEADER_SIZE_BYTES;
            do {
                var record = takeWaiting();
                batched.add(record);
                batchedBytes += record.sizeBytes();
                builder.append(record.timestamp(), record.key(), record.value(), record.headers());
            } while (!waiting.isEmpty() && batchedBytes + waiting.element().sizeBytes() <= maxBatchBytes);
            batch = builder.build();
        }
        return batch.duplicate();
    }

    private PendingRecord takeWaiting() {
        waitingBytes -= waiting.element().sizeBytes();
        return waiting.remove();
    }

    void sent() {
        isUnderWay = true;
    }

    /** Removes the records of the batch, because the leader has written them. */
    List<PendingRecord> acknowledge() {
        sequence = RecordBatch.sequenceAfter(sequence, batched.size());
        isInDoubt = false;
        lastError = null;
        standstill = clock.deadlineIn(STANDSTILL_MS);
        return dissolve();
    }

    /**
     * Keeps the batch for another attempt, and returns false if it has had all its attempts.
     *
     * @param counts false if the request has not left this program
     * @param mayBeWritten whether the leader may have written the batch nevertheless
     */
    boolean retry(String error, boolean counts, boolean mayBeWritten) {
        isUnderWay = false;
        isInDoubt |= mayBeWritten;
        lastError = error;
        pause = clock.deadlineIn(settings.retries().backoffMs());
        failures += counts ? 1 : 0;
        return failures <= settings.retries().count();
    }

    /** Makes this and all later batches half as large, and returns false if the batch has only one record. */
    boolean split() {
        if (batched.size() == 1) {
            return false;
        }
        maxBatchBytes = batchedBytes / 2;
        putBack(dissolve());
        return true;
    }

    /** Sends the records again as those of a new producer epoch, because the leader has lost track of this one. */
    void renumber(String error) {
        isInDoubt = true;
        lastError = error;
        pause = clock.deadlineIn(settings.retries().backoffMs());
        putBack(dissolve());
    }

    /** Removes the records at these places in the batch; all of them if no place is named. */
    List<PendingRecord> refuse(Set<Integer> places) {
        var records = dissolve();
        List<PendingRecord> refused = new ArrayList<>();
        List<PendingRecord> innocent = new ArrayList<>();
        for (int place = 0; place < records.size(); place++) {
            (places.contains(place) ? refused : innocent).add(records.get(place));
        }
        if (refused.isEmpty()) {
            return records;
        }
        putBack(innocent);
        return refused;
    }

    /** Removes the records whose time is over. */
    List<PendingRecord> expire() {
        List<PendingRecord> expired = new ArrayList<>();
        if (!batched.isEmpty() && batched.get(0).expiry().hasPassed()) {
            isInDoubt |= isUnderWay;
            expired.addAll(dissolve());
        }
        while (!waiting.isEmpty() && waiting.element().expiry().hasPassed()) {
            expired.add(takeWaiting());
        }
        return expired;
    }

    /** Removes all records. */
    List<PendingRecord> clear() {
        List<PendingRecord> all = new ArrayList<>(dissolve());
        while (!waiting.isEmpty()) {
            all.add(takeWaiting());
        }
        return all;
    }

    private List<PendingRecord> dissolve() {
        if (isInDoubt) {
            // If the leader has the batch, it would take the next one with its sequence number for a repetition. A new
            // epoch begins at 0 again, and also keeps the leader from writing the old batch after the next one.
            epochsUsed++;
            sequence = 0;
        }
        var records = List.copyOf(batched);
        batched.clear();
        batch = null;
        failures = 0;
        isInDoubt = false;
        isUnderWay = false;
        return records;
    }

    private void putBack(List<PendingRecord> records) {
        for (int place = records.size() - 1; place >= 0; place--) {
            waiting.addFirst(records.get(place));
            waitingBytes += records.get(place).sizeBytes();
        }
    }
}
