package io.barnabas.storage.store;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import java.util.logging.Logger;

import com.sun.management.ThreadMXBean;
import io.barnabas.harness.SeedRange;
import io.barnabas.harness.TestSize;
import io.barnabas.storage.checkpoint.CleanShutdown;
import io.barnabas.storage.epoch.LeaderEpochs;
import io.barnabas.storage.file.RealDisk;
import io.barnabas.storage.file.SimulatedDisk;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.Batches;
import io.barnabas.storage.log.LogConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What each partition costs when a store stops, starts, writes and deletes, by counts. */
class ManyPartitionsTest {
    private static final Path DIRECTORY = Path.of("/logs");
    private static final int PARTITIONS = 20;
    private static final LogConfig CONFIG =
            LogConfig.builder().indexIntervalBytes(100).build();

    private record Call(String operation, Path path) {}

    private final Queue<Call> calls = new ConcurrentLinkedQueue<>();
    private SimulatedDisk disk = new SimulatedDisk();
    private long nowMs = 1_000_000;
    private int bulkFlushLogs = Integer.MAX_VALUE;

    private LogStore open() {
        disk.failWhen((operation, path) -> {
            calls.add(new Call(operation, path));
            return false;
        });
        var config = StoredLogs.builder(CONFIG, DIRECTORY)
                .maxOpenFiles(4 * PARTITIONS)
                .recoveryThreadsPerDir(1)
                .bulkFlushLogs(bulkFlushLogs)
                .build();
        return LogStore.open(config, disk, () -> nowMs);
    }

    private ByteBuffer batch() {
        return Batches.of(Batches.record(nowMs++, "key", "value"));
    }

    private void writeToAll(LogStore store, int partitions, int leaderEpoch) throws IOException {
        for (int i = 0; i < partitions; i++) {
            var log = store.create(StoredLogs.partition(i), CONFIG);
            StoredLogs.append(log, batch(), leaderEpoch, AppendOrigin.CLIENT, nowMs);
        }
    }

    private LogStore restartedAfterWrites() throws IOException {
        try (var store = open()) {
            writeToAll(store, PARTITIONS, 0);
        }
        return open();
    }

    /** The names of the files that one partition has used in this way, sorted. */
    private List<String> ofOnePartition(String operation) {
        return calls.stream()
                .filter(call ->
                        call.operation().equals(operation) && call.path().startsWith("/logs/topic-7"))
                .map(call -> String.valueOf(call.path().getFileName()).replaceFirst("^0+", ""))
                .sorted()
                .toList();
    }

    @Test
    void aStopWithoutWritesTouchesNoPartition() throws IOException {
        var store = restartedAfterWrites();
        store.logs().forEach(log -> log.startEpoch(1));
        calls.clear();
        store.close();
        assertEquals(
                List.of(),
                calls.stream()
                        .filter(call -> call.path().toString().contains("topic-"))
                        .toList());
    }

    @Test
    void aStopForcesEachChangedFileOnce() throws IOException {
        var store = open();
        writeToAll(store, PARTITIONS, 0);
        calls.clear();
        store.close();
        assertEquals(
                List.of(".log", ".timeindex", "leader-epoch-checkpoint.tmp", "partition.metadata", "topic-7"),
                ofOnePartition("force"));
        long ofAll = calls.stream().filter(new Call("force", DIRECTORY)::equals).count();
        assertTrue(ofAll < PARTITIONS / 2, ofAll + " fsyncs of the log directory");

        store = open();
        writeToAll(store, PARTITIONS, 0);
        calls.clear();
        store.close();
        assertEquals(List.of(".log", ".timeindex"), ofOnePartition("force"));
    }

    @Test
    void aPartitionThatIsCreatedAfterAnFsyncOfTheLogDirectoryGetsAnotherOne() throws IOException {
        for (int seed = 0; seed < 10; seed++) {
            disk = new SimulatedDisk();
            var store = open();
            for (int i = 0; i < 3; i++) {
                writeToAll(store, i + 1, 0);
                StoredLogs.log(store, i).flush(nowMs);
            }
            disk = disk.crash(new Random(seed));
            try (var restarted = open()) {
                assertEquals(1, StoredLogs.log(restarted, 2).view().logEndOffset());
            }
        }
    }

    /** Before some of the stops the process was killed, so that the page cache has more than the disk. */
    @ParameterizedTest
    @ValueSource(ints = {1, Integer.MAX_VALUE})
    @Tag("slow")
    void aPowerLossAfterAStopLosesNothing(int minLogs) throws IOException {
        bulkFlushLogs = minLogs;
        for (long seed : SeedRange.of(0, TestSize.of(100, 20)).stream().toArray()) {
            var random = new Random(seed);
            disk = new SimulatedDisk();
            var epochs = new ArrayList<Integer>();
            var timestamps = new ArrayList<Long>();
            for (int epoch = 0; epoch < 12; epoch++) {
                var store = open();
                var log = store.create(StoredLogs.partition(0), CONFIG);
                assertEquals(epochs.size(), log.view().logEndOffset(), "seed " + seed);
                for (int offset = 0; offset < epochs.size(); offset++) {
                    assertEquals(OptionalInt.of(epochs.get(offset)), log.epochAt(offset), "seed " + seed);
                    assertEquals(
                            offset,
                            log.offsetForTimestamp(timestamps.get(offset)).offset(),
                            "seed " + seed);
                }
                if (random.nextInt(4) == 0) {
                    int end = random.nextInt(epochs.size() + 1);
                    log.truncateTo(end, nowMs);
                    epochs.subList(end, epochs.size()).clear();
                    timestamps.subList(end, timestamps.size()).clear();
                }
                log.startEpoch(epoch);
                for (int i = random.nextInt(3) * random.nextInt(4); i > 0; i--) {
                    epochs.add(epoch);
                    timestamps.add(nowMs);
                    writeToAll(store, 1, epoch);
                }
                if (random.nextInt(4) == 0) {
                    log.flush(nowMs);
                }
                if (random.nextInt(3) == 0) {
                    disk = disk.killProcess();
                } else {
                    store.close();
                    disk = disk.crash(random);
                }
            }
        }
    }

    @Test
    void aCleanStartListsAPartitionOnceAndChangesNothing() throws IOException {
        restartedAfterWrites().close();
        calls.clear();
        open().abandon();
        assertEquals(
                1, ofOnePartition("read").stream().filter("topic-7"::equals).count());
        for (var operation : List.of("create", "write", "truncate", "force", "rename", "delete")) {
            assertEquals(List.of(), ofOnePartition(operation), operation);
        }
    }

    @Test
    void aStopOfManyChangedLogsForcesOnlyTheirRecordsOneByOne() throws IOException {
        bulkFlushLogs = PARTITIONS;
        var store = open();
        writeToAll(store, PARTITIONS, 0);
        store.close();
        assertEquals(List.of(".log"), ofOnePartition("force"));
        assertEquals(
                2, calls.stream().filter(new Call("sync", DIRECTORY)::equals).count());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aStopForcesEachFileIfASyncOfTheFileSystemFails(int failing) throws IOException {
        bulkFlushLogs = PARTITIONS;
        var store = open();
        writeToAll(store, PARTITIONS, 0);
        var syncs = new AtomicInteger();
        disk.failWhen((operation, path) -> {
            calls.add(new Call(operation, path));
            return operation.equals("sync") && syncs.incrementAndGet() == failing;
        });
        store.close();
        assertEquals(
                List.of(".log", ".timeindex", "leader-epoch-checkpoint.tmp", "partition.metadata", "topic-7"),
                ofOnePartition("force"));
        assertTrue(disk.exists(DIRECTORY.resolve(CleanShutdown.FILE)));
    }

    @Test
    void aBulkFlushMakesTheSameFilesDurableAsAnOrdinaryStop() throws IOException {
        stopInSecondEpoch(Integer.MAX_VALUE);
        var expected = filesOfFirstPartition();
        bulkFlushLogs = 1;
        for (int seed = 0; seed < 10; seed++) {
            stopInSecondEpoch(Integer.MAX_VALUE);
            disk = disk.crash(new Random(seed));
            assertEquals(expected, filesOfFirstPartition());
        }
    }

    @Test
    @Tag("slow")
    void aPowerLossAtAnyStepOfABulkFlushIsRecovered() throws IOException {
        bulkFlushLogs = 1;
        var random = new Random(1);
        boolean isClean = false;
        for (int steps = 0; !isClean; steps++) {
            stopInSecondEpoch(steps);
            disk = disk.crash(random);
            isClean = disk.exists(DIRECTORY.resolve(CleanShutdown.FILE));
            // Kafka would not start with a torn file.
            assertTrue(LeaderEpochs.load(disk, DIRECTORY.resolve("topic-0")).size() > 0, "step " + steps);
            try (var store = open()) {
                var log = StoredLogs.log(store, 0);
                int last = (int) log.view().logEndOffset() - 1;
                assertTrue(last == 1 || (last == 0 && !isClean), "step " + steps);
                assertEquals(OptionalInt.of(last), log.epochAt(last), "step " + steps);
                assertEquals(last, log.offsetOfMaxTimestamp().offset(), "step " + steps);
            }
        }
    }

    /** @param steps how many operations of the last stop reach the disk */
    private void stopInSecondEpoch(int steps) throws IOException {
        disk = new SimulatedDisk();
        nowMs = 1_000_000;
        try (var store = open()) {
            writeToAll(store, 1, 0);
        }
        try (var store = open()) {
            writeToAll(store, 2, 1);
            var done = new AtomicInteger();
            disk.failWhen((operation, path) -> done.incrementAndGet() > steps);
        }
    }

    private List<String> filesOfFirstPartition() throws IOException {
        var directory = DIRECTORY.resolve("topic-0");
        var files = new ArrayList<String>();
        for (var name : disk.list(directory)) {
            files.add(name + Arrays.toString(disk.readAll(directory.resolve(name))));
        }
        return files;
    }

    @Test
    void unusedPartitionsCostNoDescriptorAndNoPeriodicCall() throws IOException {
        try (var store = restartedAfterWrites()) {
            calls.clear();
            assertEquals(Set.of(), store.directories().get(0).awaitingFlush());
            store.flushDue();
            for (var log : store.logs()) {
                assertEquals(0, log.deletableUpTo(nowMs));
            }
            assertEquals(List.of(), List.copyOf(calls));
            assertEquals(0, store.openFiles());
        }
    }

    @Test
    void checksBeforeFlushMsHasPassedDoNotPostponeTheFlush() throws IOException {
        try (var store = open()) {
            writeToAll(store, 2, 0);
            var log = StoredLogs.log(store, 0);
            log.reconfigure(LogConfig.builder().flushMs(5_000).build());
            for (int flushed = 0; flushed < 2; flushed++) {
                for (int second = 0; second < 5; second++) {
                    assertEquals(flushed, log.recoveryPoint());
                    nowMs += 1_000;
                    store.flushDue();
                }
                assertEquals(flushed + 1, log.recoveryPoint());
                assertEquals(Set.of(), log.directory().awaitingFlush());
                writeToAll(store, 2, 0);
            }
        }
    }

    @Test
    void aLongStopLogsItsProgress() throws IOException {
        var store = open();
        writeToAll(store, PARTITIONS, 0);
        disk.failWhen((operation, path) -> {
            if (operation.equals("force") && path.toString().endsWith(".log")) {
                nowMs += 100;
            }
            return false;
        });
        var lines = new ArrayList<String>();
        var logger = Logger.getLogger(ClosingProgress.class.getName());
        logger.setLevel(Level.INFO);
        logger.setFilter(line -> lines.add(line.getMessage()));
        try {
            store.close();
        } finally {
            logger.setFilter(null);
            logger.setLevel(null);
        }
        assertEquals(
                List.of(
                        "Closing /logs: 10 of 20 partitions are on the disk",
                        "Closing /logs: 20 of 20 partitions are on the disk"),
                lines);
    }

    @Test
    void writesToPartitionsInTurnMakeOneCallEach() throws IOException {
        try (var store = open()) {
            writeToAll(store, PARTITIONS, 0);
            calls.clear();
            for (int round = 0; round < 50; round++) {
                writeToAll(store, PARTITIONS, 0);
            }
            assertEquals(50 * PARTITIONS, calls.size());
        }
    }

    @Test
    void writesToPartitionsInTurnAllocateLittle(@TempDir Path directory) throws IOException {
        var config =
                StoredLogs.builder(CONFIG, directory).maxOpenFiles(PARTITIONS).build();
        var store = LogStore.open(config, new RealDisk(), () -> nowMs);
        writeToAll(store, PARTITIONS, 0);
        var logs = List.copyOf(store.logs());
        var batch = batch();
        int rounds = 200;
        long before = allocatedBytes();
        for (int round = 0; round < rounds; round++) {
            for (var log : logs) {
                log.stage(batch.rewind().putLong(0, 0), 0, AppendOrigin.CLIENT, nowMs);
                log.writeStaged(nowMs);
            }
        }
        long each = (allocatedBytes() - before) / ((long) rounds * PARTITIONS);
        assertEquals(rounds + 1, logs.get(0).view().logEndOffset());
        store.abandon();
        assertTrue(each < 400, each + " bytes for each write");
    }

    @Test
    void deletingTenTimesThePartitionsAllocatesAboutTenTimesAsMuch() throws IOException {
        // The first deletion also loads classes.
        bytesToDelete(1);
        long few = bytesToDelete(100);
        long many = bytesToDelete(1_000);
        assertTrue(many < 15 * few, few + " and " + many + " bytes");
    }

    private long bytesToDelete(int partitions) throws IOException {
        disk = new SimulatedDisk();
        try (var store = open()) {
            writeToAll(store, partitions, 0);
            long before = allocatedBytes();
            for (int i = 0; i < partitions; i++) {
                store.delete(StoredLogs.partition(i).topicPartition());
            }
            nowMs += CONFIG.fileDeleteDelayMs();
            store.deleteDue();
            long bytes = allocatedBytes() - before;
            assertTrue(disk.list(DIRECTORY).stream().noneMatch(name -> name.startsWith("topic-")));
            return bytes;
        }
    }

    private static long allocatedBytes() {
        return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getCurrentThreadAllocatedBytes();
    }
}
