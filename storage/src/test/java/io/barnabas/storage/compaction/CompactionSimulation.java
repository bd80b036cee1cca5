package io.barnabas.storage.compaction;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import java.util.logging.Logger;

import io.barnabas.harness.NewSeeds;
import io.barnabas.harness.SeedRange;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.storage.file.SimulatedDisk;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.file.Throttle;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.AppendResult;
import io.barnabas.storage.log.Batches;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.runtime.Clock;
import io.barnabas.storage.store.LogStore;
import io.barnabas.storage.store.StoredLogs;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Writes random records, compacts the log, makes the disk fail during compactions, kills the process and cuts the
 * power. After every restart, each key must have its latest value, all remaining records must have their old offsets,
 * and the log must recognise the producers' last batches as duplicates.
 *
 * <p>Run more seeds with {@code -Dseeds=N}, a single one with {@code -Dseed=N}.
 */
@Tag("suite-simulations")
@Tag("slow")
class CompactionSimulation {
    /** A strong reference. Without it, the logger could be collected and lose its level. */
    private static final Logger QUIET = Logger.getLogger("io.barnabas.storage");

    private static final Path DIR = Path.of("/data");
    private static final int STEPS = 100;
    private static final int KEYS = 12;
    private static final int LOADED_KEYS = 4;
    private static final long DELETE_RETENTION_MS = 3_000;

    @AfterAll
    static void restoreLogging() {
        QUIET.setLevel(null);
    }

    @Test
    void everyKeyKeepsItsLatestValue() {
        run(SeedRange.of(1, 30));
    }

    @Test
    @Tag("long")
    void everyKeyKeepsItsLatestValueForMoreSeeds() {
        run(SeedRange.of(1, 300));
    }

    @Test
    @Tag("long")
    void everyKeyKeepsItsLatestValueForManySeeds() {
        NewSeeds.run(300, seeds -> run(seeds));
    }

    private static void run(SeedRange range) {
        QUIET.setLevel(SeedRange.isOneChosen() ? null : Level.OFF);
        int seeds = range.count();
        long swaps = 0;
        long cutShort = 0;
        for (long seed = range.first(); seed < range.end(); seed++) {
            var run = new Run(seed);
            try {
                run.run();
            } catch (Throwable e) {
                throw new AssertionError("Failed with seed " + seed, e);
            }
            swaps += run.compactions;
            cutShort += run.cutShort;
        }
        assertTrue(
                SeedRange.isOneChosen() || swaps > seeds && cutShort > seeds / 4,
                swaps + " compactions succeeded, " + cutShort + " failed");
    }

    private static final class Run {
        final Random random;
        final LogConfig config;
        final WrittenBatches written = new WrittenBatches();
        SimulatedDisk disk = new SimulatedDisk();
        LogStore store;
        long flushed;
        long nowMs = 1_000_000;
        boolean breaking;
        /** The highest high watermark at the start of a compaction. */
        long compactedUpTo;

        int compactions;
        int cutShort;

        Run(long seed) {
            random = new Random(seed);
            config = LogConfig.builder()
                    .segmentBytes(700 + random.nextInt(2_000))
                    .indexIntervalBytes(random.nextInt(300))
                    .deleteRetentionMs(DELETE_RETENTION_MS)
                    .fileDeleteDelayMs(random.nextBoolean() ? 0 : 2_000)
                    .minCleanableDirtyRatio(0)
                    .compact(true)
                    .delete(false)
                    .build();
        }

        /** The store gets only the broker's default configs, as at a real start. */
        void open() {
            store = LogStore.open(StoredLogs.config(LogConfig.DEFAULTS, DIR), disk, () -> nowMs);
        }

        PartitionLog log() throws StorageException {
            var log = store.create(StoredLogs.partition(0), config);
            log.reconfigure(config);
            return log;
        }

        void run() throws Exception {
            open();
            for (int step = 0; step < STEPS; step++) {
                nowMs += random.nextInt(400);
                try {
                    step();
                } catch (IOException e) {
                    if (!breaking) {
                        throw e;
                    }
                    restart(1 + random.nextInt(2));
                }
            }
            restart(1);
        }

        void step() throws Exception {
            int what = random.nextInt(24);
            if (SeedRange.isOneChosen()) {
                System.out.println("step " + what + " " + log().view() + " cleaned " + log().cleanedOffset());
            }
            switch (what) {
                case 0 -> {
                    log().flush(nowMs);
                    flushed = end();
                }
                case 1 -> store.checkpoint();
                case 2 -> store.deleteDue();
                case 3 -> restart(random.nextInt(4));
                case 4, 5, 6 -> compact();
                case 7 -> compactWithFailingDisk();
                case 8 -> verify();
                case 9 -> {
                    if (random.nextInt(4) == 0) {
                        truncate();
                    }
                }
                case 10 -> killDuringWork();
                default -> write();
            }
        }

        long end() {
            return written.end();
        }

        void write() throws StorageException {
            int count = 1 + random.nextInt(4);
            for (int i = 0; i < count; i++) {
                int kind = random.nextInt(6);
                long producer = 1 + random.nextInt(2);
                long transactional = 3 + random.nextInt(2);
                if (random.nextInt(60) == 0) {
                    loadAndDelete();
                } else if (kind < 2) {
                    append(Batches.of(codec(), records()), false, false);
                } else if (kind < 4) {
                    append(
                            MemoryRecords.withIdempotentRecords(
                                            codec(), producer, (short) 0, written.nextSequence(producer), records())
                                    .buffer(),
                            false,
                            false);
                } else if (kind == 4 && written.isOpen(transactional)) {
                    boolean commit = random.nextBoolean();
                    append(Batches.marker(transactional, (short) 0, commit, nowMs), true, commit);
                } else {
                    append(
                            MemoryRecords.withTransactionalRecords(
                                            codec(),
                                            transactional,
                                            (short) 0,
                                            written.nextSequence(transactional),
                                            records())
                                    .buffer(),
                            false,
                            false);
                }
            }
        }

        Compression codec() {
            return random.nextInt(4) == 0
                    ? Compression.of(CompressionType.forId(1 + random.nextInt(4)))
                            .build()
                    : Compression.NONE;
        }

        /** The keys are never used again. Other tombstones are mostly replaced before they expire. */
        void loadAndDelete() throws StorageException {
            var prefix = "load" + end() + "-";
            append(largeBatch(prefix), false, false);
            append(Batches.of(Batches.record(nowMs, prefix + random.nextInt(LOADED_KEYS), null)), false, false);
        }

        /** A bulk load with one record that unpacks to more than any buffer of the compaction, and is seldom replaced. */
        ByteBuffer largeBatch(String keyPrefix) {
            var records = new SimpleRecord[LOADED_KEYS];
            Arrays.setAll(records, key -> Batches.record(nowMs, keyPrefix + key, "loaded"));
            var large = "x".repeat(70_000) + random.nextInt(2);
            records[random.nextInt(LOADED_KEYS)] = random.nextBoolean()
                    ? Batches.record(nowMs, large, random.nextBoolean() ? "v" : null)
                    : Batches.record(nowMs, "large", large);
            return Batches.of(Compression.zstd().build(), records);
        }

        SimpleRecord[] records() {
            var records = new SimpleRecord[1 + random.nextInt(3)];
            for (int i = 0; i < records.length; i++) {
                var key = ("k" + random.nextInt(KEYS)).getBytes(StandardCharsets.UTF_8);
                var value = random.nextInt(4) == 0
                        ? null
                        : ("v" + random.nextInt(1_000_000)).getBytes(StandardCharsets.UTF_8);
                records[i] = new SimpleRecord(nowMs, key, value);
            }
            return records;
        }

        void append(ByteBuffer batch, boolean marker, boolean commit) throws StorageException {
            var log = log();
            var origin = marker ? AppendOrigin.COORDINATOR : AppendOrigin.CLIENT;
            var result = log.stage(batch, 3, origin, 0, (short) 0, nowMs);
            assertInstanceOf(AppendResult.Appended.class, result, () -> "not appended: " + result);
            assertEquals(end(), batch.getLong(0));
            // If the write fails, the batch may or may not be in the log after the restart.
            written.add(batch, marker, commit);
            log.writeStaged(nowMs);
            log.advanceHighWatermark(log.view().logEndOffset());
        }

        void compact() throws Exception {
            var log = log();
            var plan = CompactionPlan.of(log, nowMs);
            if (plan.cleanableBytes() == 0) {
                return;
            }
            compactedUpTo = Math.max(compactedUpTo, plan.view().highWatermark());
            var settings = new CompactionSettings(
                    1,
                    (long) OffsetMap.SLOT_BYTES * (4 + random.nextInt(30)),
                    0.9,
                    20 + random.nextInt(random.nextBoolean() ? 60 : 3_000),
                    Double.MAX_VALUE,
                    1);
            int stopAfter = random.nextInt(4) == 0 ? random.nextInt(60) : Integer.MAX_VALUE;
            var looks = new AtomicInteger();
            var context = new CleaningContext(
                    store,
                    (owned, task) -> task.run(),
                    settings,
                    new Throttle(System::nanoTime),
                    () -> looks.incrementAndGet() > stopAfter,
                    nowMs,
                    Clock.SYSTEM);
            try {
                new Cleaning(plan, context, RemovalLimit.UNLIMITED).run();
                compactions++;
                verify();
            } catch (CleaningStoppedException e) {
                verify();
            } catch (StorageException e) {
                cutShort++;
                throw e;
            } finally {
                // A compaction makes records durable before it removes older ones.
                flushed = Math.max(flushed, Math.min(end(), log.recoveryPoint()));
            }
        }

        /** Makes the disk fail during the next operations, most of which belong to a compaction. */
        void compactWithFailingDisk() throws Exception {
            int operations = random.nextInt(150);
            var count = new AtomicInteger();
            boolean onlyRenames = random.nextInt(3) == 0;
            breaking = true;
            disk.failWhen((operation, path) -> onlyRenames
                    ? operation.equals("rename") && count.incrementAndGet() > operations % 12
                    : count.incrementAndGet() > operations);
            compact();
        }

        void killDuringWork() throws Exception {
            breaking = true;
            if (random.nextBoolean()) {
                disk.killAfter(random.nextInt(6), random);
                write();
            } else {
                disk.killAfter(random.nextInt(80), random);
                compact();
            }
            restart(1 + random.nextInt(2));
        }

        /** Truncates uncommitted records only. A compaction reads only committed ones. */
        void truncate() throws Exception {
            if (written.count() < 4 || breaking) {
                return;
            }
            var from = written.fromEnd(random.nextInt(3));
            if (from.base() < compactedUpTo) {
                return;
            }
            flushed = Math.min(flushed, from.base());
            written.endAt(from.base());
            log().truncateTo(from.base(), nowMs);
            verify();
        }

        void restart(int kind) throws Exception {
            if (SeedRange.isOneChosen()) {
                System.out.println("restart " + kind);
            }
            switch (kind) {
                case 0 -> {
                    store.close();
                    disk = disk.killProcess();
                }
                case 1 -> disk = disk.crash(random);
                default -> disk = disk.killProcess();
            }
            breaking = false;
            open();
            long found = log().view().logEndOffset();
            assertTrue(found >= flushed, "flushed up to " + flushed + ", found up to " + found);
            assertTrue(found <= end(), "written up to " + end() + ", found up to " + found);
            written.endAt(found);
            assertEquals(end(), found);

            flushed = Math.min(flushed, found);
            log().advanceHighWatermark(found);
            verify();
        }

        void verify() throws Exception {
            var log = log();
            assertEquals(end(), log.view().logEndOffset());
            assertEquals(List.of(), log.view().damage().ranges());
            var aborted = written.abortedOffsets();
            var expected = written.contents(aborted);
            var found = new WrittenBatches.Contents();
            var bases = new HashSet<Long>();
            long previous = -1;
            for (var bytes : StoredLogs.batches(log, 0, 1 + random.nextInt(2_000))) {
                var batch = new RecordBatch().wrap(bytes, 0);
                assertTrue(batch.crcIsValid());
                assertTrue(batch.baseOffset() > previous, "offsets go back at " + batch.baseOffset());
                previous = batch.lastOffset();
                bases.add(batch.baseOffset());
                found.add(batch, aborted);
            }
            assertEquals(expected.latest(), found.latest());
            found.all().forEach((offset, text) -> assertEquals(expected.all().get(offset), text));
            for (long marker : written.markersOf(found.all().keySet())) {
                assertTrue(found.all().containsKey(marker), "the marker at " + marker + " went before its records");
            }
            for (long producer = 1; producer <= 4; producer++) {
                for (var batch : written.known(producer, bases)) {
                    retry(log, batch);
                }
            }
        }

        void retry(PartitionLog log, WrittenBatches.Written batch) throws StorageException {
            var again = ByteBuffer.allocate(batch.bytes().remaining())
                    .put(batch.bytes().duplicate())
                    .flip()
                    .putLong(0, 0);
            var result = log.stage(again, 3, AppendOrigin.CLIENT, nowMs);
            var duplicate = assertInstanceOf(AppendResult.Duplicate.class, result, () -> "not known: " + result);
            assertEquals(batch.base(), duplicate.baseOffset());
            assertEquals(batch.last(), duplicate.lastOffset());
        }
    }
}
