package io.barnabas.storage.store;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

import io.barnabas.storage.file.SimulatedDisk;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.Batches;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.testing.Wait;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

/** A range such as "0-2" counts in steps of the disk. */
class LogWritebackTest {
    private static final long NOW = 1_000_000;

    private final SimulatedDisk disk = new SimulatedDisk();
    private final int step = disk.writebackStepBytes();
    private final LogStore store = StoredLogs.open(disk, LogConfig.DEFAULTS, Path.of("/a"), Path.of("/b"));
    private PartitionLog log;

    @BeforeEach
    void create() throws StorageException {
        log = store.create(StoredLogs.partition(0), LogConfig.DEFAULTS);
    }

    @AfterEach
    void close() {
        store.abandon();
    }

    private void growBeyond(int steps) throws StorageException {
        while (log.view().active().sizeBytes() <= steps * step) {
            append();
        }
    }

    private void append() throws StorageException {
        StoredLogs.append(log, Batches.of(Batches.record(NOW, "k", "v")), 0, AppendOrigin.CLIENT, NOW);
    }

    private List<String> writeBack() {
        var ranges = new ArrayList<String>();
        disk.whenWrittenBack((from, to) -> ranges.add(from / step + "-" + Math.floorDiv(to + step - 1, step)));
        for (var directory : store.directories()) {
            while (!directory.awaitingWriteback().isEmpty()) {
                directory.awaitingWriteback().remove().run();
            }
        }
        return ranges;
    }

    @Test
    void writesEachWholeStepOnceAndKeepsTheRecoveryPoint() throws StorageException {
        growBeyond(0);
        assertEquals(List.of(), writeBack());
        growBeyond(2);
        assertEquals(List.of("0-2"), writeBack());
        growBeyond(3);
        assertEquals(List.of("2-3"), writeBack());
        assertEquals(0, log.recoveryPoint());
    }

    @Test
    void aBacklogIsQueuedOnceAndWrittenInPieces() throws StorageException {
        growBeyond(40);
        assertEquals(1, log.directory().awaitingWriteback().size());
        assertEquals(List.of("0-16", "16-32", "32-40"), writeBack());
    }

    @Test
    void beginsAgainInANewSegment() throws StorageException {
        growBeyond(3);
        assertEquals(List.of("0-3"), writeBack());
        log.skipTo(log.view().logEndOffset(), NOW);
        growBeyond(1);
        assertEquals(List.of("0-1"), writeBack());
    }

    @Test
    void followsATruncation() throws StorageException {
        growBeyond(3);
        assertEquals(List.of("0-3"), writeBack());
        growBeyond(5);
        log.truncateTo(1, NOW);
        growBeyond(2);
        assertEquals(List.of("0-2"), writeBack());
    }

    @Test
    void leavesTheSuccessorOfADeletedLogAlone() throws StorageException {
        growBeyond(3);
        store.delete(log.partition());
        create();
        growBeyond(1);
        assertEquals(List.of("0-1"), writeBack());
    }

    @Test
    void continuesAfterAMoveToAnotherDirectory() throws Exception {
        growBeyond(3);
        var move = store.move(log, StoredLogs.otherDirectory(store, log));
        while (move.copy(100_000, NOW) > 0) {}
        move.prepare(NOW);
        log = move.swap(NOW);
        growBeyond(1);
        assertEquals(List.of("0-1"), writeBack());
    }

    @Test
    void sparesALogThatIsForcedAnyway() throws StorageException {
        log.reconfigure(LogConfig.builder().flushMessages(1).build());
        growBeyond(3);
        assertEquals(List.of(), writeBack());
    }

    @Test
    void theRollOfACompactedLogLearnsOfAFailureBesideIt() throws StorageException {
        log.reconfigure(LogConfig.builder().compact(true).build());
        growBeyond(1);
        log.reconfigure(LogConfig.builder().compact(true).segmentBytes(step).build());
        var roll = new FutureTask<>(() -> {
            append();
            return null;
        });
        var owner = new Thread(roll);
        disk.failWhen((operation, path) -> {
            boolean isWriteback = operation.equals("force") && owner.getState() == Thread.State.NEW;
            if (isWriteback) {
                owner.start();
                Wait.until(() -> roll.isDone() || owner.getState() == Thread.State.BLOCKED);
            }
            return isWriteback;
        });

        assertEquals(List.of(), writeBack());
        assertInstanceOf(
                StorageException.class,
                assertThrows(ExecutionException.class, roll::get).getCause());
    }

    @Test
    void noFlushSucceedsAfterAFailure() throws StorageException {
        growBeyond(1);
        disk.failWhen((operation, path) -> operation.equals("force"));
        assertEquals(List.of(), writeBack());
        disk.failWhen((operation, path) -> false);

        assertFalse(log.directory().isOnline());
        assertThrows(StorageException.class, () -> log.flushUnlessFull(NOW));
    }
}
