package io.barnabas.storage.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.record.TimestampType;
import io.barnabas.storage.epoch.LeaderEpochs;
import io.barnabas.storage.producer.ProducerCheck;
import io.barnabas.storage.producer.ProducerLedger;
import io.barnabas.storage.runtime.Clock;
import io.barnabas.storage.segment.IndexedOffsets;

/**
 * Stages batches for a log: checks the rules for records and producers, assigns the leader epoch, and rolls the segment
 * if necessary. A batch that is rejected changes nothing. Only the log's owner uses this class.
 */
final class Appender {
    private final TopicPartition partition;
    private final SegmentChain chain;
    private final ProducerLedger producers;
    private final LeaderEpochs epochs;
    private final UnlistedSegments unlisted;
    private final Clock clock;
    private final ArrayList<ByteBuffer> unjournaled = new ArrayList<>(0);
    /**
     * Disk space that a new segment may need: three files with their directory entries, and in a new log also the files
     * with the topic id and the leader epochs.
     */
    private static final int NEW_SEGMENT_BYTES = 32 << 10;
    /** A copied batch that is older than this belongs to the backlog of its source. */
    private static final long BACKLOG_MS = 3_600_000;

    private boolean unwritten;
    private long unwrittenRecords;
    private long unwrittenBytes;

    Appender(
            TopicPartition partition,
            SegmentChain chain,
            ProducerLedger producers,
            LeaderEpochs epochs,
            UnlistedSegments unlisted,
            Clock clock) {
        this.clock = clock;
        this.unlisted = unlisted;
        this.partition = partition;
        this.chain = chain;
        this.producers = producers;
        this.epochs = epochs;
    }

    AppendResult stageOwn(
            ByteBuffer offered,
            int leaderEpoch,
            AppendOrigin origin,
            long verificationGuard,
            short transactionVersion,
            LogConfig config,
            long logStartOffset,
            long nowMs)
            throws IOException {
        var validator = AppendValidator.of(partition).allowingLater(clock.unconfirmedMs());
        var rejected = validator.check(offered, chain.nextOffset(), leaderEpoch, origin, config, logStartOffset, nowMs);
        if (rejected != null) {
            return rejected;
        }
        var batch = validator.batch();
        var check = origin == AppendOrigin.CLIENT
                ? producers.checkClient(batch, verificationGuard)
                : producers.checkCoordinator(batch, verificationGuard, transactionVersion);
        if (!(check instanceof ProducerCheck.Accept)) {
            return refused(check, logStartOffset);
        }
        epochs.assign(leaderEpoch, batch.baseOffset());
        store(batch, validator.storable(), config, config.rollMs(), nowMs);
        return new AppendResult.Appended(
                batch.baseOffset(),
                batch.lastOffset(),
                config.timestampType() == TimestampType.LOG_APPEND_TIME ? nowMs : -1,
                logStartOffset);
    }

    /**
     * Stages replicated batches. If one is rejected, those before it stay staged. The first batch with a higher epoch
     * than {@code leaderEpoch}, and all batches after it, are ignored.
     */
    AppendResult stageReplicated(
            ByteBuffer offered, int leaderEpoch, AppendOrigin origin, LogConfig config, long logStartOffset, long nowMs)
            throws IOException {
        var validator = AppendValidator.of(partition);
        long first = chain.nextOffset();
        while (offered.hasRemaining()) {
            var rejected = validator.checkReplicated(offered, chain.nextOffset(), logStartOffset);
            if (rejected != null) {
                return rejected;
            }
            var batch = validator.batch();
            if (batch.partitionLeaderEpoch() > leaderEpoch) {
                break;
            }
            // A mirror must know the open transactions, because its source may compact their markers away.
            var check = origin == AppendOrigin.MIRROR && !producers.isComplete()
                    ? new ProducerCheck.Reject(ErrorCode.KAFKA_STORAGE_ERROR, "This log waits for its repair.")
                    : producers.checkReplicated(batch);
            if (!(check instanceof ProducerCheck.Accept)) {
                return refused(check, logStartOffset);
            }
            if (batch.partitionLeaderEpoch() >= 0) {
                epochs.assign(batch.partitionLeaderEpoch(), batch.baseOffset());
            }
            boolean isBacklog = origin == AppendOrigin.MIRROR && isCompactedBacklog(batch, config, nowMs);
            store(batch, validator.storable(), config, isBacklog ? Long.MAX_VALUE : config.rollMs(), nowMs);
        }
        return new AppendResult.Appended(first, chain.nextOffset() - 1, -1, logStartOffset);
    }

    /**
     * Whether the age of a batch is no reason for a new segment. The source has merged the old segments of a compacted
     * log, and a short {@code segment.ms} would give each of their batches its own files here.
     */
    private static boolean isCompactedBacklog(RecordBatch batch, LogConfig config, long nowMs) {
        return config.compact()
                && !config.delete()
                && batch.maxTimestamp() >= 0
                && nowMs - batch.maxTimestamp() > BACKLOG_MS;
    }

    private static AppendResult refused(ProducerCheck check, long logStartOffset) {
        if (check instanceof ProducerCheck.Duplicate known) {
            return new AppendResult.Duplicate(
                    known.baseOffset(), known.lastOffset(), known.timestampMs(), logStartOffset);
        }
        var reject = (ProducerCheck.Reject) check;
        return new AppendResult.Rejected(reject.error(), reject.message(), List.of(), logStartOffset);
    }

    private void store(RecordBatch batch, ByteBuffer storable, LogConfig config, long rollMs, long nowMs)
            throws IOException {
        if (chain.mustRoll(batch, config, rollMs, nowMs)) {
            // If offsets are missing before a replicated batch, they belong to the new segment. After a crash, a gap
            // between two segments would look like a loss.
            boolean fits = batch.lastOffset() - chain.nextOffset() <= Integer.MAX_VALUE;
            roll(fits ? chain.nextOffset() : batch.baseOffset(), nowMs);
        }
        int sizeBytes = storable.remaining();
        // Without gaps, the index entries need less than 1/64 of the batch's size.
        int indexBytes = sizeBytes / 64 + (batch.baseOffset() > chain.nextOffset() ? IndexedOffsets.BYTES_PER_GAP : 0);
        unwrittenBytes += sizeBytes + indexBytes + (chain.isAtStartOfSegment() ? NEW_SEGMENT_BYTES : 0);
        if (config.durability() == Durability.FSYNC) {
            unjournaled.add(storable.duplicate());
            unwrittenBytes += sizeBytes;
        }
        chain.stage(batch, storable, config.indexIntervalBytes());
        var ended = producers.update(batch);
        if (ended.isPresent() && ended.get().aborted()) {
            chain.active().transactionIndex().append(ended.get().toIndexEntry());
        }
        unwritten = true;
        unwrittenRecords += batch.count();
    }

    /** Ends the active segment after writing its staged batches. */
    void roll(long newBaseOffset, long nowMs) throws IOException {
        var closed = chain.active();
        if (chain.roll(newBaseOffset, nowMs)) {
            unlisted.rolled(closed);
            producers.takeSnapshot(newBaseOffset, false);
        }
    }

    /** Whether batches were staged since the last {@link #takeWritten}. */
    boolean hasUnwritten() {
        return unwritten;
    }

    /**
     * Maximum disk space needed by the batches that were staged since the last {@link #takeWritten} or {@link #forget}.
     */
    long unwrittenBytes() {
        return unwrittenBytes;
    }

    /** Whether staged batches still have to be written to the journal. */
    boolean hasUnjournaled() {
        return !unjournaled.isEmpty();
    }

    List<ByteBuffer> takeUnjournaled() {
        var taken = List.copyOf(unjournaled);
        unjournaled.clear();
        return taken;
    }

    /** Forgets the batches that were staged but not written. */
    void forget() {
        unwritten = false;
        unwrittenRecords = 0;
        unwrittenBytes = 0;
        unjournaled.clear();
    }

    /** Returns how many records were staged since the last call. The caller has written them now. */
    long takeWritten() {
        long written = unwrittenRecords;
        unwritten = false;
        unwrittenRecords = 0;
        unwrittenBytes = 0;
        return written;
    }
}
