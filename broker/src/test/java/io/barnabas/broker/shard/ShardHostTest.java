package io.barnabas.broker.shard;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

import io.barnabas.broker.coordinator.CoordinatorRecord;
import io.barnabas.broker.coordinator.Deadlines;
import io.barnabas.broker.coordinator.Decision;
import io.barnabas.broker.coordinator.DecisionBuilder;
import io.barnabas.broker.coordinator.Effect;
import io.barnabas.broker.coordinator.Moment;
import io.barnabas.broker.coordinator.Pending;
import io.barnabas.broker.coordinator.Shard;
import io.barnabas.broker.coordinator.group.records.LoggedRecords;
import io.barnabas.broker.partition.Leadership;
import io.barnabas.broker.partition.Partitions;
import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.broker.testing.Damage;
import io.barnabas.broker.testing.HandRunPartitions;
import io.barnabas.broker.time.Timer;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.coordinator.OffsetCommitKey;
import io.barnabas.protocol.coordinator.OffsetCommitValue;
import io.barnabas.protocol.message.HeartbeatResponse;
import io.barnabas.protocol.record.Compression;
import io.barnabas.protocol.record.EndTransactionMarker;
import io.barnabas.protocol.record.Header;
import io.barnabas.protocol.record.RecordBatchBuilder;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.producer.ProducerLedger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests the host with a shard that adds up numbers, on a real log. The test runs the tasks of threads itself. */
@Tag("slow")
class ShardHostTest {
    private static final TopicPartition NAME = new TopicPartition("counts", 0);
    private static final Uuid TOPIC_ID = new Uuid(1, 2);
    private static final int PATIENCE_MS = 5_000;

    @TempDir
    Path logDir;

    private final AtomicLong steadyMs = new AtomicLong();
    private final List<Alarm> alarms = new ArrayList<>();
    private final List<String> heard = new ArrayList<>();
    private HandRunPartitions world;
    /** After this many calls, the clock throws once; 0 for never. */
    private int breakingIn;

    private boolean outlivesEpoch;
    private Partitions partitions;
    private ArrayDeque<Runnable> threads;
    private ShardHost<Counter> host;

    private record Alarm(long dueMs, Runnable task) {}

    /** A shard that adds up numbers by name. Each addition is a record. */
    private final class Counter implements Shard {
        private final TreeMap<String, Long> sums = new TreeMap<>();
        /** The changes of open transactions, by producer. */
        private final TreeMap<Long, TreeMap<String, Long>> uncommitted = new TreeMap<>();

        private long deadlineMs = Deadlines.NEVER;
        private int ticks;

        @Override
        public boolean outlivesEpoch() {
            return outlivesEpoch;
        }

        @Override
        public void replay(CoordinatorRecord record, long producerId) {
            var key = (OffsetCommitKey) record.key();
            var target = producerId < 0 ? sums : uncommitted.computeIfAbsent(producerId, id -> new TreeMap<>());
            target.put(key.group(), ((OffsetCommitValue) record.value()).offset());
        }

        @Override
        public void endTransaction(long producerId, boolean committed) {
            var ended = uncommitted.remove(producerId);
            if (committed && ended != null) {
                sums.putAll(ended);
            }
        }

        @Override
        public Decision loaded(Moment now) {
            return Decision.NOTHING;
        }

        @Override
        public Decision tick(Moment now) {
            ticks++;
            deadlineMs = Deadlines.NEVER;
            return Decision.NOTHING;
        }

        @Override
        public long nextDeadlineMs() {
            return deadlineMs;
        }

        Decision set(String name, long value, Moment now, Pending pending) {
            var builder = new DecisionBuilder(now);
            builder.record(CoordinatorRecord.of(
                    new OffsetCommitKey().group(name).topic("t"), new OffsetCommitValue().offset(value), 4));
            builder.reply(pending, new HeartbeatResponse());
            return builder.decision();
        }

        Decision add(String name, long value, Moment now, Pending pending) {
            var builder = new DecisionBuilder(now);
            long sum = sums.getOrDefault(name, 0L) + value;
            var record = CoordinatorRecord.of(
                    new OffsetCommitKey().group(name).topic("t"), new OffsetCommitValue().offset(sum), 4);
            builder.record(record);
            replay(record, -1);
            builder.reply(pending, new HeartbeatResponse().throttleTimeMs((int) sum));
            return builder.decision();
        }
    }

    @BeforeEach
    void open() {
        world = new HandRunPartitions(logDir);
        partitions = world.partitions();
        threads = world.threads();
        host = new ShardHost<>(
                "counts",
                memory -> new Counter(),
                LoggedRecords::read,
                partitions,
                threads::add,
                new HandTimer(),
                this::now,
                PATIENCE_MS,
                new Heard());
        partitions.listen(host);
    }

    @AfterEach
    void close() {
        world.close();
    }

    private Moment now() {
        if (breakingIn > 0 && --breakingIn == 0) {
            throw new IllegalStateException("on purpose");
        }
        return new Moment(1_000 + steadyMs.get(), steadyMs.get());
    }

    private final class Heard implements ShardHost.Listener<Counter> {
        @Override
        public void onEffect(int partition, Effect effect, Moment decided) {}

        @Override
        public void onOpened(int partition, Counter shard) {
            heard.add("onOpened " + partition);
        }

        @Override
        public void onClosed(int partition, Counter shard, Moment now) {
            heard.add("closed " + partition);
        }
    }

    private final class HandTimer implements Timer {
        @Override
        public Deadline schedule(long delayMs, Runnable task) {
            var alarm = new Alarm(steadyMs.get() + delayMs, task);
            alarms.add(alarm);
            return () -> alarms.remove(alarm);
        }
    }

    private void runAll() {
        world.runAll();
    }

    private void lead(int epoch) {
        keep(Leadership.ofSingleReplica(1, epoch, true), 1);
        runAll();
    }

    private void keep(Leadership leadership, int minInsync) {
        partitions.createOrUpdate(
                new TopicIdPartition(TOPIC_ID, "counts", 0), leadership, LogConfig.DEFAULTS, minInsync);
    }

    private CompletableFuture<HeartbeatResponse> add(String name, long value) {
        return host.ask(
                0, (shard, now, pending) -> shard.add(name, value, now, pending), error -> new HeartbeatResponse()
                        .errorCode(error.code()));
    }

    private CompletableFuture<HeartbeatResponse> setInTransaction(int producerEpoch, String name, long value) {
        var partition = partitions.find(NAME);
        var guard = new AtomicLong();
        partition
                .worker()
                .execute(() -> guard.set(partition.startVerification(7, (short) producerEpoch, -1, false, 1)));
        runAll();
        return host.askInTransaction(
                0,
                new TransactionalProducer(7, (short) producerEpoch, guard.get()),
                (shard, now, pending) -> shard.set(name, value, now, pending),
                error -> new HeartbeatResponse().errorCode(error.code()));
    }

    private CompletableFuture<ErrorCode> end(int producerEpoch, boolean committed) {
        return host.endTransaction(
                0,
                nowMs -> new EndTransactionMarker(committed, 0).toBatch(7, (short) producerEpoch, nowMs),
                committed,
                (short) 0);
    }

    /** Becomes the leader, and writes more records than are loaded at once. Their names begin with the result. */
    private String leadLongLog() {
        lead(0);
        String large = "x".repeat(30_000);
        for (int i = 0; i < 100; i++) {
            add(large + i, i);
        }
        runAll();
        return large;
    }

    private static ErrorCode error(CompletableFuture<HeartbeatResponse> answer) {
        assertTrue(answer.isDone(), "Not answered");
        return ErrorCode.of(answer.join().errorCode());
    }

    /** Returns -1 if the read is refused. */
    private long sum(String name) {
        var answer = host.read(0, shard -> shard.sums.getOrDefault(name, 0L), error -> -1L);
        runAll();
        return answer.join();
    }

    @Test
    void onlyTheLeaderIsTheCoordinator() {
        var answer = add("a", 1);
        runAll();
        assertEquals(ErrorCode.NOT_COORDINATOR, error(answer));
    }

    @Test
    void aShardMaySurviveANewLeaderEpoch() {
        lead(0);
        var before = add("a", 5);
        runAll();
        assertEquals(ErrorCode.NONE, error(before));
        lead(1);
        assertEquals(List.of("onOpened 0", "closed 0", "onOpened 0"), heard);

        heard.clear();
        outlivesEpoch = true;
        var waiting = add("a", 1);
        lead(2);

        assertEquals(ErrorCode.NONE, error(waiting));
        assertEquals(6, sum("a"));
        assertEquals(List.of(), heard);
    }

    @Test
    void requestsFailWhileTheShardIsLoaded() {
        keep(Leadership.ofSingleReplica(1, 0, true), 1);
        threads.poll().run();
        var answer = add("a", 1);
        while (!answer.isDone()) {
            threads.pollLast().run();
        }
        assertEquals(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, error(answer));
    }

    /**
     * The log is loaded in several chunks. Between them, the coordinator responds, but does not reveal incomplete
     * state.
     */
    @Test
    void aLongLogIsLoadedChunkByChunk() {
        String large = leadLongLog();
        assertEquals(List.of("onOpened 0"), heard);
        keep(Leadership.ofSingleReplica(2, 1, false), 1);
        keep(Leadership.ofSingleReplica(1, 2, true), 1);
        int refusals = 0;
        boolean seenLoading = false;
        var answer = add(large + 99, 1);
        while (!threads.isEmpty()) {
            threads.poll().run();
            if (answer.isDone() && error(answer) == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS) {
                refusals++;
                seenLoading |= host.loads().underWay() == 1 && host.active() == 0;
                answer = add(large + 99, 1);
            }
        }
        assertTrue(seenLoading && refusals > 3, "refused " + refusals + " times");
        assertEquals(100, answer.join().throttleTimeMs(), "what the log held and one more");
        assertEquals(List.of("onOpened 0", "closed 0", "onOpened 0"), heard);
        assertEquals(0, host.loads().underWay());
        assertEquals(1, host.active());
        assertEquals(0, host.failed());
    }

    /** A coordinator told clients of a state that was in its log, but not committed, and was then lost. */
    @Test
    void recordsOfAnEarlierLeaderCountOnceTheyAreCommitted() {
        keep(new Leadership(1, 0, true, List.of(1, 2), List.of(1, 2), 0), 1);
        runAll();
        add("a", 5);
        runAll();
        keep(new Leadership(1, 1, true, List.of(1, 2), List.of(1, 2), 1), 1);
        runAll();
        assertEquals(List.of("onOpened 0", "closed 0", "onOpened 0"), heard);
        var read = host.read(0, shard -> shard.sums.get("a"), error -> -1L);
        runAll();
        assertFalse(read.isDone());

        partitions.find(NAME).followerFetched(2, 1, 1, 1, 0, 1);
        runAll();
        assertEquals(5, read.join());
    }

    /** All followers have failed, and no controller is active to remove them from the in-sync replicas. */
    @Test
    void clientsDoNotWaitForeverForACommit() {
        keep(new Leadership(1, 0, true, List.of(1, 2), List.of(1, 2), 0), 1);
        runAll();
        var write = add("a", 5);
        runAll();
        passWithAlarms(PATIENCE_MS - 1);
        assertFalse(write.isDone());
        var read = host.read(0, shard -> shard.sums.get("a"), error -> -1L);
        runAll();

        passWithAlarms(1);
        assertEquals(ErrorCode.COORDINATOR_NOT_AVAILABLE, error(write));
        assertFalse(read.isDone(), "it has waited for a shorter time");
        passWithAlarms(PATIENCE_MS);
        assertEquals(-1, read.join());

        partitions.find(NAME).followerFetched(2, 1, 0, 1, 0, 1);
        runAll();
        assertEquals(5, sum("a"), "the record is committed later");
        passWithAlarms(PATIENCE_MS);
        assertEquals(List.of(), alarms, "nothing waits any more");
    }

    private void passWithAlarms(long ms) {
        steadyMs.addAndGet(ms);
        var due =
                alarms.stream().filter(alarm -> alarm.dueMs() <= steadyMs.get()).toList();
        alarms.removeAll(due);
        due.forEach(alarm -> alarm.task().run());
        runAll();
    }

    /** The half-loaded state of a partition whose disk failed was used like a whole one. */
    @Test
    void aDiskThatFailsDuringTheLoadLeavesNoCoordinator() {
        String large = leadLongLog();
        keep(Leadership.ofSingleReplica(2, 1, false), 1);
        runAll();
        keep(Leadership.ofSingleReplica(1, 2, true), 1);
        while (host.loads().underWay() == 0) {
            threads.poll().run();
        }
        partitions.find(NAME).log().directory().fail("on purpose", new IOException("on purpose"));
        runAll();
        // Before the write, whose failure would end the shard anyway.
        assertEquals(-1, sum(large + 99));
        var refused = add(large + 99, 1);
        runAll();
        assertEquals(ErrorCode.NOT_COORDINATOR, error(refused));
        assertEquals(0, host.active());
        assertEquals(0, host.loads().underWay());
    }

    /** Clients can write to the topic of a coordinator, and a batch of some kilobytes may contain gigabytes. */
    @Test
    void aBatchThatDoesNotFitIntoTheMemoryLeavesNoCoordinator() {
        lead(0);
        int headers = (int) (Runtime.getRuntime().maxMemory() / 16 / 64);
        var unknownType = ByteBuffer.allocate(2).putShort((short) 999).flip();
        var batch = new RecordBatchBuilder()
                .compression(Compression.ZSTD)
                .append(1, unknownType, null, Collections.nCopies(headers, Header.of("", null)))
                .build();
        var partition = partitions.find(NAME);
        partition
                .worker()
                .execute(() -> partition.append(
                        batch, AppendOrigin.CLIENT, true, ProducerLedger.NO_GUARD, (short) 0, 1, error -> {}));
        runAll();
        keep(Leadership.ofSingleReplica(2, 1, false), 1);
        runAll();
        lead(2);
        var refused = add("a", 1);
        runAll();
        assertEquals(ErrorCode.NOT_COORDINATOR, error(refused));
    }

    /** The coordinator of a deleted topic continued, because the new topic had no higher leader epoch. */
    @Test
    void aDeletedTopicTakesItsStateAlong() {
        lead(0);
        add("a", 5);
        runAll();
        partitions.delete(NAME);
        runAll();
        // Before the write, whose failure would end the shard anyway.
        assertEquals(-1, sum("a"));
        var refused = add("a", 1);
        runAll();
        assertEquals(ErrorCode.NOT_COORDINATOR, error(refused));
        var recreated = new TopicIdPartition(new Uuid(7, 7), "counts", 0);
        partitions.createOrUpdate(recreated, Leadership.ofSingleReplica(1, 0, true), LogConfig.DEFAULTS, 1);
        runAll();
        assertEquals(0, sum("a"));
    }

    @Test
    void responsesWaitForTheirRecords() {
        lead(0);
        var first = add("a", 1);
        var second = add("a", 2);
        threads.poll().run();
        assertFalse(first.isDone());
        runAll();
        assertEquals(1, first.join().throttleTimeMs());
        assertEquals(3, second.join().throttleTimeMs());
        var log = partitions.find(NAME).log();
        assertEquals(2, log.view().highWatermark());
        assertEquals(3, sum("a"));
    }

    @Test
    void readsWaitUntilTheStateIsCommitted() {
        lead(0);
        add("a", 1);
        var read = host.read(0, shard -> shard.sums.get("a"), error -> -1L);
        threads.poll().run();
        assertFalse(read.isDone());
        runAll();
        assertEquals(1, read.join());
    }

    @Test
    void aNewLeadershipStartsWithTheStateInTheLog() {
        lead(0);
        add("a", 5);
        add("b", 7);
        runAll();
        keep(Leadership.ofSingleReplica(2, 1, false), 1);
        runAll();
        var refused = add("a", 1);
        runAll();
        assertEquals(ErrorCode.NOT_COORDINATOR, error(refused));
        lead(2);
        assertEquals(5, sum("a"));
        assertEquals(7, sum("b"));
    }

    @Test
    void aShardThatMovesDuringItsLoadHasNoStateLeft() {
        leadLongLog();
        keep(Leadership.ofSingleReplica(2, 1, false), 1);
        runAll();
        keep(Leadership.ofSingleReplica(1, 2, true), 1);
        while (host.loads().underWay() == 0) {
            threads.poll().run();
        }
        keep(Leadership.ofSingleReplica(2, 3, false), 1);
        runAll();
        assertEquals(0, host.active());
        assertEquals(0, host.loads().underWay());
        var refused = add("a", 1);
        runAll();
        assertEquals(ErrorCode.NOT_COORDINATOR, error(refused));
    }

    @Test
    void waitingRequestsFailWhenLeadershipIsLost() {
        lead(0);
        var waiting = host.<HeartbeatResponse>ask(
                0, (shard, now, pending) -> Decision.NOTHING, error -> new HeartbeatResponse().errorCode(error.code()));
        runAll();
        assertFalse(waiting.isDone());
        keep(Leadership.ofSingleReplica(2, 1, false), 1);
        runAll();
        assertEquals(ErrorCode.NOT_COORDINATOR, error(waiting));
    }

    /** Each clean stop of a node moves coordinators, also while they wait for their records to be replicated. */
    @Test
    void aCoordinatorThatMovesIsNotWorthALine() {
        var both = List.of(1, 2);
        keep(new Leadership(1, 0, true, both, both, 0), 1);
        runAll();
        var waiting = add("a", 1);
        runAll();
        assertFalse(waiting.isDone());
        try (var log = CapturedLog.of("io.barnabas.broker.shard")) {
            keep(new Leadership(2, 1, false, both, both, 1), 1);
            runAll();
            assertEquals(ErrorCode.NOT_COORDINATOR, error(waiting));
            assertEquals(List.of(), log.lines());
        }
    }

    @Test
    void decisionsThatCannotBeRecordedAreDropped() {
        lead(0);
        add("a", 1);
        runAll();
        keep(Leadership.ofSingleReplica(1, 0, true), 2);
        runAll();
        var refused = add("a", 10);
        runAll();
        assertEquals(ErrorCode.COORDINATOR_NOT_AVAILABLE, error(refused));
        assertEquals(1, sum("a"));
        keep(Leadership.ofSingleReplica(1, 0, true), 1);
        runAll();
        var taken = add("a", 10);
        runAll();
        assertEquals(11, taken.join().throttleTimeMs());
    }

    /** The commits of one group must not end the rebalances of all others. */
    @Test
    void aWriteWithTooFewReplicasLeavesTheShardAlone() {
        lead(0);
        keep(Leadership.ofSingleReplica(1, 0, true), 2);
        runAll();
        var refused = host.askToWrite(
                0, (shard, now, pending) -> shard.add("a", 1, now, pending), error -> new HeartbeatResponse()
                        .errorCode(error.code()));
        runAll();
        assertEquals(ErrorCode.COORDINATOR_NOT_AVAILABLE, error(refused));
        assertEquals(List.of("onOpened 0"), heard);
    }

    /**
     * The log directory already reports the full disk, and members repeat their requests all the time, so there must
     * not be a log line each time.
     */
    @Test
    void reloadsOnAFullDiskAreNotLogged() {
        lead(0);
        add("a", 1);
        runAll();
        alarms.remove(0).task().run();
        var reserve = partitions.find(NAME).log().directory().reserve();
        try (var log = CapturedLog.of("io.barnabas.broker.shard")) {
            reserve.check(Long.MAX_VALUE);
            for (int i = 0; i < 3; i++) {
                var refused = add("a", 10);
                runAll();
                assertEquals(ErrorCode.COORDINATOR_NOT_AVAILABLE, error(refused));
                assertEquals(1, sum("a"));
                assertTrue(alarms.isEmpty());
            }
            assertEquals(List.of(), log.lines());
        }
        reserve.check(0);
        var taken = add("a", 10);
        runAll();
        assertEquals(11, taken.join().throttleTimeMs());
    }

    @Test
    void anExceptionInAShardRebuildsItFromTheLog() {
        lead(0);
        add("a", 1);
        runAll();
        var waiting = host.<HeartbeatResponse>ask(
                0, (shard, now, pending) -> Decision.NOTHING, error -> new HeartbeatResponse().errorCode(error.code()));
        var broken = host.<HeartbeatResponse>ask(
                0,
                (shard, now, pending) -> {
                    shard.sums.put("a", 999L);
                    throw new IllegalStateException("on purpose");
                },
                error -> new HeartbeatResponse().errorCode(error.code()));
        runAll();
        assertEquals(ErrorCode.UNKNOWN_SERVER_ERROR, error(broken));
        assertEquals(ErrorCode.NOT_COORDINATOR, error(waiting));
        assertEquals(1, sum("a"));
    }

    @Test
    void aJavaErrorAlsoGetsAResponse() {
        lead(0);
        var broken = host.<HeartbeatResponse>ask(
                0,
                (shard, now, pending) -> {
                    throw new StackOverflowError("on purpose");
                },
                error -> new HeartbeatResponse().errorCode(error.code()));
        var unreadable = host.<Long>read(
                0,
                shard -> {
                    throw new StackOverflowError("on purpose");
                },
                error -> -1L);
        runAll();
        assertEquals(ErrorCode.UNKNOWN_SERVER_ERROR, error(broken));
        assertTrue(unreadable.isDone());
        assertEquals(1, host.active());
    }

    @Test
    void requestsFailIfTheirRecordsCannotBeAppended() {
        lead(0);
        add("a", 1);
        runAll();
        // The first call of the clock belongs to the event.
        breakingIn = 2;
        var waiting = add("a", 10);
        runAll();
        assertEquals(ErrorCode.UNKNOWN_SERVER_ERROR, error(waiting));
        assertEquals(1, sum("a"));
    }

    @Test
    void theShardIsWokenAtItsDeadline() {
        lead(0);
        // Runs the task that logs which shards are ready.
        alarms.remove(0).task().run();
        var answer = host.<HeartbeatResponse>ask(
                0,
                (shard, now, pending) -> {
                    shard.deadlineMs = now.steadyMs() + 500;
                    return Decision.NOTHING;
                },
                error -> new HeartbeatResponse());
        runAll();
        assertFalse(answer.isDone());
        assertEquals(500, alarms.get(0).dueMs());
        steadyMs.set(500);
        alarms.remove(0).task().run();
        runAll();
        var ticks = host.read(0, shard -> shard.ticks, error -> -1);
        runAll();
        assertEquals(1, ticks.join());
        assertTrue(alarms.isEmpty());
    }

    @Test
    void aLogWithInvalidRecordsIsCountedAsFailed() {
        lead(0);
        var broken = new RecordBatchBuilder()
                .append(1, null, ByteBuffer.wrap(new byte[] {1}), List.of())
                .build();
        var partition = partitions.find(NAME);
        partition.worker().execute(() -> partition.append(broken, AppendOrigin.COORDINATOR, true, 1, error -> {}));
        runAll();
        lead(1);
        assertEquals(1, host.failed());
        assertEquals(0, host.active());
        assertEquals(0, host.loads().underWay());
        var refused = add("a", 1);
        runAll();
        assertEquals(ErrorCode.NOT_COORDINATOR, error(refused));
        keep(Leadership.ofSingleReplica(2, 2, false), 1);
        runAll();
        assertEquals(0, host.failed());
    }

    @Test
    void aDamagedSegmentIsCountedAsFailed() throws IOException {
        aDamagedLogIsCountedAsFailed(LogConfig.builder().segmentBytes(160).build(), 3);
    }

    @Test
    void aDamagedBatchIsCountedAsFailed() throws IOException {
        aDamagedLogIsCountedAsFailed(LogConfig.DEFAULTS, 1);
    }

    /** The first batch has an impossibly small length. */
    private void aDamagedLogIsCountedAsFailed(LogConfig config, int segments) throws IOException {
        var id = new TopicIdPartition(TOPIC_ID, "counts", 0);
        partitions.createOrUpdate(id, Leadership.ofSingleReplica(1, 0, true), config, 1);
        runAll();
        for (int i = 0; i < 3; i++) {
            add("a", 1);
            runAll();
        }
        assertEquals(segments, partitions.find(NAME).log().view().segmentCount());
        Damage.ofBatchLength(logDir, NAME, 0, 5);
        partitions.createOrUpdate(id, Leadership.ofSingleReplica(1, 1, true), config, 1);
        runAll();
        assertEquals(1, host.failed());
        assertEquals(0, host.loads().underWay());
        var refused = add("a", 1);
        runAll();
        assertEquals(ErrorCode.NOT_COORDINATOR, error(refused));
    }

    @Test
    void recordsOfATransactionCountOnceItIsCommitted() {
        lead(0);
        var set = setInTransaction(0, "a", 5);
        runAll();
        assertEquals(ErrorCode.NONE, error(set));
        assertEquals(0, sum("a"));
        // In the log, the marker stands between two records that do not belong to the transaction.
        add("b", 1);
        var ended = end(0, true);
        var after = add("a", 2);
        runAll();
        assertEquals(ErrorCode.NONE, ended.join());
        assertEquals(7, after.join().throttleTimeMs());
        lead(1);
        assertEquals(7, sum("a"));
        assertEquals(1, sum("b"));
    }

    @Test
    void recordsOfAnAbortedTransactionDoNotCountAfterALoad() {
        lead(0);
        add("a", 1);
        var set = setInTransaction(0, "a", 5);
        runAll();
        assertEquals(ErrorCode.NONE, error(set));
        assertEquals(ErrorCode.NONE, ended(end(0, false)));
        lead(1);
        assertEquals(1, sum("a"));
    }

    /** Requests of other clients must not fail because of a fenced producer. */
    @Test
    void aFencedProducerDoesNotAffectOtherRequests() {
        lead(0);
        setInTransaction(3, "a", 5);
        runAll();
        end(3, false);
        runAll();
        var waiting = host.<HeartbeatResponse>ask(
                0, (shard, now, pending) -> Decision.NOTHING, error -> new HeartbeatResponse().errorCode(error.code()));
        var fenced = setInTransaction(2, "a", 6);
        var unverified = host.<HeartbeatResponse>askInTransaction(
                0,
                new TransactionalProducer(9, (short) 0, 0),
                (shard, now, pending) -> shard.set("a", 7, now, pending),
                error -> new HeartbeatResponse().errorCode(error.code()));
        var late = end(2, true);
        var other = add("b", 1);
        runAll();
        assertEquals(ErrorCode.INVALID_PRODUCER_EPOCH, error(fenced));
        assertEquals(ErrorCode.INVALID_TXN_STATE, error(unverified));
        assertEquals(ErrorCode.INVALID_PRODUCER_EPOCH, late.join());
        assertEquals(1, other.join().throttleTimeMs());
        assertFalse(waiting.isDone());
        assertEquals(0, sum("a"));
        assertEquals(List.of("onOpened 0"), heard);
    }

    @Test
    void tooFewReplicasFailOnlyTheTransactionalRequest() {
        lead(0);
        add("a", 1);
        runAll();
        keep(Leadership.ofSingleReplica(1, 0, true), 2);
        runAll();
        var refused = setInTransaction(0, "a", 10);
        runAll();
        assertEquals(ErrorCode.NOT_ENOUGH_REPLICAS, error(refused));
        assertEquals(ErrorCode.NOT_ENOUGH_REPLICAS, ended(end(0, true)));
        assertEquals(1, sum("a"));
        assertEquals(List.of("onOpened 0"), heard);
    }

    private ErrorCode ended(CompletableFuture<ErrorCode> end) {
        runAll();
        return end.join();
    }

    @Test
    void manyRecordsAreSpreadOverBatchesThatFit() {
        lead(0);
        String large = "x".repeat(30_000);
        for (int i = 0; i < 100; i++) {
            add(large + i, 1);
        }
        var last = add("last", 1);
        runAll();
        assertEquals(1, last.join().throttleTimeMs());
        assertEquals(101, partitions.find(NAME).log().view().highWatermark());
    }
}
