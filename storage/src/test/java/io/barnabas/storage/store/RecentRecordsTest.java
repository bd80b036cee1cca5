package io.barnabas.storage.store;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

import com.sun.management.ThreadMXBean;
import io.barnabas.harness.SeedRange;
import io.barnabas.protocol.wire.Chunk;
import io.barnabas.storage.compaction.CompactionSettings;
import io.barnabas.storage.compaction.Compactor;
import io.barnabas.storage.file.SimulatedDisk;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.Batches;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.log.ReadIsolation;
import io.barnabas.storage.log.ReadResult;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Responses get recent records from memory, and always the same bytes as from the file. */
class RecentRecordsTest {
    private static final SeedRange SEEDS = SeedRange.of(1, 10);
    private static final long NOW = 1_000_000;
    private static final LogConfig COMPACTED = LogConfig.builder()
            .compact(true)
            .segmentBytes(100_000)
            .minCleanableDirtyRatio(0.01)
            .build();

    private final SimulatedDisk disk = new SimulatedDisk();
    private final LogStore store = LogStore.open(
            StoredLogs.builder(COMPACTED, Path.of("/a"), Path.of("/b"))
                    .maxOpenFiles(100)
                    .build(),
            disk,
            () -> NOW);
    private final Compactor compactor = new Compactor(
            store, () -> List.copyOf(store.logs()), (log, task) -> task.run(), CompactionSettings.DEFAULT, () -> NOW);
    private final Random random = new Random(0);
    private boolean writesFail;
    private int fileReads;
    private int rangesFromMemory;

    RecentRecordsTest() {
        disk.failWhen((operation, path) -> {
            fileReads += operation.equals("read") ? 1 : 0;
            return writesFail && operation.equals("write") && path.toString().endsWith(".log");
        });
    }

    @AfterEach
    void close() {
        store.abandon();
    }

    private void append(PartitionLog log, int batches, int valueBytes) throws StorageException {
        for (int i = 0; i < batches; i++) {
            var value = Integer.toString(1_000_000 + random.nextInt(9_000_000)).repeat(valueBytes / 7);
            log.stage(Batches.of(Batches.record(NOW, "k" + random.nextInt(9), value)), 0, AppendOrigin.CLIENT, NOW);
        }
        log.writeStaged(NOW);
        log.advanceHighWatermark(log.view().logEndOffset());
    }

    private static ReadResult fetch(PartitionLog log, long offset, ReadIsolation isolation) throws StorageException {
        return log.readForResponse(offset, 1 << 20, 1 << 20, isolation, true);
    }

    private static List<Chunk> fetchLast(PartitionLog log, int records) throws StorageException {
        return fetch(log, log.view().logEndOffset() - records, ReadIsolation.LOG_END)
                .records()
                .chunks();
    }

    /** Reads a range in pieces, as a connection does. After a truncation, it may end early. */
    private void compareWithFile(Chunk chunk) throws IOException {
        var range = (Chunk.FileRange) chunk;
        var inFile = ByteBuffer.allocate(range.sizeBytes());
        range.source().channel().read(inFile, range.position());
        var sent = ByteBuffer.allocate(range.sizeBytes());
        int before = fileReads;
        for (int bytes = 1; bytes > 0 && sent.position() < sent.capacity(); ) {
            sent.limit(Math.min(sent.capacity(), sent.position() + 1 + random.nextInt(10_000)));
            bytes = range.source().read(sent, range.position() + sent.position());
        }
        assertEquals(inFile.flip(), sent.flip());
        rangesFromMemory += fileReads == before ? 1 : 0;
    }

    private void send(Chunk chunk) throws IOException {
        compareWithFile(chunk);
        ((Chunk.FileRange) chunk).source().release();
    }

    @Test
    void currentReadersOfManyPartitionsReadOnlyTheFirstBatchFromTheFile() throws IOException {
        var logs = new ArrayList<PartitionLog>();
        for (int i = 0; i < 60; i++) {
            logs.add(store.create(StoredLogs.partition(i), LogConfig.DEFAULTS));
        }
        for (int round = 0; round < 10; round++) {
            for (var log : logs) {
                append(log, 1, 1_000);
            }
            for (var log : logs) {
                send(fetchLast(log, 1).get(0));
            }
        }
        assertEquals(9 * 60, rangesFromMemory);
    }

    @Test
    void aFailedDirectoryServesNothingFromMemory() throws IOException {
        var log = store.create(StoredLogs.partition(0), LogConfig.DEFAULTS);
        append(log, 1, 100);
        send(fetchLast(log, 1).get(0));
        append(log, 1, 100);
        writesFail = true;
        assertThrows(StorageException.class, () -> append(log, 1, 100));
        assertThrows(StorageException.class, () -> fetchLast(log, 1));
    }

    @Test
    void aReadThatFindsNothingAllocatesNothing() throws IOException {
        var log = store.create(StoredLogs.partition(0), LogConfig.DEFAULTS);
        append(log, 1, 100);
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 10; i++) {
            long before = threads.getCurrentThreadAllocatedBytes();
            var ofFollower = fetch(log, 1, ReadIsolation.LOG_END);
            var committed = fetch(log, 1, ReadIsolation.COMMITTED);
            least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
            assertNull(ofFollower.abortedTransactions());
            assertEquals(List.of(), committed.abortedTransactions());
        }
        assertEquals(0, least);
    }

    @Test
    void responsesEqualTheFileWhateverHappensWhileTheyWait() {
        for (long seed : SEEDS.stream().toArray()) {
            var run = new RecentRecordsTest();
            try {
                run.changeAndRead(seed);
            } catch (Exception | AssertionError e) {
                throw new AssertionError("Failed with seed " + seed, e);
            } finally {
                run.close();
            }
        }
    }

    private void changeAndRead(long seed) throws Exception {
        random.setSeed(seed);
        store.create(StoredLogs.partition(0), COMPACTED);
        store.create(StoredLogs.partition(1), COMPACTED);
        var waiting = new ArrayList<Chunk>();
        for (int step = 0; step < 200; step++) {
            int partition = random.nextInt(2);
            change(StoredLogs.log(store, partition));
            waiting.addAll(fetchLast(StoredLogs.log(store, partition), random.nextInt(5)));
            for (var chunk : waiting) {
                compareWithFile(chunk);
            }
            if (waiting.size() > 3) {
                send(waiting.remove(random.nextInt(waiting.size())));
            }
        }
        assertTrue(rangesFromMemory > 0);
    }

    private void change(PartitionLog log) throws Exception {
        long nearEnd = Math.max(0, log.view().logEndOffset() - random.nextInt(4));
        switch (random.nextInt(40)) {
            case 0, 1, 2 -> log.truncateTo(nearEnd, NOW);
            case 3 -> log.truncateFullyAndStartAt(nearEnd, NOW);
            case 4 -> log.deleteSegmentsUpTo(nearEnd, NOW);
            case 5, 6 -> compactor.compactDirtiest();
            case 7 -> {
                store.delete(log.partition());
                store.create(log.topicIdPartition(), COMPACTED);
            }
            case 8 -> appendToFullDisk(log);
            case 9 -> move(log);
            case 10, 11 -> append(log, 1, 70_000);
            default -> append(log, 1 + random.nextInt(3), random.nextInt(5_000));
        }
    }

    private void appendToFullDisk(PartitionLog log) {
        disk.usableBytes(0);
        writesFail = true;
        assertThrows(StorageException.class, () -> append(log, 1, 3_000));
        writesFail = false;
        disk.usableBytes(1L << 40);
        store.checkSpace();
    }

    private void move(PartitionLog log) throws Exception {
        var move = store.move(log, StoredLogs.otherDirectory(store, log));
        while (move.copy(100_000, NOW) > 0) {}
        move.prepare(NOW);
        assertTrue(move.swap(NOW).directory() != log.directory());
    }
}
