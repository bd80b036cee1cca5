package io.barnabas.storage.log;

import java.nio.ByteBuffer;
import java.util.List;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.record.Compression;
import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.protocol.record.OversizedRecordException;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.record.RecordBatchBuilder;
import io.barnabas.protocol.record.TimestampType;

/**
 * Validates batches and prepares them for the log: it writes offsets, leader epoch and append time into the buffer, and
 * compresses the batch again if the topic asks for another codec. The checks, their order, the error codes and the
 * messages are those of Kafka. The validator changes only the buffer. Each thread has one
 * object for all appends: the result of a {@link #check} is valid until the next one.
 */
final class AppendValidator {
    /** Smallest length that a batch header may state. The limit comes from the oldest message format. */
    private static final int MIN_STATED_LENGTH = 14;

    private static final int MAGIC_AT = 16;
    private static final byte CURRENT_MAGIC = 2;

    private static final ThreadLocal<AppendValidator> OF_THREAD = ThreadLocal.withInitial(AppendValidator::new);

    private TopicPartition partition;
    private final RecordBatch batch = new RecordBatch();
    private final RecordChecks records = new RecordChecks();
    private ByteBuffer storable;

    private AppendValidator() {}

    /** The validator of this thread. One for each log would keep the last batch of every idle log in memory. */
    static AppendValidator of(TopicPartition partition) {
        var validator = OF_THREAD.get();
        validator.partition = partition;
        validator.records.partition(partition);
        return validator;
    }

    /** Raises the topic's limit for future timestamps, while a jump of the clock is not yet confirmed. */
    AppendValidator allowingLater(long ms) {
        records.allowLater(ms);
        return this;
    }

    /** The bytes to store, after a check that passed. */
    ByteBuffer storable() {
        return storable;
    }

    /** The one batch to store, after a check that passed. */
    RecordBatch batch() {
        return batch;
    }

    /** Returns null if the batch can be stored. */
    AppendResult.Rejected check(
            ByteBuffer offered,
            long nextOffset,
            int leaderEpoch,
            AppendOrigin origin,
            LogConfig config,
            long logStartOffset,
            long nowMs) {
        try {
            frame(offered, origin, config);
            checkBatch(origin);
            storable = assign(offered, nextOffset, leaderEpoch, origin, config, nowMs);
            return null;
        } catch (Rejection rejection) {
            return rejection.result(logStartOffset);
        } catch (OversizedRecordException e) {
            boolean isConfigured = config.maxDecompressedMessageBytes() < LogConfig.NO_DECOMPRESSED_LIMIT;
            return invalid(e.getMessage() + " (" + (isConfigured ? "max.decompressed.message.bytes of " : "")
                            + "topic partition " + partition + ").")
                    .result(logStartOffset);
        } catch (CorruptRecordsException e) {
            return invalid(e.getMessage() + ". No consumer could read this batch of topic partition " + partition
                            + ": check the producer's client library and its compression.")
                    .result(logStartOffset);
        }
    }

    /**
     * Checks the replicated batch at the buffer's position and moves the position behind it. Offsets, epoch and
     * timestamps stay as the leader wrote them. Returns null if the batch can be stored.
     *
     * @param nextOffset the log end offset; a batch below it is rejected
     */
    AppendResult.Rejected checkReplicated(ByteBuffer offered, long nextOffset, long logStartOffset) {
        int start = offered.position();
        try {
            int sizeBytes = batchSize(offered, start);
            if (sizeBytes < 0) {
                throw invalid("Replicated data for " + partition + " ends inside a batch");
            }
            checkCrc(offered, start, sizeBytes);
            if (batch.baseOffset() < nextOffset) {
                throw new Rejection(
                        ErrorCode.UNKNOWN_SERVER_ERROR,
                        "Unexpected offset in append to " + partition + ". First offset " + batch.baseOffset()
                                + " is less than the next offset " + nextOffset);
            }
            storable = offered.slice(start, sizeBytes);
            batch.wrap(storable, 0);
            offered.position(start + sizeBytes);
            return null;
        } catch (Rejection rejection) {
            return rejection.result(logStartOffset);
        }
    }

    /** Checks the size and checksum of a batch and makes {@link #batch} point to it. */
    private void checkCrc(ByteBuffer offered, int start, int sizeBytes) throws Rejection {
        if (sizeBytes < RecordBatch.HEADER_SIZE_BYTES) {
            throw new Rejection(
                    BatchDefect.CHECKSUM,
                    ErrorCode.CORRUPT_MESSAGE,
                    "Record batch of " + sizeBytes + " bytes is shorter than its header ("
                            + RecordBatch.HEADER_SIZE_BYTES + ") in topic partition " + partition + ".");
        }
        if (!batch.wrap(offered, start).crcIsValid()) {
            throw new Rejection(
                    BatchDefect.CHECKSUM,
                    ErrorCode.CORRUPT_MESSAGE,
                    "Record is corrupt (stored crc = " + batch.crc() + ") in topic partition " + partition + ".");
        }
    }

    private void frame(ByteBuffer offered, AppendOrigin origin, LogConfig config) throws Rejection {
        int start = offered.position();
        int sizeBytes = batchSize(offered, start);
        if (sizeBytes < 0) {
            throw invalid("Record batch has no batches at all");
        }
        if (origin == AppendOrigin.CLIENT && offered.getLong(start) != 0) {
            throw invalid("The baseOffset of the record batch in the append to " + partition
                    + " should be 0, but it is " + offered.getLong(start));
        }
        if (sizeBytes > config.maxMessageBytes()) {
            throw new Rejection(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "A batch of " + sizeBytes + " bytes for " + partition + " is above the topic's max.message.bytes="
                            + config.maxMessageBytes() + ".");
        }
        checkCrc(offered, start, sizeBytes);
        int next = start + sizeBytes;
        if (next < offered.limit() && batchSize(offered, next) >= 0) {
            throw invalid("Compressed outer record has more than one batch");
        }
        offered.limit(next);
    }

    /** Size of the batch at a position; −1 if the batch is incomplete. */
    private int batchSize(ByteBuffer offered, int at) throws Rejection {
        int remaining = offered.limit() - at;
        if (remaining < RecordBatch.LOG_OVERHEAD_BYTES) {
            return -1;
        }
        int length = offered.getInt(at + Long.BYTES);
        if (length < MIN_STATED_LENGTH) {
            throw new Rejection(
                    ErrorCode.CORRUPT_MESSAGE,
                    "Record size " + length + " is less than the minimum record overhead (" + MIN_STATED_LENGTH + ")");
        }
        if (remaining <= MAGIC_AT) {
            return -1;
        }
        byte magic = offered.get(at + MAGIC_AT);
        if (magic < 0 || magic > CURRENT_MAGIC) {
            throw new Rejection(ErrorCode.CORRUPT_MESSAGE, "Invalid magic found in record: " + magic);
        }
        if (magic != CURRENT_MAGIC) {
            throw invalid("Batch magic " + magic + " is not supported, only " + CURRENT_MAGIC + ", in topic partition "
                    + partition);
        }
        return length > remaining - RecordBatch.LOG_OVERHEAD_BYTES ? -1 : length + RecordBatch.LOG_OVERHEAD_BYTES;
    }

    private void checkBatch(AppendOrigin origin) throws Rejection {
        if (origin != AppendOrigin.CLIENT) {
            return;
        }
        long countFromOffsets = batch.lastOffset() - batch.baseOffset() + 1;
        if (countFromOffsets <= 0) {
            throw misnumbered("Batch has an invalid offset range: [" + batch.baseOffset() + ", " + batch.lastOffset()
                    + "] in topic partition " + partition);
        }
        if (batch.count() <= 0) {
            throw misnumbered(
                    "Invalid reported count for record batch: " + batch.count() + " in topic partition " + partition);
        }
        if (countFromOffsets != batch.count()) {
            throw misnumbered("Inconsistent batch offset range [" + batch.baseOffset() + ", " + batch.lastOffset()
                    + "] and count of records " + batch.count() + " in topic partition " + partition);
        }
        if (RecordChecks.hasTooManyRecords(batch)) {
            throw misnumbered("A batch of " + batch.sizeBytes() + " bytes cannot have " + batch.count()
                    + " records in topic partition " + partition);
        }
        if (batch.isControl()) {
            throw invalid("Clients are not allowed to write control records in topic partition " + partition);
        }
        if (batch.hasProducerId() && batch.baseSequence() < 0) {
            throw misnumbered("Invalid sequence number " + batch.baseSequence() + " in record batch with producerId "
                    + batch.producerId() + " in topic partition " + partition);
        }
    }

    private ByteBuffer assign(
            ByteBuffer offered, long nextOffset, int leaderEpoch, AppendOrigin origin, LogConfig config, long nowMs)
            throws Rejection {
        if (origin == AppendOrigin.CLIENT) {
            records.check(batch, config, nowMs);
        }
        var target = Recompression.target(batch, config);
        var bytes = offered;
        if (target != batch.compression()) {
            bytes = rebuild(target, nextOffset, leaderEpoch, origin, config, nowMs);
            batch.wrap(bytes, 0);
        } else {
            if (origin == AppendOrigin.CLIENT && batch.isCompressed() && !records.offsetsSequential()) {
                throw invalid("The records of a compressed batch for topic partition " + partition
                        + " do not have the offset deltas 0, 1, 2 and so on, so consumers would skip records: check"
                        + " the producer's client library.");
            }
            batch.baseOffset(nextOffset);
            batch.partitionLeaderEpoch(leaderEpoch);
            stamp(origin, config, nowMs);
        }
        if (bytes.remaining() > config.segmentBytes()) {
            throw new Rejection(
                    ErrorCode.RECORD_LIST_TOO_LARGE,
                    "Message batch size is " + bytes.remaining() + " bytes in append to partition " + partition
                            + ", which exceeds the maximum configured segment size of " + config.segmentBytes() + ".");
        }
        return bytes;
    }

    private ByteBuffer rebuild(
            Compression target, long nextOffset, int leaderEpoch, AppendOrigin origin, LogConfig config, long nowMs)
            throws Rejection {
        RecordBatchBuilder rebuilt;
        try {
            rebuilt = origin == AppendOrigin.CLIENT && records.mayBeCopied()
                    ? Recompression.builder(batch, target, nextOffset, leaderEpoch, config, nowMs)
                            .copyRecords(batch, records.maxTimestampMs())
                    : Recompression.rebuild(batch, target, nextOffset, leaderEpoch, config, nowMs);
        } catch (OversizedRecordException e) {
            throw invalid(e.getMessage() + ", which the broker needs to compress the batch again for topic partition "
                    + partition + ".");
        }
        long sizeBytes = rebuilt.finish();
        if (sizeBytes > config.maxMessageBytes()) {
            throw new Rejection(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "Message batch size is " + sizeBytes + " bytes in append to partition " + partition
                            + " which exceeds the maximum configured size of " + config.maxMessageBytes() + ".");
        }
        return rebuilt.build();
    }

    private void stamp(AppendOrigin origin, LogConfig config, long nowMs) {
        if (config.timestampType() == TimestampType.LOG_APPEND_TIME) {
            batch.stampAppendTime(nowMs);
        } else if (origin == AppendOrigin.CLIENT) {
            batch.stampCreateTime(records.maxTimestampMs());
        }
    }

    private static Rejection misnumbered(String message) {
        return new Rejection(BatchDefect.OFFSET_OR_SEQUENCE, ErrorCode.INVALID_RECORD, message);
    }

    private static Rejection invalid(String message) {
        return new Rejection(ErrorCode.INVALID_RECORD, message);
    }

    /** Carries a rejection out of nested checks. It has no stack trace, because a rejection is not a bug. */
    static final class Rejection extends Exception {
        private static final long serialVersionUID = 1L;

        private final BatchDefect defect;
        private final transient ErrorCode error;
        private final transient List<RecordError> recordErrors;

        Rejection(ErrorCode error, String message) {
            this(error, message, List.of());
        }

        Rejection(BatchDefect defect, ErrorCode error, String message) {
            this(defect, error, message, List.of());
        }

        Rejection(ErrorCode error, String message, List<RecordError> recordErrors) {
            this(BatchDefect.OTHER, error, message, recordErrors);
        }

        private Rejection(BatchDefect defect, ErrorCode error, String message, List<RecordError> recordErrors) {
            super(message, null, false, false);
            this.defect = defect;
            this.error = error;
            this.recordErrors = recordErrors;
        }

        AppendResult.Rejected result(long logStartOffset) {
            return new AppendResult.Rejected(error, getMessage(), recordErrors, logStartOffset, defect);
        }
    }
}
