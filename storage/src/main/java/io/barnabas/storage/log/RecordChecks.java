package io.barnabas.storage.log;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.record.RecordCursor;
import io.barnabas.protocol.record.TimestampType;

/**
 * Checks the individual records of a batch. A compressed batch is decompressed for that, piece by piece
 * (decisions/0001). Only the log's owner uses this class. All batches use the same object: the results of a {@link
 * #check} are valid until the next one.
 */
final class RecordChecks {
    /** More invalid records are only counted, because a small batch may contain millions of them. */
    static final int MAX_ERRORS = 10_000;

    private static final int SHOWN_ERRORS = 3;
    private static final int ALWAYS_ALLOWED_RECORDS = 1_000_000;

    private TopicPartition partition;
    private long laterMs;
    private long maxTimestampMs;
    private boolean offsetsSequential;
    private boolean mayBeCopied;
    private List<RecordError> errors;
    private int errorCount;
    private boolean timestampError;

    /** Sets the partition that error messages name. */
    void partition(TopicPartition partition) {
        this.partition = partition;
    }

    /** The largest timestamp of the records. Many clients write a wrong one into the header. */
    long maxTimestampMs() {
        return maxTimestampMs;
    }

    /** Whether the records have the offsets 0, 1, 2, … within their batch. */
    boolean offsetsSequential() {
        return offsetsSequential;
    }

    /** Whether a batch with another codec can have the same bytes of records. */
    boolean mayBeCopied() {
        return mayBeCopied;
    }

    /**
     * Whether a batch states more records than a client compresses into its size. Each takes about a byte, because its
     * offset differs from that of the one before. Reading billions of equal records would take minutes.
     */
    static boolean hasTooManyRecords(RecordBatch batch) {
        return batch.count() > ALWAYS_ALLOWED_RECORDS && batch.count() > 10L * batch.sizeBytes();
    }

    /** The largest decompressed size of a batch. Reading more would block the thread for many seconds. */
    static long maxContentBytes(RecordBatch batch) {
        return Math.max(1L << 30, 200L * batch.sizeBytes());
    }

    void allowLater(long ms) {
        laterMs = ms;
    }

    private boolean outOfBounds(long timestampMs, LogConfig config, long nowMs) {
        long age = nowMs - timestampMs;
        return age > config.timestampBeforeMaxMs() || -age - laterMs > config.timestampAfterMaxMs();
    }

    /** @throws io.barnabas.protocol.record.CorruptRecordsException if the records do not match the header */
    void check(RecordBatch batch, LogConfig config, long nowMs) throws AppendValidator.Rejection {
        maxTimestampMs = RecordBatch.NO_TIMESTAMP;
        errors = null;
        errorCount = 0;
        timestampError = false;
        long minTimestampMs = Long.MAX_VALUE;
        try (var record = batch.walk()) {
            if (batch.isCompressed()) {
                record.refuseAbove(config.maxDecompressedMessageBytes());
                record.limitTotal(maxContentBytes(batch));
            }
            while (record.advance()) {
                check(record, batch, config, nowMs);
                maxTimestampMs = Math.max(maxTimestampMs, record.timestamp());
                minTimestampMs = Math.min(minTimestampMs, record.timestamp());
            }
            offsetsSequential = record.offsetsSequential();
            mayBeCopied = batch.count() > 0 && record.isPlainlyEncoded() && minTimestampMs >= RecordBatch.NO_TIMESTAMP;
        }
        if (errors != null) {
            throw rejection();
        }
    }

    private void check(RecordCursor record, RecordBatch batch, LogConfig config, long nowMs) {
        if (config.compact() && !record.hasKey()) {
            add(
                    record,
                    () -> "Compacted topic cannot accept message without key in topic partition " + partition,
                    true);
        } else if (config.timestampType() == TimestampType.CREATE_TIME
                && record.timestamp() != RecordBatch.NO_TIMESTAMP) {
            if (outOfBounds(record.timestamp(), config, nowMs)) {
                timestampError = true;
                add(
                        record,
                        () -> "Timestamp " + record.timestamp() + " of message with offset " + record.offset()
                                + " is out of range. The timestamp should be within ["
                                + (nowMs - config.timestampBeforeMaxMs()) + ", "
                                + (nowMs + config.timestampAfterMaxMs()) + "]",
                        false);
            }
        } else if (batch.timestampType() == TimestampType.LOG_APPEND_TIME) {
            timestampError = true;
            add(
                    record,
                    () -> "Invalid timestamp type in message with offset " + record.offset()
                            + ". Producer should not set timestamp type to LogAppendTime.",
                    false);
        }
    }

    private void add(RecordCursor record, Supplier<String> problem, boolean lacksKey) {
        if (errors == null) {
            errors = new ArrayList<>();
        }
        if (errorCount++ < MAX_ERRORS) {
            errors.add(new RecordError(record.index(), problem.get(), lacksKey));
        }
    }

    private AppendValidator.Rejection rejection() {
        return timestampError
                ? new AppendValidator.Rejection(
                        ErrorCode.INVALID_TIMESTAMP,
                        "One or more records have been rejected due to invalid timestamp",
                        errors)
                : new AppendValidator.Rejection(
                        ErrorCode.INVALID_RECORD,
                        "One or more records have been rejected due to " + errorCount
                                + " record errors in total, and only showing the first three errors at most: "
                                + errors.subList(0, Math.min(errors.size(), SHOWN_ERRORS)),
                        errors);
    }
}
