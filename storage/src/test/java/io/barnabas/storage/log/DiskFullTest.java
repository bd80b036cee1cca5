package io.barnabas.storage.log;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;

import io.barnabas.storage.checkpoint.CleanShutdown;
import io.barnabas.storage.file.SimulatedDisk;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.store.Checkpoints;
import io.barnabas.storage.store.LogStore;
import io.barnabas.storage.store.StoredLogs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.barnabas.storage.log.Batches.record;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * The disk is full when the log writes. The log must keep all acknowledged records, drop the others, and continue when
 * there is space again.
 */
class DiskFullTest {
    private static final long NOW = 1_000_000;
    private static final Path DIR = Path.of("/a");

    private SimulatedDisk disk = new SimulatedDisk();
    private final LogStore store = StoredLogs.open(disk, LogConfig.DEFAULTS, DIR);

    private PartitionLog log() throws StorageException {
        return store.create(StoredLogs.partition(0), LogConfig.DEFAULTS);
    }

    private static AppendResult stage(PartitionLog log, String value) throws StorageException {
        return log.stage(Batches.of(record(NOW, "k", value)), 3, AppendOrigin.CLIENT, NOW);
    }

    private static void append(PartitionLog log, String value) throws StorageException {
        assertInstanceOf(AppendResult.Appended.class, stage(log, value));
        log.writeStaged(NOW);
    }

    private void fill(String suffix) {
        disk.usableBytes(0);
        disk.failWhen((operation, path) ->
                operation.equals("write") && path.toString().endsWith(suffix));
    }

    private void free() {
        disk.failWhen((operation, path) -> false);
        disk.usableBytes(1L << 40);
    }

    @Test
    void aFailedWriteChangesNothing() throws IOException {
        var log = log();
        append(log, "a");
        append(log, "b");
        fill(".log");
        stage(log, "lost");
        stage(log, "lost too");
        assertThrows(StorageException.class, () -> log.writeStaged(NOW));
        assertTrue(log.directory().isOnline());
        assertTrue(log.directory().reserve().refusesAll());
        assertEquals(2, log.view().logEndOffset());
        assertEquals(2, StoredLogs.batches(log, 0, 1_000).size());
        free();
        store.checkSpace();
        append(log, "c");
        assertEquals(3, log.view().logEndOffset());
        assertEquals(3, log.latestEpoch().getAsInt());
        store.close();
        var again = StoredLogs.open(disk, LogConfig.DEFAULTS, DIR);
        assertEquals(
                3, StoredLogs.batches(again.logs().iterator().next(), 0, 1_000).size());
    }

    /** The reserve must not be used up between two checks of the maintenance thread. */
    @Test
    void fastProducersDoNotFillTheReserve() throws IOException {
        var reserved = LogStore.open(
                StoredLogs.builder(LogConfig.DEFAULTS, Path.of("/b"))
                        .minFreeBytes(1 << 20)
                        .build(),
                disk,
                () -> NOW);
        var log = reserved.create(StoredLogs.partition(0), LogConfig.DEFAULTS);
        var reserve = log.directory().reserve();
        long freeBytes = 3 << 20;
        disk.usableBytes(freeBytes);
        reserved.checkSpace();
        var value = "x".repeat(10_000);
        for (int i = 0; i < 1_000 && !reserve.refusesClients(); i++) {
            long before = log.view().sizeBytes();
            stage(log, value);
            if (i % 20 == 19) {
                log.writeStaged(NOW);
                freeBytes -= log.view().sizeBytes() - before;
                disk.usableBytes(freeBytes);
            }
        }
        log.writeStaged(NOW);
        long leftBytes = (3 << 20) - log.view().sizeBytes();
        assertTrue(leftBytes >= 1 << 20, leftBytes + " left");
        assertTrue(leftBytes <= (1 << 20) + (1 << 18), leftBytes + " left");
        assertFalse(reserve.refusesAll());
        reserved.close();
    }

    @Test
    void theFirstWriteOfALogFindsNoSpace() throws IOException {
        var log = log();
        fill(".log");
        stage(log, "lost");
        assertThrows(StorageException.class, () -> log.writeStaged(NOW));
        free();
        append(log, "a");
        assertEquals(1, log.view().logEndOffset());
        assertEquals(1, StoredLogs.batches(log, 0, 1_000).size());
    }

    @Test
    void aFailedRollDropsTheStagedBatches() throws IOException {
        var small = LogConfig.builder().segmentBytes(250).build();
        var log = store.create(StoredLogs.partition(0), small);
        append(log, "a");
        append(log, "b");
        stage(log, "lost");
        fill(".log");
        assertThrows(StorageException.class, () -> stage(log, "begins a new segment"));
        assertThrows(StorageException.class, () -> stage(log, "after that"));
        assertThrows(StorageException.class, () -> log.writeStaged(NOW));
        assertTrue(log.directory().isOnline());
        free();
        for (int i = 0; i < 10; i++) {
            append(log, "more");
        }
        assertEquals(12, log.view().logEndOffset());
        assertEquals(12, StoredLogs.batches(log, 0, 10_000).size());
    }

    @Test
    void withoutSpaceForAProducerSnapshotTheAppendFails() throws IOException {
        var log = store.create(
                StoredLogs.partition(0), LogConfig.builder().segmentBytes(250).build());
        for (int sequence = 0; sequence < 2; sequence++) {
            log.stage(Batches.idempotent(7, (short) 0, sequence, record(NOW, "k", "v")), 3, AppendOrigin.CLIENT, NOW);
            log.writeStaged(NOW);
        }
        fill(".snapshot");
        var third = Batches.idempotent(7, (short) 0, 2, record(NOW, "k", "a longer value that begins a new segment"));
        assertThrows(StorageException.class, () -> {
            for (int sequence = 2; sequence < 6; sequence++) {
                log.stage(
                        Batches.idempotent(7, (short) 0, sequence, record(NOW, "k", "v")), 3, AppendOrigin.CLIENT, NOW);
            }
        });
        assertTrue(log.directory().isOnline());
        assertThrows(StorageException.class, () -> log.writeStaged(NOW));
        free();
        assertEquals(2, log.view().logEndOffset());
        assertInstanceOf(AppendResult.Appended.class, log.stage(third, 3, AppendOrigin.CLIENT, NOW));
        log.writeStaged(NOW);
        assertEquals(3, StoredLogs.batches(log, 0, 10_000).size());
    }

    @Test
    void checkpointsWaitForSpace() throws IOException {
        var log = log();
        append(log, "a");
        log.flush(NOW);
        fill(".tmp");
        store.checkpoint();
        assertTrue(log.directory().isOnline());
        assertFalse(log.directory().reserve().refusesClients());
        append(log, "b");
        // The log must not be truncated if the lowered recovery point cannot be written. Otherwise the next records
        // would count as durable after a crash.
        free();
        log.flush(NOW);
        store.checkpoint();
        assertEquals(1, log.writtenRecoveryPoint());
        fill(".tmp");
        assertThrows(StorageException.class, () -> log.truncateTo(0, NOW));
        assertFalse(log.directory().isOnline());
    }

    /** The truncation must compare with the checkpoint on the disk, not with one that could not be written. */
    @Test
    void aTruncationLowersTheCheckpointOnTheDisk() throws IOException {
        var log = log();
        for (var value : List.of("a", "b", "c")) {
            append(log, value);
        }
        log.flush(NOW);
        store.checkpoint();
        assertEquals(2, log.writtenRecoveryPoint());
        // Simulates a checkpoint that begins during a truncation and finds no space.
        log.state().flusher.truncatedTo(1, 0);
        fill(".tmp");
        store.checkpoint();
        assertTrue(log.directory().isOnline());
        free();
        log.truncateTo(1, NOW);
        assertTrue(new Checkpoints(log.directory()).recoveryPoints().get(log.partition()) <= 1);
    }

    /** Whichever file finds no space, the next start recovers the log, and no record is lost. */
    @ParameterizedTest
    @ValueSource(strings = {".index", ".timeindex", ".snapshot", "leader-epoch-checkpoint.tmp", ".tmp"})
    void withoutSpaceTheShutdownIsNotClean(String suffix) throws IOException {
        var indexed = LogConfig.builder().indexIntervalBytes(0).build();
        var log = store.create(StoredLogs.partition(0), indexed);
        log.startEpoch(3);
        append(log, "a");
        append(log, "b");
        fill(suffix);
        store.close();
        assertTrue(log.directory().isOnline());
        free();
        assertFalse(disk.exists(DIR.resolve(CleanShutdown.FILE)));
        var again = StoredLogs.open(disk, LogConfig.DEFAULTS, DIR);
        var found = again.logs().iterator().next();
        assertEquals(2, StoredLogs.batches(found, 0, 1_000).size());
        assertEquals(3, found.latestEpoch().getAsInt());
        again.close();
        assertTrue(disk.exists(DIR.resolve(CleanShutdown.FILE)));
    }

    @Test
    void withoutSpaceTheShutdownKeepsTheJournal() throws IOException {
        var durable = LogConfig.builder().durability(Durability.FSYNC).build();
        var log = store.create(StoredLogs.partition(0), durable);
        for (int i = 0; i < 3; i++) {
            append(log, "v" + i);
            var commit = store.newGroupCommit();
            commit.add(log);
            commit.run();
        }
        fill("leader-epoch-checkpoint.tmp");
        store.close();
        assertTrue(log.directory().isOnline());
        free();
        var found = StoredLogs.open(disk.crash(new Random(1)), durable, DIR);
        assertEquals(3, found.logs().iterator().next().view().logEndOffset());
    }

    /** The flush has to write the log's leader epochs, which needs space. */
    @Test
    void flushesOfTheMaintenanceThreadWaitForSpace() throws IOException {
        var small = LogConfig.builder().segmentBytes(250).build();
        var log = store.create(StoredLogs.partition(0), small);
        for (int i = 0; i < 5; i++) {
            append(log, "v" + i);
        }
        fill(".tmp");
        store.flushDue();
        assertTrue(log.directory().isOnline());
        assertEquals(0, log.recoveryPoint());
        free();
        store.flushDue();
        assertEquals(log.view().active().baseOffset(), log.recoveryPoint());
        // If an acknowledgement waits for the flush, the same failure takes the directory offline.
        append(log, "last");
        log.startEpoch(7);
        append(log, "with another epoch");
        fill(".tmp");
        assertThrows(StorageException.class, () -> log.flush(NOW));
        assertFalse(log.directory().isOnline());
    }

    @Test
    void aStartAfterACrashNeedsNoSpace() throws IOException {
        var log = log();
        append(log, "a");
        append(log, "b");
        log.flush(NOW);
        store.checkpoint();
        append(log, "c");
        disk = disk.killProcess();
        fill(".tmp");
        var again = StoredLogs.open(disk, LogConfig.DEFAULTS, DIR);
        assertEquals(List.of(), again.offline());
        var found = again.logs().iterator().next();
        assertEquals(3, StoredLogs.batches(found, 0, 1_000).size());
        free();
        append(found, "d");
        again.close();
        assertTrue(disk.exists(DIR.resolve(CleanShutdown.FILE)));
    }

    /**
     * The log has lost durable records. Its recovery point must be lowered, or the next records would count as durable.
     */
    @Test
    void aStartThatFindsLostRecordsNeedsSpace() throws IOException {
        var log = log();
        append(log, "a");
        append(log, "b");
        log.flush(NOW);
        store.checkpoint();
        disk = disk.killProcess();
        for (var name : disk.list(log.path())) {
            if (name.endsWith(".log")) {
                disk.delete(log.path().resolve(name));
            }
        }
        fill(".tmp");
        var again = StoredLogs.open(disk, LogConfig.DEFAULTS, DIR);
        assertEquals(1, again.offline().size());
    }

    @Test
    void aFailedForceTakesTheDirectoryOfflineEvenIfItIsFull() throws IOException {
        var log = log();
        append(log, "a");
        disk.usableBytes(0);
        disk.failWhen((operation, path) ->
                operation.equals("force") && path.toString().endsWith(".tmp"));
        store.checkpoint();
        assertFalse(log.directory().isOnline());
    }

    @Test
    void aLogIsCreatedOnceThereIsSpace() throws IOException {
        disk.usableBytes(0);
        disk.failWhen((operation, path) -> operation.equals("create"));
        assertThrows(StorageException.class, this::log);
        assertEquals(List.of(), store.offline());
        free();
        append(log(), "a");
    }

    /**
     * Renaming may need a block. The files are then deleted at once instead, because the operator deletes the topic to
     * free space.
     */
    @Test
    void aLogIsDeletedWithoutSpaceToRenameIt() throws IOException {
        var log = log();
        append(log, "a");
        disk.usableBytes(0);
        disk.failWhen((operation, path) -> operation.equals("rename"));
        store.delete(log.partition());
        assertEquals(List.of(), store.offline());
        assertFalse(disk.exists(log.path()));
        free();
        append(log(), "b");
        assertEquals(1, log().view().logEndOffset());
    }

    /** If there is no space for a new segment, retention keeps the last segment for now. */
    @ParameterizedTest
    @ValueSource(strings = {".snapshot", ".log", ".index", ".timeindex"})
    void retentionNeedsNoSpace(String suffix) throws IOException {
        var log = store.create(
                StoredLogs.partition(0), LogConfig.builder().segmentBytes(250).build());
        for (int i = 0; i < 10; i++) {
            append(log, "value " + i);
        }
        log.advanceHighWatermark(10);
        fill(suffix);
        assertTrue(log.deleteSegmentsUpTo(10, NOW) > 0);
        assertEquals(List.of(), store.offline());
        free();
        log.deleteSegmentsUpTo(10, NOW);
        assertEquals(10, log.view().logStartOffset());
        append(log, "more");
        assertEquals(1, StoredLogs.batches(log, 10, 1_000).size());
    }
}
