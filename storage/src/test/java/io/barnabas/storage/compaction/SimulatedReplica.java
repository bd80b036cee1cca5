package io.barnabas.storage.compaction;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;

import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.storage.file.SimulatedDisk;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.AppendResult;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.log.LogView;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.store.LogStore;
import io.barnabas.storage.store.StoredLogs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;

/** One replica of a compacted partition, on a broker and disk of its own. */
final class SimulatedReplica {
    private static final Path[] LOG_DIRECTORIES = {Path.of("/first"), Path.of("/second")};
    private static final long PLENTY_BYTES = 1L << 40;
    private static final int ANY_LEADER_EPOCH = Integer.MAX_VALUE;
    private static final CompactionSettings FOR_ALL_KEYS =
            new CompactionSettings(1, 1 << 16, 0.9, 1 << 16, Double.MAX_VALUE, 1_000);

    private final String name;
    private final LogConfig config;
    private final Random random;
    private final AtomicLong clock;
    private SimulatedDisk disk = new SimulatedDisk();
    private LogStore store;
    private PartitionLog log;
    /** What the leader has told this replica last. It is not stored. */
    RemovalLimit limit;

    SimulatedReplica(String name, LogConfig config, Random random, AtomicLong clock) throws StorageException {
        this.name = name;
        this.config = config;
        this.random = random;
        this.clock = clock;
        start();
    }

    private void start() throws StorageException {
        limit = RemovalLimit.UNKNOWN;
        store = LogStore.open(StoredLogs.config(config, LOG_DIRECTORIES), disk, clock::get);
        log = store.create(StoredLogs.partition(0), config);
    }

    PartitionLog log() {
        return log;
    }

    LogView view() {
        return log.view();
    }

    /** Shuts the broker down cleanly and starts it again. */
    void restart() throws StorageException {
        store.close();
        start();
    }

    /** Kills the broker and starts it again. */
    void killAndStart() throws StorageException {
        // The maintenance thread does this every few seconds.
        store.checkpoint();
        store.abandon();
        disk = disk.killProcess();
        start();
    }

    /** Cuts the power in the middle of a compaction. All records are flushed, so none may be lost. */
    void losePowerAndStart() throws StorageException {
        log.flush(clock.get());
        store.checkpoint();
        disk.killAfter(random.nextInt(80), random);
        compactor(randomCompactionSettings()).compactDirtiest();
        disk = disk.crash(random);
        store.abandon();
        start();
        assertEquals(List.of(), view().damage().ranges(), "damage of " + name);
    }

    /** The broker gets an empty disk. This is also how a new replica begins. */
    void loseDisk() throws StorageException {
        store.abandon();
        disk = new SimulatedDisk();
        start();
    }

    void stop() {
        store.abandon();
    }

    /** @return the offset of the first record */
    long append(ByteBuffer batch, int leaderEpoch, short transactionVersion) throws StorageException {
        // Unlike a client, a coordinator may write markers and continue with any sequence number.
        var result = log.stage(batch, leaderEpoch, AppendOrigin.COORDINATOR, 0, transactionVersion, clock.get());
        log.writeStaged(clock.get());
        return assertInstanceOf(AppendResult.Appended.class, result, () -> name + " rejects a batch: " + result)
                .baseOffset();
    }

    /** Copies all new batches of the leader. Both replicas then know that these are committed. */
    void catchUpWith(SimulatedReplica leader) throws IOException {
        copyFrom(leader, Integer.MAX_VALUE);
        assertEquals(leader.view().logEndOffset(), view().logEndOffset(), "log end offset of follower " + name);
        leader.log.advanceHighWatermark(view().logEndOffset());
        log.advanceHighWatermark(view().logEndOffset());
        log.advanceLogStart(leader.view().logStartOffset());
    }

    /** Copies some new batches of the leader, like a follower that is not in sync. */
    void copyFrom(SimulatedReplica leader, int maxBatches) throws IOException {
        if (view().logEndOffset() < leader.view().logStartOffset()) {
            log.truncateFullyAndStartAt(leader.view().logStartOffset(), clock.get());
        }
        var batches = StoredLogs.batches(leader.log, view().logEndOffset(), 100_000);
        long firstOffset = batches.isEmpty()
                ? Long.MAX_VALUE
                : batches.get(0).getLong(batches.get(0).position());
        if (firstOffset < view().logEndOffset()
                && view().logEndOffset() == leader.view().logStartOffset()) {
            // The leader keeps whole batches, even if it has deleted their first records.
            log.truncateFullyAndStartAt(firstOffset, clock.get());
        }
        for (var batch : batches.subList(0, Math.min(maxBatches, batches.size()))) {
            var copy = ByteBuffer.allocate(batch.remaining()).put(batch).flip();
            var result = log.stage(copy, ANY_LEADER_EPOCH, AppendOrigin.REPLICATION, clock.get());
            log.writeStaged(clock.get());
            assertInstanceOf(
                    AppendResult.Appended.class, result, () -> name + " rejects the leader's batch: " + result);
        }
        log.advanceHighWatermark(leader.view().highWatermark());
    }

    /** Returns the offsets of the tombstones and transaction markers in the log. */
    Set<Long> tombstonesAndMarkers() throws IOException {
        var offsets = new TreeSet<Long>();
        for (var bytes : StoredLogs.batches(log, view().logStartOffset(), 100_000)) {
            var batch = new RecordBatch().wrap(bytes, bytes.position());
            for (var record : batch.records()) {
                if (batch.isControl() || !record.hasValue()) {
                    offsets.add(record.offset());
                }
            }
        }
        return offsets;
    }

    void compact() {
        if (random.nextInt(4) == 0) {
            // There is room for what stays of some segments only.
            disk.usableBytes(PLENTY_BYTES);
            long reservedBytes = PLENTY_BYTES - log.directory().reserve().roomToCompact();
            disk.usableBytes(reservedBytes + random.nextInt(config.segmentBytes()));
        }
        compact(randomCompactionSettings());
        disk.usableBytes(PLENTY_BYTES);
    }

    /** Returns false if the log needs no compaction. */
    boolean compactAll() {
        return compact(FOR_ALL_KEYS);
    }

    private Compactor compactor(CompactionSettings settings) {
        return new Compactor(
                store, () -> List.of(log), (owned, task) -> task.run(), any -> limit, settings, clock::get);
    }

    private boolean compact(CompactionSettings settings) {
        var compactor = compactor(settings);
        boolean compacted = compactor.compactDirtiest();
        store.deleteDue();
        assertEquals(0, compactor.uncleanable(log.directory()).count(), "logs that " + name + " cannot compact");
        return compacted;
    }

    /** Often the key map is too small for all keys, so that one compaction cleans only the beginning of the log. */
    private CompactionSettings randomCompactionSettings() {
        if (random.nextBoolean()) {
            return FOR_ALL_KEYS;
        }
        long keyMapBytes = (long) OffsetMap.SLOT_BYTES * (3 + random.nextInt(12));
        return new CompactionSettings(1, keyMapBytes, 0.9, 1 << 12, Double.MAX_VALUE, 1_000);
    }

    void moveToOtherLogDirectory() throws Exception {
        var move = store.move(log, StoredLogs.otherDirectory(store, log));
        while (move.copy(200 + random.nextInt(3_000), clock.get()) > 0) {}
        move.prepare(clock.get());
        log = move.swap(clock.get());
        assertNotNull(log, () -> name + " cannot complete the move to another log directory");
    }

    /** Returns the latest value of each key that a consumer with {@code read_committed} sees. */
    Map<String, String> latestCommittedValues() throws IOException {
        return new ReadCommittedConsumer(log, 200 + random.nextInt(2_000)).latestValues();
    }

    /** Returns the offsets of the records that a consumer with {@code read_committed} sees. */
    Set<Long> committedOffsets() throws IOException {
        return new ReadCommittedConsumer(log, 200 + random.nextInt(2_000)).offsets();
    }

    @Override
    public String toString() {
        return name;
    }
}
