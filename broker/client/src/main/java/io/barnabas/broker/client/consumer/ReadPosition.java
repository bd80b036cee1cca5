package io.barnabas.broker.client.consumer;

import java.util.concurrent.TimeUnit;

import io.barnabas.broker.client.Topics;
import io.barnabas.broker.client.connection.ClientClock;
import io.barnabas.broker.client.connection.WaitDeadline;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.FetchResponse.PartitionData;
import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.record.RecordBatches;

/** How far a reader has come in one partition. A jump makes a new object, so responses for the old one do no harm. */
final class ReadPosition {
    private static final long UNKNOWN = -1;
    private static final int BACKOFF_MS = 100;

    private final ClientClock clock;
    private final TopicPartition partition;
    private final long time;
    private long offset;
    private Uuid topicId = Uuid.ZERO;
    private int leaderEpoch = RecordBatch.NO_LEADER_EPOCH;
    private long answerNanos;
    private WaitDeadline pause = WaitDeadline.now();
    private boolean isUnderWay;
    private boolean storageFails;

    private ReadPosition(ClientClock clock, TopicPartition partition, long offset, long time) {
        this.clock = clock;
        this.partition = partition;
        this.offset = offset;
        this.time = time;
        answerNanos = clock.nanoTime();
    }

    static ReadPosition atOffset(ClientClock clock, TopicPartition partition, long offset) {
        return new ReadPosition(clock, partition, offset, Topics.LATEST);
    }

    /** A position whose offset the leader must look up first. */
    static ReadPosition atTime(ClientClock clock, TopicPartition partition, long time) {
        return new ReadPosition(clock, partition, UNKNOWN, time);
    }

    TopicPartition partition() {
        return partition;
    }

    boolean hasOffset() {
        return offset != UNKNOWN;
    }

    long offset() {
        return offset;
    }

    long time() {
        return time;
    }

    /** The epoch of the leader that wrote the last batch that was read. */
    int leaderEpoch() {
        return leaderEpoch;
    }

    /** Whether the position is one in the topic with this id. The first id that it meets is its own. */
    boolean belongsTo(Uuid id) {
        if (topicId.equals(Uuid.ZERO)) {
            topicId = id;
        }
        return id.equals(Uuid.ZERO) || topicId.equals(id);
    }

    boolean canAsk() {
        return !isUnderWay && pause.hasPassed();
    }

    void asked() {
        isUnderWay = true;
    }

    void answered() {
        isUnderWay = false;
        answerNanos = clock.nanoTime();
    }

    /** The leader could not read the records. Until some come, its empty responses count as silence. */
    void storageFailed() {
        storageFails = true;
    }

    boolean storageFails() {
        return storageFails;
    }

    /** @param mayBeDownloading whether the response is empty although the log goes on */
    void fetched(boolean mayBeDownloading) {
        storageFails &= mayBeDownloading;
        if (storageFails) {
            isUnderWay = false;
        } else {
            answered();
        }
    }

    /** Ends the request for this position if the leader has not answered for it, and returns whether that is so. */
    boolean missed() {
        boolean wasUnderWay = isUnderWay;
        if (wasUnderWay) {
            isUnderWay = false;
            pause = clock.deadlineIn(BACKOFF_MS);
        }
        return wasUnderWay;
    }

    /** How long ago a leader last answered. */
    long silenceMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - answerNanos);
    }

    void found(long foundOffset) {
        offset = foundOffset;
    }

    /** Passes the records from here on to the sink, and returns whether it has taken all. */
    boolean take(PartitionData data, ReaderSettings settings, PartitionReader.Sink sink) {
        var aborted = new AbortedTransactions(settings.committed() ? data.abortedTransactions() : null);
        try {
            for (var batch : new RecordBatches(data.records().buffer())) {
                if (settings.checksCrcs() && batch.magic() == RecordBatch.MAGIC && !batch.crcIsValid()) {
                    throw new CorruptRecordsException("The checksum of the batch is wrong.");
                }
                if (!aborted.hides(batch) && !batch.isControl() && !take(batch, sink)) {
                    return false;
                }
                offset = Math.max(offset, batch.nextOffset());
                leaderEpoch = batch.partitionLeaderEpoch();
            }
            return true;
        } catch (CorruptRecordsException e) {
            throw new ApiException(
                    ErrorCode.CORRUPT_MESSAGE,
                    "Partition " + partition + " cannot be read at offset " + offset + ": " + e.getMessage()
                            + " `barnabas damage check` finds and repairs damage.");
        }
    }

    private boolean take(RecordBatch batch, PartitionReader.Sink sink) {
        try (var cursor = batch.cursor()) {
            while (cursor.advance()) {
                if (cursor.offset() >= offset) {
                    if (!sink.accept(partition, cursor.record(), batch.timestampType())) {
                        return false;
                    }
                    offset = cursor.offset() + 1;
                    leaderEpoch = batch.partitionLeaderEpoch();
                }
            }
        }
        return true;
    }
}
