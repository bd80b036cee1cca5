package io.barnabas.storage.producer;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.record.CorruptRecordsException;
import io.barnabas.protocol.record.EndTransactionMarker;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.storage.file.Disk;
import io.barnabas.storage.producer.ProducerRules.Source;
import io.barnabas.storage.runtime.Clock;

/**
 * Tracks the idempotent and transactional producers of one log: their epochs, last batches and open transactions. Only
 * the log's owner uses this class.
 *
 * <p>To append a batch, call a {@code check…} method before anything is written, and {@link #update} once the batch has
 * its offset. On recovery, call {@link #reload}, then {@link #update} for each batch from the returned offset on, and
 * {@link #takeSnapshot} at the end.
 *
 * <p>The snapshots are the files {@code %020d.snapshot} in the partition directory, written at each roll and at a clean
 * shutdown. A damaged snapshot is deleted; an older one or the log replaces it.
 */
public final class ProducerLedger {
    /** The transaction does not have to be verified (KIP-890), or is already open. */
    public static final long NO_GUARD = 0;
    /** The producer's epoch is older than one seen here. */
    public static final long STALE_EPOCH = -1;

    /** With fewer producers, only {@link #expire} looks for expired ones. */
    private static final int FIRST_SWEEP_PRODUCERS = 10_000;

    private static final long ALL_KNOWN = Long.MAX_VALUE;

    private final ProducerRules rules;
    private final ProducerMemory memory;
    private final ProducerSnapshots snapshots;
    private final Verifications verifications = new Verifications();

    /** Shared and empty until the log has a producer. */
    private Map<Long, ProducerState> producers = Collections.emptyMap();

    private final UnstableTransactions unstable = new UnstableTransactions();

    private ProducerSettings settings;
    private Clock clock = Clock.SYSTEM;
    private long endOffset;
    private long lastSnapshotOffset;
    private long reloadedMs;
    private int sweepProducers = FIRST_SWEEP_PRODUCERS;
    private boolean continuesStore;
    private volatile long unknownFrom = ALL_KNOWN;
    private volatile long reloadedOffset;
    /** The batches below it came from a backup; 0 if there are none. */
    private long restoredEndOffset;

    /** An empty ledger; reads nothing from the disk until {@link #reload} or the first snapshot. */
    public ProducerLedger(Disk disk, Path directory, TopicPartition partition, ProducerSettings settings) {
        this(
                new ProducerRules(partition),
                new ProducerSnapshots(disk, directory),
                settings,
                new ProducerMemory(settings.pool(), partition.topic()));
    }

    private ProducerLedger(
            ProducerRules rules, ProducerSnapshots snapshots, ProducerSettings settings, ProducerMemory memory) {
        this.memory = memory;
        this.rules = rules;
        this.snapshots = snapshots;
        this.settings = settings;
    }

    /** Lets no producer expire by a later time than this clock allows. */
    public ProducerLedger limitedBy(Clock newClock) {
        clock = newClock;
        return this;
    }

    private boolean hasExpired(ProducerState state, long nowMs) {
        // In this order, because the clock costs more.
        return state.expired(nowMs, settings.idExpirationMs())
                && state.expired(clock.expiryLimitMs(), settings.idExpirationMs());
    }

    /** Names the log that uses this ledger. When a log moves, a new object takes the ledger over. */
    public void belongTo(Object log) {
        memory.belongTo(log);
    }

    /** Gives the memory of the producers back, unless another log has taken the ledger over. Any thread. */
    public void releaseFrom(Object log) {
        memory.releaseFrom(log);
    }

    private void countMemory() {
        memory.count(producers.size() + verifications.size());
    }

    /** Writes a snapshot of the current state into another directory, durably, to prepare {@link #moveTo}. */
    public void copyTo(Path directory, long offset) throws IOException {
        if (isComplete()) {
            snapshots.in(directory).write(offset, producers.values(), true);
        }
        if (continuesStore) {
            snapshots.tieredFile().copyTo(directory);
        }
    }

    /**
     * Deletes the snapshot at an offset, if there is one. {@link #copyTo} of another log may have written it here,
     * perhaps only in part.
     */
    public void dropSnapshot(long offset) throws IOException {
        snapshots.drop(offset);
        lastSnapshotOffset = snapshots.latest().orElse(0);
    }

    /**
     * Continues in another directory, to which the log moved.
     *
     * @param snapshotOffset offset of the newest snapshot there
     */
    public void moveTo(Path directory, long snapshotOffset) {
        snapshots.moveTo(directory);
        lastSnapshotOffset = snapshotOffset;
    }

    /** Checks a batch of a Produce request. Allocates nothing for a producer that is not idempotent. */
    public ProducerCheck checkClient(RecordBatch batch, long verificationGuard) {
        if (!batch.hasProducerId()) {
            return ProducerCheck.ACCEPT;
        }
        var state = producers.get(batch.producerId());
        var duplicate = state == null ? null : state.duplicateOf(batch);
        return duplicate != null ? duplicate : check(batch, state, verificationGuard, (short) -1, Source.CLIENT);
    }

    /** Whether {@link #checkClient} would find this batch to be a duplicate. */
    public boolean isDuplicate(RecordBatch batch) {
        var state = batch.hasProducerId() ? producers.get(batch.producerId()) : null;
        return state != null && state.duplicateOf(batch) != null;
    }

    public boolean knows(long producerId) {
        return producers.get(producerId) != null;
    }

    /**
     * Checks a batch or marker that a coordinator on this broker writes.
     *
     * @param transactionVersion of a marker: the {@code transaction.version} feature it was written under, 0 to 2
     */
    public ProducerCheck checkCoordinator(RecordBatch batch, long verificationGuard, short transactionVersion) {
        if (!batch.hasProducerId()) {
            return ProducerCheck.ACCEPT;
        }
        return check(
                batch, producers.get(batch.producerId()), verificationGuard, transactionVersion, Source.COORDINATOR);
    }

    /**
     * Checks a batch fetched from the leader. Rejects only a damaged marker, and a non-transactional batch of a
     * producer that has an open transaction.
     */
    public ProducerCheck checkReplicated(RecordBatch batch) {
        if (!batch.hasProducerId()) {
            return ProducerCheck.ACCEPT;
        }
        return check(batch, producers.get(batch.producerId()), NO_GUARD, (short) -1, Source.REPLICATION);
    }

    private ProducerCheck check(
            RecordBatch batch, ProducerState state, long guard, short transactionVersion, Source source) {
        if (!isComplete()) {
            return source == Source.REPLICATION
                    ? ProducerCheck.ACCEPT
                    : rules.reject(
                            ErrorCode.KAFKA_STORAGE_ERROR,
                            batch,
                            "must wait until the damage of this log is repaired or given up. See `barnabas damage list`");
        }
        if (state == null
                && source != Source.REPLICATION
                && !batch.isControl()
                && !memory.admitsAfter(producers.size(), source == Source.CLIENT)) {
            return new ProducerCheck.Reject(ErrorCode.POLICY_VIOLATION, memory.refuse(producers.size()));
        }
        if (source != Source.REPLICATION && batch.isTransactional() && !inTransaction(state, batch.producerEpoch())) {
            if (state != null && batch.producerEpoch() < state.epoch()) {
                return rules.reject(
                        ErrorCode.INVALID_PRODUCER_EPOCH,
                        batch,
                        "has epoch " + batch.producerEpoch() + ", older than epoch " + state.epoch()
                                + ", which this partition has seen already");
            }
            if (settings.verifiesTransactions()
                    && !batch.isControl()
                    && !verifications.passes(batch.producerId(), guard)) {
                return rules.reject(
                        ErrorCode.INVALID_TXN_STATE,
                        batch,
                        "sent a batch of a transaction that its coordinator did not confirm for this partition");
            }
        }
        ProducerCheck.Reject rejected;
        if (batch.isControl()) {
            rejected = checkMarker(batch, state, transactionVersion, source);
        } else {
            rejected = rules.data(batch, state, verifications.of(batch.producerId()), source);
        }
        return rejected == null ? ProducerCheck.ACCEPT : rejected;
    }

    private ProducerCheck.Reject checkMarker(
            RecordBatch batch, ProducerState state, short transactionVersion, Source source) {
        if (batch.count() == 0) {
            return null;
        }
        if (source != Source.REPLICATION && transactionVersion < 0) {
            throw new IllegalArgumentException("A transaction marker has no transaction version");
        }
        Optional<EndTransactionMarker> marker;
        try {
            marker = EndTransactionMarker.of(batch);
        } catch (CorruptRecordsException e) {
            return rules.reject(ErrorCode.CORRUPT_MESSAGE, batch, "has a damaged marker, " + e.getMessage());
        }
        return marker.isEmpty() ? null : rules.marker(batch, marker.get(), state, transactionVersion, source);
    }

    private static boolean inTransaction(ProducerState state, short epoch) {
        return state != null && state.inTransaction() && state.epoch() == epoch;
    }

    /**
     * Adds a batch to the state without checking it. Precondition: a check accepted the batch, or it was read from the
     * log; it has its final offset, and all batches before it were added.
     *
     * @return the transaction that the batch ended; if it was aborted, it belongs in the transaction index of the
     *     batch's segment
     * @throws CorruptRecordsException if a marker cannot be read
     */
    public Optional<CompletedTransaction> update(RecordBatch batch) {
        if (!isComplete()) {
            return Optional.empty();
        }
        if (restoredEndOffset > 0 && endOffset <= restoredEndOffset && batch.baseOffset() >= restoredEndOffset) {
            forgetBatchesBelow(restoredEndOffset);
        }
        endOffset = batch.nextOffset();
        if (!batch.hasProducerId()) {
            return Optional.empty();
        }
        long producerId = batch.producerId();
        var state = producers.get(producerId);
        if (state == null) {
            if (batch.isControl() && settings.verifiesTransactions() && !memory.admitsAfter(producers.size(), true)) {
                // A marker cannot be refused. Its epoch would fence late batches, but their verification does that,
                // too.
                verifications.appended(producerId, batch.producerEpoch(), true);
                return Optional.empty();
            }
            state = add(producerId);
        }
        var completed = Optional.<CompletedTransaction>empty();
        if (batch.isControl()) {
            completed = end(batch, state);
        } else {
            long first = batch.baseOffset();
            state.writesUnder(batch.partitionLeaderEpoch());
            state.addBatch(
                    batch.producerEpoch(),
                    batch.lastSequence(),
                    batch.lastOffset(),
                    batch.lastOffsetDelta(),
                    batch.maxTimestamp());
            if (batch.isTransactional() && !state.inTransaction()) {
                state.openTransaction(first);
                unstable.open(first, producerId);
            }
        }
        if (batch.isTransactional()) {
            verifications.appended(producerId, batch.producerEpoch(), batch.isControl());
        }
        return completed;
    }

    private ProducerState add(long producerId) {
        if (producers.size() >= sweepProducers) {
            // The end of a log that is read again may have the producers of many days, which never were here together.
            producers.values().removeIf(known -> hasExpired(known, reloadedMs));
            sweepProducers = Math.max(FIRST_SWEEP_PRODUCERS, producers.size() / 2 * 3);
        }
        var state = new ProducerState(producerId);
        put(state);
        countMemory();
        return state;
    }

    private void put(ProducerState state) {
        if (producers.isEmpty()) {
            producers = new HashMap<>();
        }
        producers.put(state.producerId(), state);
    }

    private Optional<CompletedTransaction> end(RecordBatch batch, ProducerState state) {
        try (var cursor = batch.cursor()) {
            if (!cursor.advance()) {
                return Optional.empty();
            }
            var record = cursor.record();
            var marker = EndTransactionMarker.of(record);
            if (marker.isEmpty()) {
                return Optional.empty();
            }
            long first = state.transactionStart();
            state.end(batch.producerEpoch(), marker.get().coordinatorEpoch(), record.timestamp());
            state.endedTransactionBeganBy(first < 0 ? batch.baseOffset() : first);
            if (first >= 0 && first < restoredEndOffset) {
                producers.remove(state.producerId());
                countMemory();
            }
            if (first < 0) {
                return Optional.empty();
            }
            long last = batch.baseOffset();
            long lastStable = unstable.end(first, last);
            return Optional.of(new CompletedTransaction(
                    state.producerId(), first, last, !marker.get().committed(), lastStable));
        }
    }

    /**
     * Begins to verify that a producer may write the first batch of a transaction here (KIP-890).
     *
     * @param supportsEpochBump whether the client uses transaction version 2
     * @return the guard to pass to {@code check…} once the coordinator has confirmed the transaction; {@link #NO_GUARD}
     *     if the transaction is open here already; {@link #STALE_EPOCH} if the batch would be refused with
     *     INVALID_PRODUCER_EPOCH
     */
    public long startVerification(long producerId, short epoch, int sequence, boolean supportsEpochBump, long nowMs) {
        var state = producers.get(producerId);
        if (state != null && epoch < state.epoch()) {
            return STALE_EPOCH;
        }
        if (inTransaction(state, epoch)) {
            return NO_GUARD;
        }
        boolean isUnknown = state == null && verifications.of(producerId) == null;
        if (isUnknown && !memory.admitsAfter(producers.size() + verifications.size(), false)) {
            return Verifications.unusableGuard();
        }
        // A late copy of an appended batch is no attempt that the next batch has to wait for.
        int next = state != null && state.epoch() == epoch && state.hasBatches()
                ? RecordBatch.sequenceAfter(state.lastSequence(), 1)
                : 0;
        long guard = verifications.start(producerId, Math.max(sequence, next), epoch, supportsEpochBump, nowMs);
        if (isUnknown) {
            countMemory();
        }
        return guard;
    }

    /** First offset of the oldest transaction that has no marker below the high watermark; −1 if there is none. */
    public long firstUnstableOffset() {
        long first = unstable.firstOffset();
        return isComplete() || (first >= 0 && first < unknownFrom) ? first : unknownFrom;
    }

    /**
     * The offset of the snapshot that this ledger was loaded from. A snapshot does not say where its ended transactions
     * have their markers, so {@link #firstUnstableOffset} ignores them. Thread-safe.
     */
    public long reloadedOffset() {
        return reloadedOffset;
    }

    /** The outcome of every transactional batch below this offset is known. */
    public long decidedEndOffset() {
        long first = unstable.firstOpenOffset();
        return first < 0 ? unknownFrom : Math.min(first, unknownFrom);
    }

    /**
     * Notes that damage hides batches from an offset on. Until the next {@link #reload}, the ledger ignores further batches,
     * writes no snapshot, and counts every later record as unstable.
     */
    public void stopAt(long offset) {
        unknownFrom = offset;
    }

    /** The argument of {@link #stopAt}. Thread-safe. */
    public OptionalLong unknownFrom() {
        long offset = unknownFrom;
        return offset == ALL_KNOWN ? OptionalLong.empty() : OptionalLong.of(offset);
    }

    /** False after {@link #stopAt}. */
    public boolean isComplete() {
        return unknownFrom == ALL_KNOWN;
    }

    /** Sets the high watermark. Transactions whose markers are below it no longer hold back the last stable offset. */
    public void highWatermark(long offset) {
        unstable.highWatermark(offset);
    }

    /** Sets the log start offset after it increased. */
    public void logStartOffset(long offset) throws IOException {
        highWatermark(offset);
        endOffset = Math.max(endOffset, offset);
        lastSnapshotOffset = snapshots.latest().orElse(offset);
    }

    /** Forgets producers that wrote nothing for {@code producer.id.expiration.ms} and have no transaction open. */
    public void expire(long nowMs) {
        producers.values().removeIf(state -> hasExpired(state, nowMs));
        verifications.expire(nowMs, settings.idExpirationMs());
        countMemory();
    }

    /**
     * Notes that the batches below an offset came from a backup. Their producers are forgotten now and whenever the log
     * passes that offset, because a running producer may have one of their ids, with a lower epoch.
     */
    public void restoredUpTo(long offset) {
        if (offset != restoredEndOffset) {
            restoredEndOffset = offset;
            forgetBatchesBelow(offset);
        }
    }

    /** Treats the batches below an offset as if no producer had sent them to this log. Open transactions stay. */
    public void forgetBatchesBelow(long offset) {
        producers.values().removeIf(state -> state.endedBelow(offset));
        producers.values().forEach(state -> state.forgetBatchesBelow(offset));
        countMemory();
    }

    public int producerCount() {
        return producers.size();
    }

    /** The last record of each producer, by producer id. Compaction must keep it, so that the producer stays known. */
    public Map<Long, LastRecord> lastRecords() {
        var last = new HashMap<Long, LastRecord>(2 * producers.size());
        producers
                .values()
                .forEach(state -> last.put(state.producerId(), new LastRecord(state.lastOffset(), state.epoch())));
        return last;
    }

    /** Every producer remembered, for DescribeProducers. None after {@link #stopAt}, because they are out of date. */
    public List<ActiveProducer> activeProducers() {
        return producers.values().stream()
                .filter(state -> isComplete())
                .map(state -> new ActiveProducer(
                        state.producerId(),
                        state.epoch(),
                        state.lastSequence(),
                        state.lastTimestampMs(),
                        state.coordinatorEpoch(),
                        state.transactionStart()))
                .toList();
    }

    /** The offset after the last batch that was added. */
    public long endOffset() {
        return endOffset;
    }

    /**
     * Brings the ledger in line with a log that was truncated or just opened: deletes the snapshots outside of the log
     * and loads the newest one left.
     *
     * @return the offset from which the caller must read the log and call {@link #update}; {@code logEndOffset} if
     *     there is nothing to read
     */
    public long reload(long logStartOffset, long logEndOffset, long nowMs) throws IOException {
        reloadedMs = nowMs;
        snapshots.keepWithin(lastUselessSnapshot(logStartOffset), logEndOffset);
        boolean wasComplete = isComplete();
        unknownFrom = ALL_KNOWN;
        if (wasComplete && endOffset == logEndOffset) {
            logStartOffset(logStartOffset);
        } else {
            forget();
            var loaded = snapshots.loadLatest();
            endOffset = loaded.map(ProducerSnapshots.Loaded::offset).orElse(logStartOffset);
            lastSnapshotOffset = endOffset;
            reloadedOffset = endOffset;
            loaded.ifPresent(snapshot -> restore(snapshot.producers(), nowMs));
        }
        return Math.min(endOffset, logEndOffset);
    }

    /**
     * Returns another ledger with the state at an earlier offset, {@link #endOffset}. The log must be read from there on
     * to fill a transaction index again.
     */
    public ProducerLedger earlier(long logStartOffset, long upToOffset, long nowMs) throws IOException {
        var earlier = new ProducerLedger(rules, snapshots, settings, new ProducerMemory(null, "")).limitedBy(clock);
        earlier.reloadedMs = nowMs;
        var loaded = snapshots.load(lastUselessSnapshot(logStartOffset), upToOffset);
        earlier.endOffset = loaded.map(ProducerSnapshots.Loaded::offset).orElse(logStartOffset);
        loaded.ifPresent(snapshot -> earlier.restore(snapshot.producers(), nowMs));
        return earlier;
    }

    /** The snapshot at the local start describes records that still exist, if they are in the object store. */
    private long lastUselessSnapshot(long localStartOffset) {
        return continuesStore ? localStartOffset - 1 : localStartOffset;
    }

    /** Whether the log has a {@link TieredFile}. */
    public boolean continuesStore() {
        return continuesStore;
    }

    /** Call this before {@link #reload}, if the log has a {@link TieredFile}. */
    public void foundTieredFile() {
        continuesStore = true;
    }

    /** Call this before the segments below an offset are deleted, if their records stay in the object store. */
    public void leaveToStore(long offset) throws IOException {
        continuesStore = true;
        snapshots.force(offset);
        snapshots.tieredFile().write(encode(offset));
    }

    /** Whether a recovery could fall back to a snapshot below an offset, whose producers may have expired since. */
    public boolean hasSnapshotBelow(long offset) throws IOException {
        return snapshots.oldest().orElse(offset) < offset;
    }

    /** Makes the snapshot at an offset durable, if there is one. */
    public void forceSnapshot(long offset) throws IOException {
        snapshots.force(offset);
    }

    /** Takes over the producers of an upload. Precondition: {@link #truncateFullyAndStartAt} its end. */
    public void startFromStore(long offset, byte[] uploaded, long nowMs) throws IOException {
        restore(uploaded, nowMs);
        takeSnapshot(offset, true);
        leaveToStore(offset);
    }

    public void forgetStore() throws IOException {
        if (continuesStore) {
            continuesStore = false;
            snapshots.tieredFile().delete();
        }
    }

    /** Completes the last batches of each producer by those that only the object store has. */
    public void addBatchesOfStore() throws IOException {
        if (continuesStore) {
            snapshots.tieredFile().addTo(earlierBatches());
        }
    }

    public int idExpirationMs() {
        return settings.idExpirationMs();
    }

    byte[] encode(long belowOffset) {
        return ProducersCodec.encode(producers.values(), belowOffset);
    }

    void restore(byte[] encoded, long nowMs) throws IOException {
        reloadedMs = nowMs;
        restore(ProducersCodec.states(encoded), nowMs);
    }

    private void restore(List<ProducerState> states, long nowMs) {
        for (var state : states) {
            if (!hasExpired(state, nowMs)) {
                state.endedTransactionBeganBy(endOffset - 1);
                put(state);
                if (state.inTransaction()) {
                    unstable.open(state.transactionStart(), state.producerId());
                }
            }
        }
        countMemory();
    }

    private void forget() {
        producers.clear();
        countMemory();
        unstable.clear();
    }

    /** Forgets everything, after the log was emptied and continues at this offset. */
    public void truncateFullyAndStartAt(long offset) throws IOException {
        forget();
        forgetStore();
        snapshots.cutAbove(-1);
        lastSnapshotOffset = 0;
        reloadedOffset = 0;
        unknownFrom = ALL_KNOWN;
        endOffset = offset;
    }

    /**
     * Writes a snapshot at an offset, unless there is one at this offset or above. Precondition: the first batch at
     * that offset was not yet passed to {@link #update}.
     *
     * @param durable whether to wait for the disk; if a crash loses a snapshot, recovery only has to read more of the
     *     log
     * @return whether a snapshot was written
     */
    public boolean takeSnapshot(long offset, boolean durable) throws IOException {
        endOffset = offset;
        if (offset <= lastSnapshotOffset || !isComplete()) {
            return false;
        }
        snapshots.write(offset, producers.values(), durable);
        lastSnapshotOffset = offset;
        return true;
    }

    /**
     * Returns the object that completes the last batches of each producer after {@link #reload} and {@link #update}.
     */
    public EarlierBatches earlierBatches() {
        return new EarlierBatches(producers.values());
    }

    /** Like the first {@link #reload}, for a log that is known to have no producers. Reads no snapshot. */
    public void loadEmpty(long logStartOffset, long logEndOffset, long nowMs) throws IOException {
        cutSnapshotsAbove(logEndOffset);
        endOffset = logEndOffset;
        reload(logStartOffset, logEndOffset, nowMs);
    }

    /** Frees what only the loading of the log has needed. */
    public void loaded() {
        snapshots.forgetListing();
    }

    public OptionalLong latestSnapshotOffset() throws IOException {
        return snapshots.latest();
    }

    public OptionalLong oldestSnapshotOffset() throws IOException {
        return snapshots.oldest();
    }

    /** Deletes the snapshots above the new end of a truncated log. Call this before {@link #reload}. */
    public void cutSnapshotsAbove(long logEndOffset) throws IOException {
        snapshots.cutAbove(logEndOffset);
    }

    /**
     * Deletes the snapshots from before a compaction, if {@link #reload} would take one with an open transaction. Its
     * marker may be gone, so that it would never end.
     */
    public void dropCompactedSnapshots(long cleanedOffset, long upToOffset) throws IOException {
        if (!continuesStore
                && hasSnapshotBelow(cleanedOffset)
                && snapshots
                        .load(-1, upToOffset)
                        .filter(found -> found.offset() < cleanedOffset)
                        .filter(found -> found.producers().stream().anyMatch(ProducerState::inTransaction))
                        .isPresent()) {
            snapshots.deleteBefore(cleanedOffset);
        }
    }

    public void deleteSnapshotsBefore(long offset) throws IOException {
        snapshots.deleteBefore(offset);
    }

    /**
     * Deletes the snapshots that belong to no segment, except the one of a clean shutdown. Call this before loading.
     *
     * @param fileNames all files in the directory
     */
    public void deleteStraySnapshots(Collection<Long> segmentBaseOffsets, Collection<String> fileNames)
            throws IOException {
        snapshots.deleteStray(segmentBaseOffsets, fileNames);
    }

    /** Renames the snapshot of a segment being deleted to {@code .deleted}; the caller deletes it with the segment. */
    public Optional<Path> retireSnapshot(long segmentBaseOffset) throws IOException {
        return snapshots.retire(segmentBaseOffset);
    }
}
