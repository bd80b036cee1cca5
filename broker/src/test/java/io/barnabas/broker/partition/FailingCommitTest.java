package io.barnabas.broker.partition;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiPredicate;

import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.broker.testing.Batches;
import io.barnabas.broker.testing.TestWorkers;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.storage.file.Disk;
import io.barnabas.storage.file.RealDisk;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.AppendResult;
import io.barnabas.storage.log.Durability;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.store.LogStore;
import io.barnabas.storage.store.LogStoreConfig;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks what happens if the end of a drain fails for another reason than the disk. An append must not be acknowledged
 * unless its records are stored, and every append must get a result. The test runs the tasks of threads itself.
 */
class FailingCommitTest {
    private static final LogConfig DURABLE =
            LogConfig.builder().durability(Durability.FSYNC).build();

    @TempDir
    Path logDir;

    private final ArrayDeque<Runnable> threads = new ArrayDeque<>();
    private final List<ErrorCode> outcomes = new ArrayList<>();
    private Executor forcing = threads::add;
    /** Selects the disk operations, by name and path, that throw something other than an IOException. */
    private BiPredicate<String, Path> breaking = (operation, path) -> false;

    private Throwable breakage;
    private LogStore logs;
    private Partitions partitions;

    @BeforeEach
    void open() {
        logs = LogStore.open(
                LogStoreConfig.builder(List.of(logDir), 1, "cluster").build(), disk(), System::currentTimeMillis);
        var workers = TestWorkers.of(logs, threads::add, task -> forcing.execute(task));
        partitions = new Partitions(workers, logs, new Telemetry());
    }

    @AfterEach
    void close() {
        logs.close();
    }

    private Disk disk() {
        var real = new RealDisk();
        return (Disk) Proxy.newProxyInstance(
                Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, (self, method, args) -> {
                    if (args != null && args[0] instanceof Path path && breaking.test(method.getName(), path)) {
                        throw breakage;
                    }
                    try {
                        return method.invoke(real, args);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    /** Makes the next such operation fail, and no later one. */
    private void failNext(String operation, String name, Throwable with) {
        breakage = with;
        breaking = (what, path) -> {
            if (!what.equals(operation) || !path.getFileName().toString().startsWith(name)) {
                return false;
            }
            breaking = (other, otherPath) -> false;
            return true;
        };
    }

    private Partition lead(int number, LogConfig config) {
        partitions.createOrUpdate(
                new TopicIdPartition(new Uuid(1, 2), "t", number), Leadership.ofSingleReplica(1, 0, true), config, 1);
        runAll();
        return partitions.find(new TopicPartition("t", number));
    }

    private void append(Partition partition) {
        append(partition, Batches.of("v"));
    }

    private void append(Partition partition, ByteBuffer batch) {
        partition.worker().execute(() -> {
            var result = partition.append(batch, AppendOrigin.CLIENT, true, System.currentTimeMillis(), outcomes::add);
            if (result instanceof AppendResult.Rejected rejected) {
                outcomes.add(rejected.error());
            }
        });
    }

    private void runAll() {
        while (!threads.isEmpty()) {
            threads.poll().run();
        }
    }

    @Test
    void anErrorInTheJournalFailsTheAppends() {
        var first = lead(0, DURABLE);
        var second = lead(1, DURABLE);
        failNext("openOrCreate", "barnabas-journal-", new OutOfMemoryError("on purpose"));
        append(first);
        append(second);
        runAll();
        assertEquals(List.of(ErrorCode.KAFKA_STORAGE_ERROR, ErrorCode.KAFKA_STORAGE_ERROR), outcomes);
        assertTrue(first.isOffline());
        assertEquals(0, first.log().view().highWatermark());
        append(first);
        runAll();
        assertEquals(ErrorCode.KAFKA_STORAGE_ERROR, outcomes.get(2));
    }

    /** A task that ends the segment, as retention does, writes the staged records before the end of the drain. */
    @Test
    void aReviewOfTheFollowersAcknowledgesNothingBeforeTheJournal() {
        var aloneInSync = new Leadership(1, 0, true, List.of(1, 2), List.of(1), 0);
        partitions.createOrUpdate(new TopicIdPartition(new Uuid(1, 2), "t", 0), aloneInSync, DURABLE, 1);
        runAll();
        var partition = partitions.find(new TopicPartition("t", 0));
        failNext("openOrCreate", "barnabas-journal-", new OutOfMemoryError("on purpose"));
        append(partition);
        partition
                .worker()
                .execute(() -> assertDoesNotThrow(() -> partition.log().skipTo(1, 0)));
        partition.worker().execute(() -> partition.leading().reviewFollowers());
        runAll();
        assertEquals(List.of(ErrorCode.KAFKA_STORAGE_ERROR), outcomes);
        assertEquals(0, partition.log().view().highWatermark());
    }

    /** The flush of records that are not in the journal fails. The commit continues because of another partition. */
    @Test
    void aFailedFlushFailsTheAppends() {
        var first = lead(0, LogConfig.DEFAULTS);
        append(first);
        runAll();
        outcomes.clear();
        first = lead(0, DURABLE);
        var second = lead(1, DURABLE);
        failNext("forceDirectory", "t-0", new IllegalStateException("on purpose"));
        append(first);
        append(second);
        runAll();
        assertEquals(List.of(ErrorCode.KAFKA_STORAGE_ERROR, ErrorCode.KAFKA_STORAGE_ERROR), outcomes);
        assertTrue(first.isOffline());
    }

    @Test
    void anUnexpectedExceptionInAWriteFailsTheAppends() {
        var partition = lead(0, LogConfig.DEFAULTS);
        failNext("openOrCreate", "partition.metadata", new IllegalStateException("on purpose"));
        append(partition);
        runAll();
        assertEquals(List.of(ErrorCode.KAFKA_STORAGE_ERROR), outcomes);
        assertTrue(partition.isOffline());
    }

    /** The log directory stays online, so the producer sends the batch again, and it is a duplicate. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDuplicateIsAcknowledgedOnlyWhenItIsDurable(boolean journal) {
        var partition =
                lead(0, journal ? DURABLE : LogConfig.builder().flushMessages(1).build());
        breakage = new FileSystemException("a file", null, "Too many open files");
        breaking = (operation, path) -> operation.equals("openOrCreate")
                && (path.endsWith("barnabas-journal-0") || path.endsWith("leader-epoch-checkpoint.tmp"));
        append(partition, Batches.idempotent(5, 0, 0, "v"));
        runAll();
        append(partition, Batches.idempotent(5, 0, 0, "v"));
        runAll();
        assertEquals(List.of(ErrorCode.KAFKA_STORAGE_ERROR, ErrorCode.KAFKA_STORAGE_ERROR), outcomes);
        assertFalse(partition.isOffline());
        breaking = (operation, path) -> false;
        append(partition, Batches.idempotent(5, 0, 0, "v"));
        runAll();
        assertEquals(ErrorCode.NONE, outcomes.get(2));
        assertEquals(1, partition.log().recoveryPoint());
    }

    @Test
    void theWorkerCommitsItselfIfNoOtherThreadCan() {
        var partition = lead(0, DURABLE);
        forcing = task -> {
            forcing = threads::add;
            throw new OutOfMemoryError("unable to create native thread: on purpose");
        };
        append(partition);
        // assertThrows cannot be used, because it rethrows this error.
        try {
            runAll();
        } catch (OutOfMemoryError e) {
            outcomes.add(ErrorCode.UNKNOWN_SERVER_ERROR);
        }
        append(partition);
        runAll();
        assertEquals(List.of(ErrorCode.NONE, ErrorCode.NONE), outcomes);
        assertFalse(partition.isOffline());
    }

    /** If another thread runs the task after all, it must not commit again. */
    @Test
    void aCommitRunsOnce() {
        var partition = lead(0, DURABLE);
        forcing = task -> {
            forcing = threads::add;
            threads.add(task);
            throw new IllegalStateException("on purpose");
        };
        append(partition);
        try {
            runAll();
        } catch (IllegalStateException e) {
            outcomes.add(ErrorCode.UNKNOWN_SERVER_ERROR);
        }
        append(partition);
        runAll();
        assertEquals(List.of(ErrorCode.NONE, ErrorCode.NONE), outcomes);
    }
}
