package io.barnabas.storage.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.storage.damage.DamagedRangeException;
import io.barnabas.storage.damage.FileDamage;
import io.barnabas.storage.damage.LogDamage;
import io.barnabas.storage.damage.SegmentList;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.dir.SuspectLogs;
import io.barnabas.storage.epoch.EpochEndOffset;
import io.barnabas.storage.epoch.EpochStart;
import io.barnabas.storage.epoch.LeaderEpochs;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.journal.JournalEntries;
import io.barnabas.storage.producer.AbortedTransaction;
import io.barnabas.storage.producer.ActiveProducer;
import io.barnabas.storage.producer.LastRecord;
import io.barnabas.storage.producer.ProducerLedger;
import io.barnabas.storage.recovery.LoadedLog;
import io.barnabas.storage.recovery.LogLoader;
import io.barnabas.storage.recovery.LogLoader.Recovered;
import io.barnabas.storage.recovery.LogSummary;
import io.barnabas.storage.recovery.LogToLoad;
import io.barnabas.storage.recovery.SavedLog;
import io.barnabas.storage.retention.Retention;
import io.barnabas.storage.segment.Segment;

/**
 * The log of one partition: a chain of segments in Kafka's on-disk format, with its leader epochs and producers.
 *
 * <p>Threads: only the log's owner (a partition worker) calls the methods that change the log. Any thread may call
 * {@link #view()}, the reads and lookups, and {@link #flush}. The owner publishes a new {@link LogView} by one volatile
 * write after every change; nothing else is shared. Never interrupt a thread that uses a log: an interrupt closes the
 * file it is using.
 *
 * <p>Every method that touches the disk throws {@link StorageException} if the log directory is offline, or if a disk
 * operation fails, which takes the directory offline. Batches that were staged but not written are then not in the log.
 * If an append fails only because the disk is full, the log drops the staged batches, cuts off any part of them that
 * was written, and the directory stays online.
 */
public final class PartitionLog {
    /** As a timestamp: only transaction markers follow, so the next record is still to be written. */
    public static final long ONLY_MARKERS = Long.MAX_VALUE;

    public static final long NEVER_CLEANED = -1;

    private final LogState state;

    private final StagedTail staged;
    private final JournalledTail journalled;

    private PartitionLog(LogState state) {
        this.state = state;
        this.staged = new StagedTail(state, truncation());
        this.journalled = new JournalledTail(state);
    }

    // These parts have no state of their own, so an idle log does not keep them.
    private Truncation truncation() {
        return new Truncation(state);
    }

    private Trimming trimming() {
        return new Trimming(state, truncation());
    }

    private CompactedSegments compacted() {
        return new CompactedSegments(state);
    }

    /** Creates an empty log. Its files are created with the first record. */
    public static PartitionLog create(LogContext context, Uuid topicId, LogConfig config, long nowMs) {
        var empty = List.of(Segment.create(context.directory().files(), context.path(), 0, nowMs));
        var epochs = LeaderEpochs.empty(context.disk(), context.path());
        var loaded = new LoadedLog(
                empty, 0, 0, 0, epochs, ledger(context), LogDamage.NONE, SegmentList.EMPTY, NEVER_CLEANED, List.of());
        var idFile = TopicIdFile.of(context.disk(), context.path(), topicId);
        return new PartitionLog(new LogState(context, idFile, config, loaded, 0, NEVER_CLEANED, false, nowMs));
    }

    /**
     * Loads a log that was found on disk.
     *
     * @param compacted {@code LogStoreConfig.compacted}
     * @param scannedBytes called now and then during a recovery, with the number of bytes read since the last call
     */
    public static Recovered<PartitionLog> load(
            LogContext context,
            LogConfig config,
            Predicate<String> compacted,
            SavedLog saved,
            long nowMs,
            LongConsumer scannedBytes)
            throws IOException {
        var log = new LogToLoad(
                context.partition(),
                context.directory(),
                context.path(),
                context.isCopy(),
                config.indexIntervalBytes(),
                () -> saved.cleanedOffset() != NEVER_CLEANED
                        || compacted.test(context.partition().topic()),
                nowMs,
                scannedBytes);
        var summary = saved.summary();
        boolean isClean = saved.lastRun().stoppedCleanly();
        var epochs = summary != null
                ? LeaderEpochs.known(context.disk(), context.path(), summary.epochs())
                : LeaderEpochs.load(context.disk(), context.path());
        var loaded = new LogLoader(log, saved, epochs, ledger(context)).load();
        var idFile = summary != null
                ? TopicIdFile.known(context.disk(), context.path(), summary.topicId())
                : TopicIdFile.load(context.disk(), context.path(), isClean);
        var state = new LogState(
                context, idFile, config, loaded.log(), saved.highWatermark(), saved.cleanedOffset(), isClean, nowMs);
        state.recoveryCheckpoint.found(saved.recoveryPoint(), saved.flushedOffset());
        return new Recovered<>(new PartitionLog(state), loaded.loss());
    }

    private static ProducerLedger ledger(LogContext context) {
        return new ProducerLedger(context.disk(), context.path(), context.partition(), context.producerSettings())
                .limitedBy(context.directory().clock());
    }

    public TopicPartition partition() {
        return state.context.partition();
    }

    /** The topic's id; {@link Uuid#ZERO} for a log found without {@code partition.metadata}. Thread-safe. */
    public Uuid topicId() {
        return state.topicId.id();
    }

    public TopicIdPartition topicIdPartition() {
        return state.topicIdPartition();
    }

    /** Sets the topic id of a log that was found without one. */
    public void adoptTopicId(Uuid id) throws StorageException {
        try {
            state.topicId.adopt(id, state.view.logEndOffset() > 0);
        } catch (IOException e) {
            throw failed("write the topic id of", e);
        }
    }

    /**
     * Takes over the topic id of the copied log, in case the copy has lost its own. It is written with the next append.
     */
    public void takeTopicIdOf(PartitionLog source) {
        state.topicId.take(source.topicId());
    }

    public LogDirectory directory() {
        return state.context.directory();
    }

    public LogConfig config() {
        return state.config;
    }

    /** Takes effect with the next append. Thread-safe. */
    public void reconfigure(LogConfig newConfig) {
        state.config = newConfig;
        scheduleFlush();
    }

    /** The log as last published. Thread-safe. */
    public LogView view() {
        return state.view;
    }

    /** Bytes of all segments' data. Thread-safe. */
    public long sizeBytes() {
        return state.view.sizeBytes();
    }

    /**
     * Appends one record batch: {@link #stage} and {@link #writeStaged}. With {@code durability=fsync} it also flushes
     * the log.
     */
    public AppendResult append(ByteBuffer batches, int leaderEpoch, AppendOrigin origin, long nowMs)
            throws StorageException {
        var result = stage(batches, leaderEpoch, origin, nowMs);
        writeStaged(nowMs);
        if (journalled.isAwaited()) {
            forgetUnjournaled();
            flush(nowMs);
        }
        return result;
    }

    /**
     * Validates a batch and assigns its offsets. {@link #writeStaged} writes all staged batches together. This method
     * changes the buffer in place, and the caller must not touch it before the write. Later batches are checked as if
     * the staged ones were written (offsets, producers).
     *
     * @param batches one batch; for a follower one or more, which already have their offsets
     * @param leaderEpoch the epoch to write into the batch; for a follower, batches with a higher epoch are not
     *     appended
     */
    public AppendResult stage(ByteBuffer batches, int leaderEpoch, AppendOrigin origin, long nowMs)
            throws StorageException {
        return stage(batches, leaderEpoch, origin, ProducerLedger.NO_GUARD, (short) 0, nowMs);
    }

    /**
     * Like the other {@code stage}, for a batch that may belong to a transaction.
     *
     * @param verificationGuard for the first batch of a transaction in this log, see
     *     {@link ProducerLedger#startVerification}
     * @param transactionVersion for a transaction marker, the {@code transaction.version} it was written under, 0 to 2
     */
    public AppendResult stage(
            ByteBuffer batches,
            int leaderEpoch,
            AppendOrigin origin,
            long verificationGuard,
            short transactionVersion,
            long nowMs)
            throws StorageException {
        return staged.stage(batches, leaderEpoch, origin, verificationGuard, transactionVersion, nowMs);
    }

    /** Whether the log already has this batch of a client, so that staging it writes nothing. Only the log's owner may call this. */
    public boolean isDuplicate(ByteBuffer offered) {
        int at = offered.position();
        if (offered.remaining() < RecordBatch.HEADER_SIZE_BYTES
                || RecordBatch.statedSizeBytes(offered, at) != offered.remaining()) {
            return false;
        }
        var batch = new RecordBatch().wrap(offered, at);
        return batch.magic() == RecordBatch.MAGIC && state.producers.isDuplicate(batch);
    }

    /** Whether the log can check the sequence numbers of a producer. Only the log's owner may call this. */
    public boolean knowsProducer(long producerId) {
        return state.producers.knows(producerId);
    }

    /** {@link ProducerLedger#startVerification}. Only the log's owner may call this. */
    public long startVerification(long producerId, short epoch, int sequence, boolean supportsEpochBump, long nowMs) {
        return state.producers.startVerification(producerId, epoch, sequence, supportsEpochBump, nowMs);
    }

    /** Whether {@link #writeStaged} may wait for an fsync. Only the log's owner may call this. */
    public boolean flushesWrites() {
        return state.config.flushMessages() != Long.MAX_VALUE || state.chain.mustForceRolled();
    }

    /** Writes all staged batches in one gathering write and publishes the view. No-op if nothing is staged. */
    public void writeStaged(long nowMs) throws StorageException {
        staged.write(nowMs);
    }

    /**
     * Whether batches were staged that must become durable before they are acknowledged. Only the log's owner may call
     * this.
     */
    public boolean awaitsJournal() {
        return journalled.isAwaited();
    }

    /**
     * Adds the batches that wait for the journal, and that {@link #writeStaged} has written, to these entries. Only the
     * log's owner may call this.
     */
    public void journalInto(JournalEntries entries) throws StorageException {
        journalled.into(entries);
    }

    /** Forgets the batches that wait for the journal. The caller must flush the log instead. */
    public void forgetUnjournaled() {
        journalled.forget();
    }

    private StorageException failed(String verb, IOException cause) {
        return state.failed(verb, cause);
    }

    /**
     * Advances the high watermark to an offset, but not beyond the log end. An offset that is not higher is ignored.
     *
     * @return whether the high watermark moved
     */
    public boolean advanceHighWatermark(long offset) {
        long target = Math.min(offset, state.view.logEndOffset());
        if (target <= state.highWatermark) {
            return false;
        }
        state.highWatermark = target;
        state.producers.highWatermark(target);
        state.publish();
        return true;
    }

    /**
     * Reads batches from an offset on. Thread-safe. The caller must release the leases of the file ranges it gets.
     *
     * @param maxBytes maximum size of the result
     * @param atLeastOneBatch whether to return the first batch even if it is larger than {@code maxBytes}
     * @throws CorruptRecordsException if damage hides where the batch with that offset begins. The lookups by timestamp
     *     throw it for the same reason.
     */
    public ReadResult read(long offset, int maxBytes, ReadIsolation isolation, boolean atLeastOneBatch)
            throws StorageException {
        return fromView(offset, now -> LogReader.read(now, offset, maxBytes, isolation, atLeastOneBatch));
    }

    /**
     * Like {@link #read}, for records that wait until a client reads them. If such records keep too many files open
     * already, the result is a copy in memory.
     *
     * @param maxCopiedBytes maximum size of a copy. A larger batch that {@code atLeastOneBatch} demands keeps its file
     *     open in any case
     */
    public ReadResult readForResponse(
            long offset, int maxBytes, int maxCopiedBytes, ReadIsolation isolation, boolean atLeastOneBatch)
            throws StorageException {
        // As fromView, whose lambda would be allocated for each partition of each Fetch request.
        directory().ensureOnline();
        while (true) {
            var now = state.view;
            try {
                return LogReader.readForResponse(now, offset, maxBytes, maxCopiedBytes, isolation, atLeastOneBatch);
            } catch (IOException e) {
                throwUnlessOutdated(now, offset, e);
            } catch (CorruptRecordsException e) {
                throwUnlessOutdated(now, offset, e);
            }
        }
    }

    /**
     * Checks that there are no records between two offsets, after a read from the first one found none. Any thread;
     * reads the headers of all batches from there on.
     *
     * @throws CorruptRecordsException if damage may hide records there
     */
    public void verifyGap(long from, long to) throws StorageException {
        fromView(from, now -> LogReader.isGap(now, from, to));
    }

    /** The first of the offsets without a batch that lie just before this one; the same offset if there is none. Thread-safe. */
    public long startOfGapBefore(long offset) throws StorageException {
        return fromView(offset - 1, now -> OffsetGaps.startBefore(now, offset));
    }

    /** The first record whose timestamp is at or above this one. Thread-safe. */
    public TimestampOffset offsetForTimestamp(long timestampMs) throws StorageException {
        return fromView(now -> LogReader.offsetForTimestamp(now, timestampMs));
    }

    /**
     * The first timestamp of the batch that holds the first record at or after an offset. This is the record's own
     * timestamp, or a slightly earlier one; −1 if there is no such record or it has no timestamp. Transaction markers
     * are skipped, see {@link #ONLY_MARKERS}. Reads only batch headers. Thread-safe; may wait for the disk.
     */
    public long timestampAt(long offset) throws StorageException {
        return fromView(offset, now -> LogReader.timestampAt(now, offset));
    }

    /** The first record with the largest timestamp of all segments. It may lie below the log start. Thread-safe. */
    public TimestampOffset offsetOfMaxTimestamp() throws StorageException {
        return fromView(LogReader::offsetOfMaxTimestamp);
    }

    /** The largest timestamp of all batches, also of those without records; −1 if there is none. Thread-safe. */
    public long maxTimestampMs() throws StorageException {
        return fromView(LogReader::maxTimestampMs);
    }

    private interface ViewReader<T> {
        T read(LogView view) throws IOException;
    }

    /**
     * Reads from the current view. If the owner truncates or deletes files of that view meanwhile, a failure is not a
     * disk error, and the read is repeated with the new view.
     */
    private <T> T fromView(ViewReader<T> reader) throws StorageException {
        return fromView(SuspectLogs.NO_OFFSET, reader);
    }

    private <T> T fromView(long offset, ViewReader<T> reader) throws StorageException {
        state.context.directory().ensureOnline();
        while (true) {
            var now = state.view;
            try {
                return reader.read(now);
            } catch (IOException e) {
                throwUnlessOutdated(now, offset, e);
            } catch (CorruptRecordsException e) {
                throwUnlessOutdated(now, offset, e);
            }
        }
    }

    private void throwUnlessOutdated(LogView read, long offset, IOException failure) throws StorageException {
        if (state.gone) {
            throw state.takenOut(failure);
        }
        if (!state.cutting && read.sameFiles(state.view)) {
            if (isDamage(failure)) {
                suspect(offset);
                throw new CorruptRecordsException("Cannot read " + partition() + ": " + failure, failure);
            }
            throw readFailed(offset, failure);
        }
        Thread.yield();
    }

    private void throwUnlessOutdated(LogView read, long offset, CorruptRecordsException failure) {
        if (!state.cutting && read.sameFiles(state.view)) {
            if (!(failure instanceof DamagedRangeException)) {
                suspect(offset);
            }
            throw failure;
        }
        Thread.yield();
    }

    /** Whether a failed read shows damage in a file of this log, and not a failure of its disk. Thread-safe. */
    public boolean isDamage(IOException failure) {
        return FileDamage.caused(failure) && directory().disk().isDirectory(path());
    }

    /** Asks for a check of the segment with an offset, see {@link SuspectLogs}. Thread-safe. */
    public void suspect(long offset) {
        directory().suspects().add(partition(), offset);
    }

    /**
     * Returns the exception for a read that the disk has refused. It has changed nothing, and the error may pass. So the
     * directory stays online, and a check reads the segment of the offset again.
     */
    public StorageException readFailed(long offset, IOException failure) {
        if (!FileDamage.mayPass(failure)) {
            return directory().failUnlessOutOfDescriptors("Cannot read " + partition(), failure);
        }
        suspect(offset);
        return new StorageException("Cannot read " + this + ": " + failure.getMessage(), failure);
    }

    /** The aborted transactions with records between two offsets, in the order of their markers. Thread-safe. */
    public List<AbortedTransaction> abortedBetween(long fromOffset, long endOffset) throws StorageException {
        return fromView(now -> LogReader.abortedBetween(now, fromOffset, endOffset));
    }

    /** Whether the log is or was compacted. Thread-safe. */
    public boolean mayHaveGaps() {
        return state.mayHaveGaps();
    }

    /**
     * The largest known leader epoch that is not above this one, and its end offset; {@link EpochEndOffset#UNKNOWN} if
     * there is none. Thread-safe.
     */
    public EpochEndOffset endOffsetForEpoch(int epoch) {
        return state.epochs.endOffset(epoch, state.view.logEndOffset());
    }

    /** Like {@link #endOffsetForEpoch}, but an epoch above all known ones ends at the log end. Thread-safe. */
    public EpochEndOffset endOffsetOfEpochsUpTo(int epoch) {
        return state.epochs.endOffsetUpTo(epoch, state.view.logEndOffset());
    }

    /** The log end offset, with the leader epoch of the last record, or −1 if that is unknown. Thread-safe. */
    public EpochEndOffset end() {
        long end = state.view.logEndOffset();
        // If all records were deleted, their last epoch now begins at the log end.
        return new EpochEndOffset(
                end == 0 ? -1 : epochAt(end - 1).orElse(epochAt(end).orElse(-1)), end);
    }

    public OptionalInt latestEpoch() {
        return state.epochs.latest();
    }

    /** The leader epoch of the record at this offset. Thread-safe. */
    public OptionalInt epochAt(long offset) {
        return state.epochs.epochAt(offset);
    }

    /** The leader epochs from the log start up to an offset. Thread-safe. */
    public List<EpochStart> epochsBelow(long offset) {
        return state.epochs.below(offset);
    }

    /** {@code producer.id.expiration.ms}. Thread-safe. */
    public int producerExpirationMs() {
        return state.producers.idExpirationMs();
    }

    /** The largest timestamp of the segment that has an offset, as retention sees it. Thread-safe. */
    public long segmentTimestampMs(long offset) throws StorageException {
        return fromView(now -> now.largestTimestampMs(now.segmentOf(offset)));
    }

    /** No compaction begins while this is set, so that an upload can read the log as it is. Thread-safe. */
    public void pauseCompaction(boolean paused) {
        state.compactionPaused = paused;
    }

    /** Compaction must leave the records from this offset on, or the object store could miss a tombstone. Thread-safe. */
    public long compactableEnd() {
        var view = state.view;
        // Values that are only in the store would outlive their tombstones.
        boolean isWhole = view.logStartOffset() == view.localStartOffset();
        return state.compactionPaused || !isWhole ? 0 : state.tiered.endOffset();
    }

    /** Whether the last stable offset may have passed a transaction whose marker is not committed. Thread-safe. */
    public boolean mayHaveUncommittedMarkers(LogView view) {
        return view.highWatermark() < state.producers.reloadedOffset();
    }

    /** Records that a leader epoch of this broker begins at the log end. */
    public void startEpoch(int epoch) {
        state.epochs.assign(epoch, state.chain.nextOffset());
    }

    /** Forgets producers idle for {@code producer.id.expiration.ms}. The log's owner calls this every few minutes. */
    public void expireProducers(long nowMs) {
        state.producers.expire(nowMs);
    }

    /** Number of idempotent and transactional producers that the log remembers. Other threads may get a stale one. */
    public int producerCount() {
        return state.producers.producerCount();
    }

    /** Makes all published records durable. Thread-safe. */
    public void flush(long nowMs) throws StorageException {
        state.flush(nowMs);
    }

    /**
     * Like {@link #flush}, but the directory stays online if there is no space for the log's small files. The flush can
     * then be repeated later.
     */
    public void flushUnlessFull(long nowMs) throws StorageException {
        state.flusher.flushUnlessFull(state.viewForFlush, nowMs);
    }

    /** Makes rolled segments and their indexes durable, if there is space. Thread-safe; may wait for the disk. */
    public void flushRolled(long nowMs) throws StorageException {
        state.flusher.flushRolled(state.viewForFlush, nowMs);
    }

    /** Adds the flushed segments to the log's list of segments, if there is space. Thread-safe; may wait for the disk. */
    public void listSegments() throws StorageException {
        state.segmentList.write();
    }

    /** Joins {@link LogDirectory#awaitingFlush} if rolled segments or {@code flush.ms} need a flush. Thread-safe. */
    public void scheduleFlush() {
        state.scheduleFlush();
    }

    /** Whether {@code flush.ms} has passed since the last flush. Thread-safe. */
    public boolean flushDue(long nowMs) {
        return state.view.logEndOffset() > state.flusher.recoveryPoint()
                && nowMs - state.flusher.lastFlushMs() >= state.config.flushMs();
    }

    /** Offset below which the log is on stable storage. Thread-safe. */
    public long recoveryPoint() {
        return state.flusher.recoveryPoint();
    }

    /** The offset to write to the recovery point checkpoint. Thread-safe. */
    public long recoveryCheckpoint() {
        return state.recoveryCheckpoint.begin(this::view);
    }

    /** The exact recovery point that belongs to the last {@link #recoveryCheckpoint}. Thread-safe. */
    public long flushedCheckpoint() {
        return state.recoveryCheckpoint.begun();
    }

    /** Called after the recovery point checkpoint was written with this offset. */
    public void recoveryCheckpointWritten(long offset) {
        state.recoveryCheckpoint.written(offset);
    }

    /** The offset to write to the log start checkpoint. Thread-safe. */
    public long logStartCheckpoint() {
        // This comes first, so that a truncation in this moment writes the checkpoint again.
        state.checkpointedStart = Long.MAX_VALUE;
        return state.view.localStartOffset();
    }

    /** Called after the log start checkpoint was written with this offset. */
    public void logStartCheckpointWritten(long offset) {
        state.checkpointedStart = offset;
    }

    /** After a power loss, the next start trusts all segments that end at or below this offset. Thread-safe. */
    public long writtenRecoveryPoint() {
        return state.recoveryCheckpoint.written();
    }

    /** Offset below which the log was compacted; −1 if it never was. Thread-safe. */
    public long cleanedOffset() {
        return state.cleanedOffset;
    }

    /**
     * Records below this offset may have replaced older ones. It is above the cleaned offset while a compaction runs, and
     * after one that was not completed. Thread-safe.
     */
    public long compactionReach() {
        return Math.max(state.compactionReach, state.cleanedOffset);
    }

    /** Called before a compaction replaces segments. Only the log's owner may call this. */
    public void compactsUpTo(long offset) {
        state.compactionReach = Math.max(state.compactionReach, offset);
    }

    /** How often the log was truncated. A compaction that began before a truncation is not applied. Thread-safe. */
    public int truncations() {
        return state.truncations;
    }

    /** Whether the log was taken out of its store. Thread-safe. */
    public boolean isGone() {
        return state.gone;
    }

    /** Whether the log is being moved to another directory. It is not compacted meanwhile. Thread-safe. */
    public boolean isMoving() {
        return state.follower != null;
    }

    /** Sets the copy that follows this log, which is called before each truncation; null if there is none any more. */
    public void follower(LogFollower follower) {
        state.follower = follower;
    }

    /**
     * Whether batches were staged but not written, for example because a write failed. The producer state then includes
     * batches that are not in the log. Only the log's owner may call this.
     */
    public boolean hasUnwritten() {
        return state.mustForget || state.appender.hasUnwritten();
    }

    /**
     * Whether a truncation of this copy ran out of space, so that its files and its state in memory may differ.
     * Thread-safe.
     */
    public boolean isPartlyTruncated() {
        return state.partlyTruncated;
    }

    /** @param offset the cleaned offset of the log that this one copies */
    public void cleanedOffset(long offset) {
        state.cleanedOffset = offset;
    }

    /** The cleaned offset that was loaded at the start. For a copy it may lie beyond the log end. */
    public long foundCleanedOffset() {
        return state.foundCleanedOffset;
    }

    LogState state() {
        return state;
    }

    static PartitionLog of(LogState state) {
        return new PartitionLog(state);
    }

    /**
     * Moves the log end up to an offset without writing records: a new segment begins there. If there is no space for
     * it, the call can be repeated.
     */
    public void skipTo(long offset, long nowMs) throws StorageException {
        staged.writeOut(nowMs);
        try {
            state.appender.roll(offset, nowMs);
            state.chain.forceRolled();
            state.chain.active().createFiles();
            state.chain.continueInEmptySegment();
            state.publish();
        } catch (IOException e) {
            throw state.context.directory().failUnlessFull("Cannot roll " + partition(), e);
        }
    }

    /**
     * Call this before the files are moved away. The log does not change any more, and later failures do not count as
     * disk errors. Only the log's owner may call this.
     */
    public void leave() {
        state.leave();
    }

    /** Call this after the files were moved to another directory, so that threads that still read the log find them. */
    public void movedTo(Path directory) {
        state.chain.movedTo(directory);
        state.context.deletes().moved(state.context.path(), directory);
    }

    /** The producers that the log remembers. Only the log's owner may call this. */
    public List<ActiveProducer> activeProducers() {
        return state.producers.activeProducers();
    }

    /** The last record of each producer that the log remembers, by producer id. Only the log's owner may call this. */
    public Map<Long, LastRecord> lastRecords() {
        return state.producers.lastRecords();
    }

    /**
     * Creates a segment for the result of a compaction, with file names of its own. {@link #replaceSegments} puts it
     * into the log. Thread-safe.
     */
    public Segment createCleanedSegment(long baseOffset) throws IOException {
        return Segment.createCleaned(state.context.directory().files(), state.context.path(), baseOffset);
    }

    /**
     * Replaces segments by the compacted segment that was made from them. Precondition: the compacted segment is
     * durable. If the broker crashes meanwhile, the next start completes or undoes the replacement. Call {@link
     * #forceDirectory} afterwards. Only the log's owner may call this.
     *
     * @param old rolled segments, in log order
     * @param truncationsBefore {@link #truncations} when the compaction began
     * @return false, with nothing replaced, if the log was truncated, moved or trimmed since then
     */
    public boolean replaceSegments(List<Segment> old, Segment cleaned, int truncationsBefore, long nowMs)
            throws StorageException {
        return compacted().replace(old, cleaned, truncationsBefore, nowMs);
    }

    /** Deletes the files of replaced and deleted segments without waiting for {@code file.delete.delay.ms}. Thread-safe. */
    public void deleteRetiredFiles() {
        state.context.deletes().runNow(path());
    }

    /** Makes the replacement of segments durable. Thread-safe. */
    public void forceDirectory() throws IOException {
        state.context.disk().forceDirectory(state.context.path());
    }

    /**
     * Sets the cleaned offset, unless the log was truncated since the compaction began. Only the log's owner may call
     * this.
     */
    public void cleanedUpTo(long offset, int truncationsBefore) {
        cleanedUpTo(offset, CompactionLeftovers.UNKNOWN, truncationsBefore);
    }

    /** Like the other {@code cleanedUpTo}, and also sets {@link #remains}. */
    public void cleanedUpTo(long offset, CompactionLeftovers remains, int truncationsBefore) {
        compacted().cleanedUpTo(offset, remains, truncationsBefore);
    }

    /** What the last compaction has left. Thread-safe. */
    public CompactionLeftovers remains() {
        return state.remains;
    }

    /** Removes all records at and above an offset, by whole batches. Durable when it returns. */
    public void truncateTo(long offset, long nowMs) throws StorageException {
        staged.writeOut(nowMs);
        if (offset < state.view.logEndOffset()) {
            // Damage must show before the first file changes.
            fromView(offset, now -> LogReader.canCutAt(now, offset));
        }
        new DamagedSegments(this).cut(() -> truncation().truncateTo(offset, nowMs));
    }

    /** Removes all records; the log continues, empty, at an offset. Durable when it returns. */
    public void truncateFullyAndStartAt(long offset, long nowMs) throws StorageException {
        staged.writeOut(nowMs);
        new DamagedSegments(this).cut(() -> truncation().truncateFullyAndStartAt(offset, nowMs));
    }

    /**
     * Moves the local start up (DeleteRecords, or the leader's log start), so that records below it can no longer be read
     * from this disk. {@link #deleteSegmentsUpTo} deletes whole segments below it.
     *
     * @param offset ignored if it is above the high watermark
     * @return whether the log start offset moved
     */
    public boolean advanceLogStart(long offset) throws StorageException {
        return trimming().advanceLogStart(offset);
    }

    /**
     * The offset up to which the topic's retention allows whole segments to be deleted now: the end of a segment, or
     * the base offset of the first one if none may be deleted. Thread-safe. The result stays valid if the log changes.
     */
    public long deletableUpTo(long nowMs) throws StorageException {
        var settings = state.config;
        return deletableUpTo(settings.delete(), settings.retentionMs(), settings.retentionBytes(), nowMs);
    }

    /** Like the other {@code deletableUpTo}, for another retention than that of the topic. */
    public long deletableUpTo(boolean delete, long retentionMs, long retentionBytes, long nowMs)
            throws StorageException {
        return fromView(now -> {
            var facts = now.facts(delete && retentionMs >= 0 && state.mayHaveGaps(), nowMs);
            int count = Retention.deletable(
                    facts, delete, retentionMs, retentionBytes, now.localStartOffset(), now.highWatermark(), nowMs);
            return count == 0 ? facts.get(0).baseOffset() : facts.get(count - 1).nextOffset();
        });
    }

    /**
     * Deletes the oldest segments that end at or below an offset. They leave the log at once; their files are renamed
     * to {@code .deleted} and removed after {@code file.delete.delay.ms}. If no segment would be left, the log rolls
     * first.
     *
     * @return how many segments were deleted
     */
    public int deleteSegmentsUpTo(long offset, long nowMs) throws StorageException {
        if (state.gone || offset <= state.chain.firstOffset()) {
            return 0;
        }
        staged.writeOut(nowMs);
        return trimming().deleteSegmentsUpTo(offset, nowMs);
    }

    /**
     * Writes everything that the next start trusts after a clean shutdown: data, indexes, leader epochs and producers.
     * What has not changed since the last clean shutdown is left alone. The log is unusable afterwards.
     *
     * @throws StorageException if the directory failed or has no space; the next start must then recover the log
     */
    public void close(long nowMs) throws StorageException {
        writeStaged(nowMs);
        long end = state.chain.nextOffset();
        boolean flushesRecords = recoveryPoint() < end;
        flushUnlessFull(nowMs);
        try {
            if (state.chain.active().sizeBytes() > 0) {
                state.chain.active().finish(flushesRecords);
            }
            if (end > 0) {
                state.epochs.flushBelow(end);
                state.producers.takeSnapshot(end, false);
            }
            // The flush skips a log without new records, but the next start counts on a durable topic id.
            state.topicId.force();
            state.segmentList.writeLast();
            abandon();
        } catch (IOException e) {
            throw state.context.directory().failUnlessFull("Cannot close " + partition(), e);
        }
    }

    /** Empty if the next start should read the files. Precondition: {@link #close} has succeeded. */
    public Optional<LogSummary> summary() throws IOException {
        return state.summary();
    }

    /** Closes all files without writing anything. */
    public void abandon() {
        state.producers.releaseFrom(state);
        state.chain.discard();
    }

    public Path path() {
        return state.context.path();
    }

    @Override
    public String toString() {
        return state.context.partition() + " in " + state.context.directory();
    }
}
