package io.barnabas.storage.log;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.storage.damage.LogDamage;
import io.barnabas.storage.damage.WholeSegment;
import io.barnabas.storage.dir.SuspectLogs;
import io.barnabas.storage.epoch.LeaderEpochs;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.producer.ProducerLedger;
import io.barnabas.storage.recovery.LoadedLog;
import io.barnabas.storage.recovery.LogSummary;
import io.barnabas.storage.recovery.ProducerRebuild;
import io.barnabas.storage.segment.Segment;

/**
 * The state of a log, shared by the classes that change it: {@link PartitionLog}, {@link Truncation}, {@link Trimming},
 * {@link CompactedSegments}, {@link StagedTail}, {@link JournalledTail}. Only the log's owner changes it. Any thread
 * may read the volatile fields, including {@link #view}.
 */
final class LogState {
    final LogContext context;
    final TopicIdFile topicId;
    final SegmentChain chain;
    final ProducerLedger producers;
    final LeaderEpochs epochs;
    final Appender appender;
    final Flusher flusher;
    final RecoveryCheckpoint recoveryCheckpoint;
    final SegmentListFile segmentList;
    final UnlistedSegments unlisted;

    volatile LogConfig config;
    volatile LogView view;
    /** One object, because the flush check would otherwise allocate one for each log every second. */
    final Supplier<LogView> viewForFlush = () -> {
        synchronized (this) {
            return view;
        }
    };
    /** Offset below which the log was compacted; −1 if it never was. */
    volatile long cleanedOffset;
    /**
     * The cleaned offset that was loaded at the start: how far the log was compacted. For a copy, this may be beyond
     * its end.
     */
    final long foundCleanedOffset;

    /** See {@link PartitionLog#compactionReach}. */
    volatile long compactionReach = PartitionLog.NEVER_CLEANED;

    /** See {@link PartitionLog#remains}. */
    volatile CompactionLeftovers remains = CompactionLeftovers.UNKNOWN;
    /** How often the log was truncated. */
    volatile int truncations;
    /**
     * Whether the log was removed from the store. It does not change any more, and another log's files may now be at
     * the same path.
     */
    volatile boolean gone;
    /** Whether files that the published view uses are being truncated or moved. */
    volatile boolean cutting;

    /**
     * For a copy: whether a truncation ran out of space, so that the files and the state in memory may differ. Emptying
     * the copy repairs this.
     */
    volatile boolean partlyTruncated;

    /**
     * Whether staged batches still have to be removed, because there was no file descriptor for that. Until then the
     * log cannot change. Only the log's owner uses this field.
     */
    boolean mustForget;

    /** The copy that follows this log into another directory; null if there is none. */
    volatile LogFollower follower;

    /**
     * The log start offset in the directory's checkpoint, or a higher one. While the checkpoint is being written, this is
     * {@link Long#MAX_VALUE}.
     */
    volatile long checkpointedStart;

    /** {@link ProducerLedger#decidedEndOffset}, at least as new as the {@link #view} that was read before it. */
    volatile long decidedEndOffset;

    volatile TieredRange tiered = TieredRange.NONE;
    /** See {@link PartitionLog#pauseCompaction}. */
    volatile boolean compactionPaused;

    /** The first offset on this disk that may be read. */
    long localStartOffset;

    long highWatermark;
    LogDamage damage;
    /** By the base offsets of the damaged segments. */
    volatile Map<Long, WholeSegment> beforeDamage = Map.of();

    /** @param onStableStorage whether the partition's directory is known to survive a power loss */
    LogState(
            LogContext context,
            TopicIdFile topicId,
            LogConfig config,
            LoadedLog loaded,
            long highWatermark,
            long cleanedOffset,
            boolean onStableStorage,
            long nowMs) {
        this.context = context;
        this.topicId = topicId;
        this.config = config;
        this.chain = new SegmentChain(
                context, loaded.segments(), loaded.nextOffset(), this::mayHaveGaps, this::forceBatches);
        this.producers = loaded.producers();
        producers.belongTo(this);
        this.epochs = loaded.epochs();
        this.unlisted = new UnlistedSegments(context, loaded.rollNotes());
        this.appender = new Appender(
                context.partition(),
                chain,
                producers,
                epochs,
                unlisted,
                context.directory().clock());
        this.localStartOffset = loaded.logStartOffset();
        this.checkpointedStart = loaded.logStartOffset();
        this.highWatermark = Math.min(Math.max(highWatermark, localStartOffset), loaded.nextOffset());
        this.foundCleanedOffset = cleanedOffset;
        this.cleanedOffset = Math.min(cleanedOffset, loaded.nextOffset());
        producers.highWatermark(this.highWatermark);
        this.flusher = new Flusher(
                context, epochs, topicId, loaded.recoveryPoint(), chain.active().baseOffset(), onStableStorage, nowMs);
        this.recoveryCheckpoint = new RecoveryCheckpoint(flusher, loaded.recoveryPoint());
        this.compactionReach = loaded.compactionReach();
        takeDamage(loaded.damage());
        DamagedSegments.recall(this, loaded.listed());
        updateView();
        this.segmentList = new SegmentListFile(this, loaded.listed());
        scheduleFlush();
        if (!damage.isEmpty()) {
            context.directory().suspects().add(partition(), SuspectLogs.NO_OFFSET);
        }
        suspectWhatHidesProducers();
    }

    /**
     * A repair may bring records that this replica had removed. So the log counts as not compacted from there on, and no
     * replica removes their tombstones before this one has been compacted again.
     */
    void takeDamage(LogDamage known) {
        damage = known;
        compactionReach = Math.max(compactionReach, known.isEmpty() ? PartitionLog.NEVER_CLEANED : cleanedOffset);
        known.firstBetween(0, cleanedOffset).ifPresent(first -> {
            cleanedOffset = first.segmentOffset();
            remains = CompactionLeftovers.UNKNOWN;
        });
    }

    /** Linux reports lost pages only once, so this must not run beside a flush or a writeback that gets the error. */
    private void forceBatches(Segment segment) throws IOException {
        synchronized (flusher) {
            context.directory().ensureOnline();
            flusher.force(segment, false);
        }
    }

    boolean mayHaveGaps() {
        return config.compact() || cleanedOffset != PartitionLog.NEVER_CLEANED;
    }

    TopicPartition partition() {
        return context.partition();
    }

    TopicIdPartition topicIdPartition() {
        return new TopicIdPartition(
                topicId.id(), partition().topic(), partition().partition());
    }

    long logStartOffset() {
        return Math.min(tiered.startOffset(), localStartOffset);
    }

    /** For the state that replaces this one, when the log's directory changes. */
    LogState tieredLike(LogState before) {
        tiered = before.tiered;
        publish();
        return this;
    }

    void publish() {
        updateView();
        scheduleFlush();
    }

    private void updateView() {
        long firstUnstable = producers.firstUnstableOffset();
        long lastStable =
                firstUnstable < 0 ? highWatermark : Math.min(highWatermark, Math.max(firstUnstable, localStartOffset));
        decidedEndOffset = producers.decidedEndOffset();
        view = chain.view(logStartOffset(), localStartOffset, highWatermark, lastStable, damage);
    }

    /**
     * Publishes the view without some segments, and then renames their files. No flush gets this view in between, because
     * it must make the new names durable.
     */
    synchronized void publishWithout(List<Segment> removed, long deleteMs) throws IOException {
        publish();
        chain.retire(removed, deleteMs);
    }

    /** See {@link PartitionLog#scheduleFlush}. */
    void scheduleFlush() {
        var now = view;
        if (flusher.hasUnflushedRolled(now)
                || segmentList.isDue(now)
                || (config.flushMs() != Long.MAX_VALUE && now.logEndOffset() > flusher.recoveryPoint())) {
            context.directory().awaitingFlush().add(partition());
        }
    }

    /** Makes the published records durable. Thread-safe. */
    void flush(long nowMs) throws StorageException {
        flusher.flush(viewForFlush, nowMs);
    }

    /** Rebuilds the producer state for the new log end after a truncation. */
    void rebuildProducers(long endOffset, long nowMs) throws IOException {
        boolean wasComplete = producers.isComplete();
        boolean haveAllExpired = wasComplete && producers.producerCount() == 0;
        ProducerRebuild.rebuild(producers, producerSource(endOffset), Collections.emptySortedSet(), nowMs);
        if (haveAllExpired) {
            // The replay brings expired producers back. Keep only those whose transaction is open again.
            producers.expire(nowMs);
        }
        producers.highWatermark(highWatermark);
        if (!wasComplete) {
            // Transaction indexes may have grown.
            segmentList.markStale();
        }
        suspectWhatHidesProducers();
    }

    ProducerRebuild.Source producerSource(long endOffset) {
        long compactedBelow = Math.max(cleanedOffset, compactionReach);
        return new ProducerRebuild.Source(chain.all(), localStartOffset, endOffset, compactedBelow, damage);
    }

    private void suspectWhatHidesProducers() {
        producers
                .unknownFrom()
                .ifPresent(offset -> context.directory().suspects().add(partition(), offset));
    }

    /** See {@link PartitionLog#summary}. */
    Optional<LogSummary> summary() throws IOException {
        var active = chain.active();
        var stored = epochs.stored();
        // After a truncation, the log may end above its last batch.
        if (truncations > 0
                || active.sizeBytes() == 0
                || active.hasWrongIndex()
                || stored.isEmpty()
                || !producers.isComplete()
                || !topicId.isDurable()) {
            return Optional.empty();
        }
        var maxTimestamp = active.maxTimestamp();
        return context.disk()
                .stamp(active.log().path())
                .filter(records -> records.sizeBytes() == active.sizeBytes())
                .map(records -> new LogSummary(
                        active.baseOffset(),
                        records,
                        active.offsetIndex().entries(),
                        active.timeIndex().entries(),
                        maxTimestamp,
                        chain.nextOffset(),
                        topicId.id(),
                        producers.producerCount() > 0,
                        stored));
    }

    /** Throws if the log was removed or its directory is offline. Called before every change. */
    void ensureUsable() throws StorageException {
        if (gone) {
            throw takenOut(null);
        }
        context.directory().ensureOnline();
    }

    /**
     * Marks the log as removed, so that later failures do not count as disk errors. Only the log's owner may call this;
     * it waits for a running flush.
     */
    void leave() {
        gone = true;
        flusher.leave();
    }

    StorageException takenOut(IOException cause) {
        return new StorageException(partition() + " was removed from its log directory", cause);
    }

    /**
     * Returns the exception for a failed truncation. If a copy ran out of space, it can be copied again later. Any
     * other failure takes the directory offline, because the state of the files is unknown.
     */
    StorageException changeFailed(String verb, IOException cause) {
        if (gone || !context.isCopy()) {
            return failed(verb, cause);
        }
        partlyTruncated = true;
        return context.directory().failUnlessFull("Cannot " + verb + " the copy of " + partition(), cause);
    }

    StorageException failed(String verb, IOException cause) {
        return gone ? takenOut(cause) : context.directory().fail("Cannot " + verb + " " + partition(), cause);
    }
}
