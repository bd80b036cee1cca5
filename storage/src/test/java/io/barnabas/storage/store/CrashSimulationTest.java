package io.barnabas.storage.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import java.util.logging.Logger;

import io.barnabas.harness.SeedRange;
import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.storage.dir.LogDirectoryException;
import io.barnabas.storage.file.SimulatedDisk;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.AppendResult;
import io.barnabas.storage.log.Batches;
import io.barnabas.storage.log.Durability;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.log.PartitionLog;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Random appends, rolls, truncations, flushes, deletions and crashes on a disk that loses unflushed data. After every
 * restart, a log must contain the beginning of what was written, at least up to the last flush. If only the process was
 * killed, nothing may be lost. The last five batches of each idempotent producer must be recognised as duplicates. A
 * topic that is created again must have no records of the deleted topic.
 *
 * <p>Run more seeds with {@code -Dseeds=N}, a single one with {@code -Dseed=N}.
 */
@Tag("slow")
class CrashSimulationTest {
    /** A strong reference. Without it, the logger could be collected and lose its level. */
    private static final Logger QUIET = Logger.getLogger("io.barnabas.storage");

    private static final List<Path> DIRS = List.of(Path.of("/a"), Path.of("/b"), Path.of("/c"));
    private static final int STEPS = 120;
    private static final int PRODUCERS = 3;
    private static final int IN_FLIGHT = 5;
    private static final int RESTART = 7;

    @AfterAll
    static void restoreLogging() {
        QUIET.setLevel(null);
    }

    @Test
    void aLogContainsTheBeginningOfWhatWasWritten() {
        QUIET.setLevel(SeedRange.isOneChosen() ? null : Level.OFF);
        var seeds = SeedRange.of(1, 200);
        var swaps = new AtomicInteger();
        seeds.forEach(seed -> {
            var run = new Run(seed);
            run.run();
            swaps.addAndGet(run.swaps);
        });
        assertTrue(SeedRange.isOneChosen() || swaps.get() > (seeds.count() - 1) / 2, swaps + " moves were completed");
    }

    /** What the test expects in one log. */
    private static final class Model {
        final TopicIdPartition partition;
        final List<ByteBuffer> batches = new ArrayList<>();
        long written;
        /** What a kill leaves, also in the middle of a step. */
        long complete;

        long flushed;
        long logStart;
        /**
         * Records below this offset were deleted, but a crash may restore them. The log may have forgotten their
         * producers.
         */
        long deletedBelow;

        Model(TopicIdPartition partition) {
            this.partition = partition;
        }

        /** The model of a new topic with the same name. */
        Model next() {
            var id = partition.topicId();
            return new Model(new TopicIdPartition(
                    new Uuid(id.mostSignificantBits(), id.leastSignificantBits() + 1),
                    partition.topic(),
                    partition.partition()));
        }

        /** The batches a producer has in the log. */
        List<ByteBuffer> of(long producerId) {
            return batches.stream()
                    .filter(batch -> batch.getLong(43) == producerId)
                    .toList();
        }

        void truncate(long offset) {
            batches.removeIf(batch -> StoredLogs.lastOffset(batch) >= offset);
            written = Math.min(written, offset);
            complete = Math.min(complete, offset);
            flushed = Math.min(flushed, offset);
            logStart = Math.min(logStart, offset);
            deletedBelow = Math.min(deletedBelow, offset);
        }
    }

    private static final class Run {
        final Random random;
        final LogConfig logConfig;
        final List<Model> models =
                new ArrayList<>(List.of(new Model(StoredLogs.partition(0)), new Model(StoredLogs.partition(1))));
        SimulatedDisk disk = new SimulatedDisk();
        LogStore store;
        HandRunThreads threads;
        long nowMs = 1_000_000;
        int swaps;
        int boot;
        /** The log directory that fails until the next restart; null if all work. */
        Path broken;

        boolean allWork;
        /** The log directory of each partition according to the cluster metadata. */
        final Map<TopicPartition, Path> recorded = new HashMap<>();

        Run(long seed) {
            random = new Random(seed);
            logConfig = LogConfig.builder()
                    .segmentBytes(3_500 + random.nextInt(6_000))
                    .indexIntervalBytes(random.nextInt(600))
                    .flushMessages(random.nextInt(4) == 0 ? 1 + random.nextInt(20) : Long.MAX_VALUE)
                    .durability(random.nextBoolean() ? Durability.FSYNC : Durability.REPLICATED)
                    .build();
        }

        void run() throws IOException {
            open();
            for (int step = 0; step < STEPS; step++) {
                nowMs += random.nextInt(100);
                int partition = random.nextInt(models.size());
                if (broken != null
                        && store.log(new TopicPartition("topic", partition)).isEmpty()) {
                    // The log is in the directory that does not work.
                    if (random.nextInt(10) == 0) {
                        restart(random.nextInt(4));
                    }
                    continue;
                }
                if (random.nextBoolean()) {
                    threads.runWaiting();
                }
                attempt(partition);
            }
            allWork = true;
            restart(1);
            for (var move : List.copyOf(store.moves())) {
                move.cancel();
            }
            nowMs += 1_000_000;
            store.deleteDue();
            for (var dir : DIRS) {
                assertTrue(
                        disk.list(dir).stream().noneMatch(name -> name.endsWith("-future") || name.endsWith("-delete")),
                        () -> "left over in " + dir);
            }
        }

        /** Takes a step, in the middle of which the process may be killed. */
        void attempt(int partition) throws IOException {
            int what = random.nextInt(31);
            if (what != RESTART && random.nextInt(12) == 0) {
                disk.killAfter(random.nextInt(random.nextBoolean() ? 4 : 40), random);
            }
            boolean hasFailed = false;
            try {
                step(what, log(partition), models.get(partition));
            } catch (IOException e) {
                if (!disk.hasCrashed() && !(e instanceof StorageException)) {
                    throw e;
                }
                // The directory is offline until the next start.
                hasFailed = true;
            }
            disk.beforeEachOperation((operation, path) -> {});
            if (disk.hasCrashed()) {
                restart(2 + random.nextInt(2));
            } else if (hasFailed) {
                restart(2);
            }
            models.forEach(model -> model.complete = model.written);
        }

        PartitionLog log(int partition) throws StorageException {
            return store.create(models.get(partition).partition, logConfig);
        }

        void step(int what, PartitionLog log, Model model) throws IOException {
            if (SeedRange.isOneChosen()) {
                System.out.println("step " + what + " on " + log + " " + log.view() + " rp " + log.recoveryPoint()
                        + " flushed " + model.flushed);
            }
            switch (what) {
                case 0, 1 -> {
                    log.flush(nowMs);
                    model.flushed = model.written;
                }
                case 2 -> log.flushRolled(nowMs);
                case 3 -> store.checkpoint();
                case 4 -> truncate(log, model);
                case 5 -> {
                    log.advanceHighWatermark(model.written);
                    long start = model.logStart + (long) (random.nextDouble() * (model.written - model.logStart));
                    if (log.advanceLogStart(start)) {
                        model.logStart = start;
                        model.deletedBelow = Math.max(model.deletedBelow, start);
                    }
                }
                case 6 -> {
                    boolean haveExpired = random.nextInt(4) == 0;
                    long upTo = haveExpired ? log.view().highWatermark() : log.deletableUpTo(nowMs);
                    try {
                        log.deleteSegmentsUpTo(upTo, nowMs);
                    } finally {
                        model.logStart = Math.max(model.logStart, log.view().logStartOffset());
                        model.deletedBelow = Math.max(model.deletedBelow, model.logStart);
                    }
                    store.deleteDue();
                }
                case RESTART -> restart(random.nextInt(4));
                case 8 -> {
                    if (random.nextInt(5) == 0) {
                        disk.failWhen((operation, path) -> operation.equals("force"));
                    }
                }
                case 9, 10 -> verify(log, model);
                case 11 ->
                    log.reconfigure(logConfig
                            .with()
                            .durability(random.nextBoolean() ? Durability.FSYNC : Durability.REPLICATED)
                            .build());
                case 12, 13, 14, 15, 16, 17, 18 -> move(log, model);
                case 19 -> delete(log, model);
                case 20 -> empty(log, model);
                default -> append(log, model);
            }
        }

        /** Deletes a log that may have a staged batch. A new topic with the same name may be created at once. */
        void delete(PartitionLog log, Model model) throws IOException {
            int partition = log.partition().partition();
            if (random.nextBoolean()) {
                log.stage(batch(model), 3, AppendOrigin.CLIENT, nowMs);
            }
            models.set(partition, model.next());
            recorded.remove(log.partition());
            store.delete(log.partition());
            if (random.nextBoolean()) {
                append(log(partition), models.get(partition));
            }
            try {
                log.writeStaged(nowMs);
            } catch (StorageException e) {
                log.directory().ensureOnline();
            }
            log.flush(nowMs);
            assertFalse(log.awaitsJournal());
            if (random.nextBoolean()) {
                store.deleteDue();
            }
        }

        void move(PartitionLog log, Model model) throws IOException {
            var move = store.moveOf(log.partition()).orElse(null);
            try {
                if (move == null) {
                    var target = store.directories().get(random.nextInt(DIRS.size()));
                    if (broken == null && target != log.directory() && target.isOnline()) {
                        recorded.put(log.partition(), log.directory().path());
                        store.move(log, target);
                    }
                } else {
                    move(move, log, model);
                }
            } catch (DamagedSourceException e) {
                throw new AssertionError("The log is not damaged", e);
            } catch (StorageException e) {
                log.directory().ensureOnline();
                // Both log directories may have a log of this name now, and only the cluster metadata tells which one
                // is the copy.
                allWork = true;
                disk.failWhen((operation, path) -> false);
                if (move != null) {
                    move.abandon();
                }
                verify(log, model);
            }
        }

        void move(LogMove move, PartitionLog log, Model model) throws IOException, DamagedSourceException {
            switch (random.nextInt(10)) {
                case 0 -> {
                    if (random.nextInt(4) == 0) {
                        move.cancel();
                    }
                }
                case 1, 2, 3, 4 -> move.copy(1 + random.nextInt(4_000), nowMs);
                case 5 -> move.prepare(nowMs);
                default -> {
                    while (move.copy(1 + random.nextInt(4_000), nowMs) > 0 && random.nextInt(20) > 0) {}
                    move.prepare(nowMs);
                    if (random.nextInt(3) == 0) {
                        failAfter(random.nextInt(60));
                    }
                    var promoted = move.swap(nowMs);
                    disk.failWhen((operation, path) -> false);
                    if (promoted != null) {
                        swaps++;
                        recorded.put(log.partition(), move.target().path());
                        model.flushed = model.written;
                        assertEquals(promoted, store.log(log.partition()).orElseThrow());
                        // The old log could not be renamed, so only the cluster metadata tells which of the two logs is
                        // the new one.
                        allWork |= !move.source().directory().isOnline();
                        verify(promoted, model);
                        if (random.nextBoolean()) {
                            store.checkpoint(move.target());
                            store.checkpoint(move.source().directory());
                        }
                    }
                }
            }
        }

        /** Makes one operation fail, or all operations from then on, in one directory or in all. */
        void failAfter(int operations) {
            var count = new AtomicInteger();
            boolean once = random.nextBoolean();
            var where = random.nextBoolean() ? Path.of("/") : DIRS.get(random.nextInt(DIRS.size()));
            disk.failWhen((operation, path) -> path.startsWith(where)
                    && (once ? count.incrementAndGet() == operations : count.incrementAndGet() > operations));
        }

        void append(PartitionLog log, Model model) throws IOException {
            int count = 1 + random.nextInt(3);
            for (int i = 0; i < count; i++) {
                var batch = batch(model);
                var result = log.stage(batch, 3, AppendOrigin.CLIENT, nowMs);
                assertTrue(result instanceof AppendResult.Appended, () -> "not appended: " + result);
                assertEquals(model.written, batch.getLong(0));
                model.batches.add(batch.duplicate());
                model.written = StoredLogs.lastOffset(batch) + 1;
            }
            boolean flushes = log.config().flushMessages() != Long.MAX_VALUE;
            log.writeStaged(nowMs);
            if (flushes) {
                model.flushed = Math.max(model.flushed, log.recoveryPoint());
            }
            if (log.awaitsJournal()) {
                var commit = store.newGroupCommit();
                commit.add(log);
                commit.run();
                log.directory().ensureOnline();
                model.flushed = model.written;
            }
        }

        /** Creates the next batch of one of three idempotent producers, or a batch without a producer. */
        ByteBuffer batch(Model model) {
            var records = Batches.randomRecords(random, 1 + random.nextInt(10), random.nextInt(300), nowMs);
            int producer = random.nextInt(PRODUCERS + 1);
            if (producer == 0) {
                return Batches.of(records);
            }
            var before = model.of(producer);
            var last = before.isEmpty() ? null : before.get(before.size() - 1);
            int sequence = last == null ? 0 : last.getInt(53) + last.getInt(57);
            return Batches.idempotent(producer, (short) 0, sequence, records);
        }

        /** Sends the last batches of each producer again. The log must recognise them. */
        void retry(PartitionLog log, Model model) throws IOException {
            for (long producer = 1; producer <= PRODUCERS; producer++) {
                var batches = model.of(producer);
                for (var batch : batches.subList(Math.max(0, batches.size() - IN_FLIGHT), batches.size())) {
                    if (batch.getLong(0) >= model.deletedBelow) {
                        retry(log, batch);
                    }
                }
            }
        }

        void retry(PartitionLog log, ByteBuffer batch) throws IOException {
            var again = ByteBuffer.allocate(batch.remaining())
                    .put(batch.duplicate())
                    .flip()
                    .putLong(0, 0);
            var result = log.stage(again, 3, AppendOrigin.CLIENT, nowMs);
            var expected = new AppendResult.Duplicate(
                    batch.getLong(0),
                    StoredLogs.lastOffset(batch),
                    batch.getLong(35),
                    log.view().logStartOffset());
            assertEquals(expected, result);
        }

        void truncate(PartitionLog log, Model model) throws IOException {
            // A leader that has lost records may end before the offset up to which clients have deleted records.
            long from = random.nextInt(4) == 0 ? 0 : model.logStart;
            var inLog = model.batches.stream()
                    .filter(batch -> batch.getLong(0) >= from)
                    .toList();
            if (!inLog.isEmpty()) {
                long offset = inLog.get(random.nextInt(inLog.size())).getLong(0);
                model.flushed = Math.min(model.flushed, offset);
                model.complete = offset;
                log.truncateTo(offset, nowMs);
                model.truncate(offset);
                verify(log, model);
            }
        }

        /** A follower deletes all records, because its leader has none of them. */
        void empty(PartitionLog log, Model model) throws IOException {
            long offset = Math.max(0, model.written + random.nextInt(3) * (random.nextInt(41) - 20));
            // If this fails, the log may still have any of the old records.
            model.flushed = 0;
            model.complete = 0;
            model.written = Math.max(model.written, offset);
            model.logStart = model.written;
            model.deletedBelow = model.written;
            log.truncateFullyAndStartAt(offset, nowMs);
            model.batches.clear();
            model.written = offset;
            model.flushed = offset;
            model.logStart = offset;
            model.deletedBelow = offset;
            verify(log, model);
        }

        void verify(PartitionLog log, Model model) throws IOException {
            assertEquals(model.written, log.view().logEndOffset());
            assertEquals(List.of(), log.view().damage().ranges());
            long from = log.view().logStartOffset();
            int maxBytes = 1 + random.nextInt(5_000);
            compare(model, from, StoredLogs.batches(log, from, maxBytes));
            retry(log, model);
        }

        void compare(Model model, long from, List<ByteBuffer> found) {
            var expected = model.batches.stream()
                    .filter(batch -> StoredLogs.lastOffset(batch) >= from)
                    .toList();
            assertEquals(offsets(expected), offsets(found));
            for (int i = 0; i < found.size(); i++) {
                assertEquals(expected.get(i), found.get(i), "batch " + i);
            }
        }

        static List<Long> offsets(List<ByteBuffer> batches) {
            return batches.stream().map(batch -> batch.getLong(0)).toList();
        }

        void restart(int kind) throws IOException {
            if (SeedRange.isOneChosen()) {
                System.out.println("restart " + kind);
            }
            switch (kind) {
                case 0 -> {
                    store.close();
                    disk = disk.killProcess();
                }
                case 1, 2 -> {
                    disk = disk.crash(random);
                    boot++;
                }
                default -> disk = disk.killProcess();
            }
            boolean wasBroken = broken != null;
            open();
            for (int partition = 0; partition < models.size(); partition++) {
                var model = models.get(partition);
                var log = found(model);
                if (broken != null && log.isEmpty()) {
                    continue;
                }
                long end = log.map(found -> found.view().logEndOffset()).orElse(0L);
                assertTrue(end >= model.flushed, "flushed up to " + model.flushed + ", found up to " + end);
                assertTrue(end <= model.written, "written up to " + model.written + ", found up to " + end);
                if ((kind == 0 || kind > 2) && !wasBroken) {
                    assertTrue(end >= model.complete, "complete up to " + model.complete + ", found up to " + end);
                }
                model.truncate(end);
                if (log.isPresent()) {
                    assertTrue(log.get().view().logStartOffset() <= model.logStart);
                    model.logStart = log.get().view().logStartOffset();
                    verify(log.get(), model);
                }
            }
        }

        /**
         * Returns the log if it belongs to the current topic. Renames the log of an earlier topic, as the broker does.
         */
        Optional<PartitionLog> found(Model model) throws StorageException {
            var name = model.partition.topicPartition();
            var log = store.log(name);
            if (log.isPresent() && !log.get().topicId().equals(model.partition.topicId())) {
                assertTrue(
                        broken != null || model.flushed == 0,
                        () -> "there is only the log of an earlier topic: " + log);
                store.putAsideStray(name);
                return Optional.empty();
            }
            return log;
        }

        void open() {
            threads = new HandRunThreads();
            broken = random.nextInt(4) == 0 && !allWork ? DIRS.get(random.nextInt(DIRS.size())) : null;
            if (broken != null) {
                disk.failWhen((operation, path) -> path.startsWith(broken));
            }
            var config = StoredLogs.builder(logConfig, DIRS.toArray(Path[]::new))
                    .bulkFlushLogs(2)
                    .recoveryThreadsPerDir(1)
                    .threads(threads)
                    .pageCacheId(directory -> Optional.of("boot " + boot))
                    .ids(() -> new Uuid(random.nextLong(), random.nextLong()))
                    .recordedTopicId(partition ->
                            models.get(partition.partition()).partition.topicId())
                    .recordedIn((partition, directory) -> directory.path().equals(recorded.get(partition)))
                    .build();
            if (broken == null && random.nextInt(5) == 0) {
                interruptStart(config);
            }
            store = LogStore.open(config, disk, () -> nowMs);
            if (random.nextBoolean()) {
                store.directories().forEach(directory -> directory.markers().markIntact());
            }
        }

        void interruptStart(LogStoreConfig config) {
            disk.killAfter(random.nextInt(60), random);
            try {
                LogStore.open(config, disk, () -> nowMs);
            } catch (LogDirectoryException e) {
                assertTrue(disk.hasCrashed(), e::toString);
            }
            disk = disk.killProcess();
        }
    }
}
