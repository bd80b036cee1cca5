package io.barnabas.storage.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.log.ReadIsolation;
import io.barnabas.storage.log.ReadResult;

/**
 * Decides which log to keep if two log directories have one of the same partition. This happens if a move was
 * interrupted between its two renames, here or in Apache Kafka; if a directory that had failed is back; or if a topic
 * was deleted and created again right before a power loss. The log that the cluster metadata names is kept. If the
 * metadata names neither, the log that has all records of the other one is kept. Used only while the broker starts.
 */
final class DuplicateLogs {
    private final PartitionLog one;
    private final PartitionLog other;

    DuplicateLogs(PartitionLog one, PartitionLog other) {
        this.one = one;
        this.other = other;
    }

    /**
     * The log that is not needed; empty if this cannot be decided. Precondition: both directories are online.
     *
     * @param topicId the topic's id in the cluster metadata; only called if it matters
     * @param recorded whether the cluster metadata places the partition in a directory
     */
    Optional<PartitionLog> unneeded(Supplier<Uuid> topicId, Predicate<LogDirectory> recorded) throws StorageException {
        var id = one.topicId().equals(other.topicId()) ? Uuid.ZERO : topicId.get();
        if (areOfTwoTopics() && !id.equals(Uuid.ZERO)) {
            return Optional.of(belongsTo(one, id) ? other : one);
        }
        boolean oneIsRecorded = recorded.test(one.directory());
        if (oneIsRecorded || recorded.test(other.directory())) {
            return Optional.of(oneIsRecorded ? other : one);
        }
        if (areOfTwoTopics()) {
            return Optional.empty();
        }
        if (!id.equals(Uuid.ZERO)) {
            // One of the logs has lost its topic id.
            return Optional.of(belongsTo(one, id) ? other : one);
        }
        if (holds(one, other)) {
            return Optional.of(other);
        }
        return holds(other, one) ? Optional.of(one) : Optional.empty();
    }

    /**
     * The log that ends earlier, if the cluster metadata has given the name to a topic that neither belongs to. A name
     * that the metadata lacks proves nothing, because the metadata on this disk may be old.
     */
    Optional<PartitionLog> shorterOfReplacedTopic(Uuid recordedId) {
        boolean isReplaced = !recordedId.equals(Uuid.ZERO)
                && Stream.of(one, other)
                        .allMatch(log -> isKnown(log) && !log.topicId().equals(recordedId));
        return isReplaced
                ? Optional.of(one.view().logEndOffset() < other.view().logEndOffset() ? one : other)
                : Optional.empty();
    }

    /**
     * Whether this log, and not the other one, belongs to the topic with this id. The result does not matter if neither
     * does, because both are then renamed to {@code -stray}.
     */
    private boolean belongsTo(PartitionLog log, Uuid id) {
        return log.topicId().equals(id)
                || !isKnown(log) && !otherThan(log).topicId().equals(id);
    }

    /**
     * Whether to keep the files of the log that is not needed: it belongs to another topic with the same name, or it
     * ends later than the other log.
     */
    boolean isWorthKeeping(PartitionLog unneeded) {
        return areOfTwoTopics()
                || unneeded.view().logEndOffset() > otherThan(unneeded).view().logEndOffset();
    }

    PartitionLog otherThan(PartitionLog log) {
        return log == one ? other : one;
    }

    boolean areOfTwoTopics() {
        return !one.topicId().equals(other.topicId()) && isKnown(one) && isKnown(other);
    }

    /** Whether the log's topic id is known. A log that was never flushed may have lost it. */
    private static boolean isKnown(PartitionLog log) {
        return !log.topicId().equals(Uuid.ZERO);
    }

    private static boolean holds(PartitionLog all, PartitionLog part) throws StorageException {
        var view = part.view();
        if (view.logEndOffset() > all.view().logEndOffset()) {
            return false;
        }
        if (view.sizeBytes() == 0) {
            return true;
        }
        if (all.view().localStartOffset() > view.localStartOffset()) {
            return false;
        }
        var last = header(part, view.logEndOffset() - 1);
        return last != null && last.equals(header(all, last.getLong(0)));
    }

    /**
     * The header, including the checksum, of the batch that has an offset; null if there is no such batch, or if damage
     * hides it.
     */
    static ByteBuffer header(PartitionLog log, long offset) throws StorageException {
        ReadResult read;
        try {
            read = log.read(offset, 1, ReadIsolation.LOG_END, true);
        } catch (CorruptRecordsException e) {
            return null;
        }
        if (read.error() != ErrorCode.NONE || read.records().sizeBytes() < RecordBatch.HEADER_SIZE_BYTES) {
            return null;
        }
        var batch = ByteBuffer.allocate(read.records().sizeBytes());
        try {
            read.copyTo(batch);
        } catch (IOException e) {
            throw log.directory().fail("Cannot read " + log.partition(), e);
        }
        return batch.flip().slice(0, RecordBatch.HEADER_SIZE_BYTES);
    }
}
