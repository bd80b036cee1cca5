package io.barnabas.storage.store;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;

import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.file.SimulatedDisk;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.testing.Wait;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Creates logs while a checkpoint stalls in the first of two log directories. Each has one log before. */
class StalledDirectoryTest {
    private static final Path A = Path.of("/a");
    private static final Path B = Path.of("/b");

    private final AtomicLong nowMs = new AtomicLong(1_000_000);
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final List<Thread> threads = new ArrayList<>();
    private LogStore store;
    private LogDirectory stalled;
    private LogDirectory healthy;

    @BeforeEach
    void stall() throws IOException {
        var disk = new SimulatedDisk();
        store = LogStore.open(StoredLogs.config(LogConfig.DEFAULTS, A, B), disk, nowMs::get);
        stalled = store.create(StoredLogs.partition(0), LogConfig.DEFAULTS).directory();
        healthy = store.create(StoredLogs.partition(1), LogConfig.DEFAULTS).directory();
        disk.failWhen((operation, path) -> {
            if (operation.equals("write") && path.startsWith(A)) {
                released.join();
            }
            return false;
        });
        runUntilItWaits(() -> store.checkpoint(stalled));
    }

    @AfterEach
    void stop() throws InterruptedException {
        released.complete(null);
        for (var thread : threads) {
            thread.join();
        }
        store.close();
    }

    @Test
    void onlyTheFirstNewLogWaitsForTheStalledDirectory() throws Exception {
        var first = create(2);
        var queued = create(3);
        nowMs.addAndGet(2_000);
        assertSame(healthy, await(queued).directory());
        // Although the stalled directory has fewer partitions.
        for (int i = 4; i < 8; i++) {
            assertSame(healthy, await(create(i)).directory());
        }
        assertFalse(first.isDone());

        released.complete(null);
        assertSame(stalled, await(first).directory());
        assertSame(stalled, await(create(8)).directory());
    }

    @Test
    void aLogThatIsRequestedElsewhereDoesNotWait() throws Exception {
        var first = create(2);
        assertTrue(store.prefer(StoredLogs.partition(3).topicPartition(), healthy));
        assertSame(healthy, await(create(3)).directory());
        assertFalse(first.isDone());
    }

    @Test
    void aStallOverridesNeitherARequestNorACordon() throws Exception {
        var first = create(2);
        nowMs.addAndGet(2_000);
        assertTrue(store.prefer(StoredLogs.partition(3).topicPartition(), stalled));
        var requested = create(3);
        healthy.cordon(true);
        var any = create(4);

        released.complete(null);
        for (var log : List.of(first, requested, any)) {
            assertSame(stalled, await(log).directory());
        }
    }

    @Test
    void aPartitionGetsOnlyOneLog() throws Exception {
        var first = create(2);
        nowMs.addAndGet(2_000);
        var again = create(2);
        released.complete(null);
        assertSame(await(first), await(again));
    }

    @Test
    void aShortDelayKeepsTheDirectoriesBalanced() throws Exception {
        var logs = new ArrayList<FutureTask<PartitionLog>>();
        for (int i = 2; i < 10; i++) {
            logs.add(create(i));
        }
        released.complete(null);
        for (var log : logs) {
            await(log);
        }
        assertEquals(5, stalled.partitions().get());
        assertEquals(5, healthy.partitions().get());
    }

    private FutureTask<PartitionLog> create(int partition) {
        var log = new FutureTask<>(() -> store.create(StoredLogs.partition(partition), LogConfig.DEFAULTS));
        runUntilItWaits(log);
        return log;
    }

    private void runUntilItWaits(Runnable task) {
        var thread = new Thread(task);
        threads.add(thread);
        thread.start();
        Wait.until(() -> thread.getState() != Thread.State.RUNNABLE);
    }

    private static PartitionLog await(FutureTask<PartitionLog> log) throws Exception {
        Wait.until(log::isDone);
        return log.get();
    }
}
