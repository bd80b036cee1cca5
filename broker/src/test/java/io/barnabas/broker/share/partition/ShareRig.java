package io.barnabas.broker.share.partition;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

import io.barnabas.broker.coordinator.share.ShareKey;
import io.barnabas.broker.coordinator.share.StateBatch;
import io.barnabas.broker.partition.Leadership;
import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.partition.Partitions;
import io.barnabas.broker.share.letters.DeadLetters;
import io.barnabas.broker.share.state.ShareStates;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.broker.testing.Batches;
import io.barnabas.broker.testing.TestWorkers;
import io.barnabas.broker.time.Timer;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.wire.Chunk;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.file.RealDisk;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.runtime.Clock;
import io.barnabas.storage.runtime.StateBudget;
import io.barnabas.storage.runtime.StatePool;
import io.barnabas.storage.store.LogStore;
import io.barnabas.storage.store.LogStoreConfig;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

/** One share partition on a real log, with a clock, a share coordinator and threads that the test runs by hand. */
final class ShareRig implements AutoCloseable {
    static final int LOCK_MS = 5_000;

    private static final TopicIdPartition ID = new TopicIdPartition(new Uuid(1, 1), "t", 0);

    final ShareKey key = new ShareKey("g", ID.topicId(), 0);
    final ArrayDeque<Write> writes = new ArrayDeque<>();
    final List<Alarm> alarms = new ArrayList<>();
    final List<Boolean> warmedOnWorker = new ArrayList<>();
    final StatePool ranges =
            new StateBudget(() -> 10_000).newPool(new StatePool.Kind("ranges", "ranges", "", 0), () -> 1, () -> 0);
    final SharePartitions shares;
    SharePartition share;
    List<DeadLetters.Range> letters;
    CompletableFuture<Boolean> lettersWritten;
    boolean hasDeadLetters;
    ErrorCode readError = ErrorCode.NONE;
    long nowMs = System.currentTimeMillis();

    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private final LogStore logs;
    private final Partitions partitions;
    private long storedStart;
    private List<StateBatch> stored;

    record Write(ShareStates.Change change, CompletableFuture<ShareStates.Outcome> outcome) {}

    record Alarm(long dueMs, Runnable task) {}

    ShareRig(Path logDir) {
        var clock = new Clock() {
            @Override
            public long nowMs() {
                return nowMs;
            }

            @Override
            public long nanoTime() {
                return nowMs * 1_000_000;
            }
        };
        logs = LogStore.open(
                LogStoreConfig.builder(List.of(logDir), 1, "cluster").build(), new RealDisk(), clock);
        var telemetry = new Telemetry();
        partitions = new Partitions(TestWorkers.of(logs, tasks::add), logs, telemetry);
        Timer timer = (delayMs, task) -> {
            var alarm = new Alarm(nowMs + delayMs, task);
            alarms.add(alarm);
            return () -> alarms.remove(alarm);
        };
        shares = new SharePartitions(
                new States(),
                new Letters(),
                group -> new ShareRules(LOCK_MS, 5, 2000, false, true, "latest", hasDeadLetters),
                () -> CompletableFuture.completedFuture(null),
                new Warming(),
                timer,
                telemetry,
                ranges);
        lead(1, true);
    }

    private Partition partition() {
        return partitions.find(ID.topicPartition());
    }

    private void run() {
        while (!tasks.isEmpty()) {
            tasks.poll().run();
        }
    }

    private void onWorker(Runnable task) {
        partition().worker().execute(task);
        run();
    }

    void lead(int epoch, boolean isLocal) {
        partitions.createOrUpdate(
                ID, Leadership.ofSingleReplica(isLocal ? 1 : 2, epoch, isLocal), LogConfig.DEFAULTS, 1);
        run();
    }

    /** Adds a replica, whose broker could become the leader without this one hearing of it. */
    void addReplica() {
        partitions.createOrUpdate(ID, new Leadership(1, 1, true, List.of(1, 2), List.of(1), 2), LogConfig.DEFAULTS, 1);
        run();
    }

    private static ByteBuffer batch(int records) {
        return Batches.of(Collections.nCopies(records, "v").toArray(String[]::new));
    }

    ShareRig produce(int... batchSizes) {
        for (int size : batchSizes) {
            onWorker(() -> partition().append(batch(size), AppendOrigin.CLIENT, true, nowMs, error -> {}));
        }
        return this;
    }

    /** Gives the log a batch with nothing before it, as a follower copies it from a compacted log. */
    ShareRig copyFromLeader(long baseOffset, int size) {
        lead(2, false);
        var batch = batch(size).putLong(0, baseOffset).putInt(12, 2);
        onWorker(() -> partition().following().append(batch, 2, 0, 0, 0, error -> {}));
        lead(3, true);
        return this;
    }

    void deleteRecords(long offset) {
        onWorker(() -> partition().deleteRecords(offset));
    }

    void beginToLoad(long startOffset, StateBatch... batches) {
        storedStart = startOffset;
        stored = List.of(batches);
        share = shares.enter(key.groupId(), partition());
        run();
    }

    void load(long startOffset, StateBatch... batches) {
        beginToLoad(startOffset, batches);
        pass(StateWriter.HANDOVER_MS);
    }

    void pass(long ms) {
        run();
        nowMs += ms;
        for (var alarm : List.copyOf(alarms)) {
            if (alarm.dueMs() <= nowMs && alarms.remove(alarm)) {
                alarm.task().run();
            }
        }
        run();
    }

    String fetch(String member, int maxRecords) {
        return fetch(new AcquireLimits(member, maxRecords, false, maxRecords, 1 << 20, true));
    }

    String fetchExactly(String member, int maxRecords) {
        return fetch(new AcquireLimits(member, maxRecords, true, maxRecords, 1 << 20, true));
    }

    CompletableFuture<DeliveredRecords> claim(String member) {
        return claim(new AcquireLimits(member, 1, true, 1, 1 << 20, true));
    }

    private CompletableFuture<DeliveredRecords> claim(AcquireLimits demand) {
        var result = new CompletableFuture<DeliveredRecords>();
        share.claim(new ShareFetchClaim() {
            @Override
            public AcquireLimits demand() {
                return demand;
            }

            @Override
            public boolean isAbandoned() {
                return false;
            }

            @Override
            public void deliver(DeliveredRecords delivery) {
                DeliveredRecords.drop(delivery.records());
                result.complete(delivery);
            }
        });
        run();
        return result;
    }

    private String fetch(AcquireLimits demand) {
        var delivery = claim(demand).getNow(null);
        assertEquals(ErrorCode.NONE, delivery.error());
        return delivery.acquired().stream()
                .map(range -> range.firstOffset() + "-" + range.lastOffset() + "x" + range.deliveryCount())
                .collect(Collectors.joining(" "));
    }

    CompletableFuture<ErrorCode> acknowledge(String member, long first, long last, byte type) {
        var answer = new CompletableFuture<ErrorCode>();
        share.acknowledge(
                member, List.of(new AcknowledgedRange(first, last, type)), outcome -> answer.complete(outcome.error()));
        run();
        return answer;
    }

    /** Ends the only write that has begun, and returns it. */
    ShareStates.Change endWrite(ErrorCode error) {
        assertEquals(1, writes.size());
        var write = writes.poll();
        write.outcome().complete(new ShareStates.Outcome(error, null));
        run();
        return write.change();
    }

    void endLetters() {
        assertNotNull(letters);
        lettersWritten.complete(true);
        run();
    }

    @Override
    public void close() {
        logs.close();
    }

    private final class States implements ShareStates {
        @Override
        public CompletionStage<State> read(ShareKey key, int leaderEpoch) {
            return CompletableFuture.completedFuture(new State(readError, null, 1, storedStart, stored));
        }

        @Override
        public CompletionStage<Outcome> write(ShareKey key, Change change) {
            writes.add(new Write(change, new CompletableFuture<>()));
            return writes.getLast().outcome();
        }

        @Override
        public CompletionStage<Outcome> initialize(ShareKey key, int stateEpoch, long startOffset) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Summary> summary(ShareKey key) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Outcome> delete(ShareKey key) {
            throw new UnsupportedOperationException();
        }
    }

    private final class Letters implements DeadLetters {
        @Override
        public boolean enabledFor(String groupId) {
            return hasDeadLetters;
        }

        @Override
        public CompletableFuture<Boolean> write(ShareKey source, List<DeadLetters.Range> ranges) {
            lettersWritten = new CompletableFuture<>();
            letters = ranges;
            return lettersWritten;
        }
    }

    private final class Warming implements ShareDiskThreads {
        @Override
        public Executor threads(LogDirectory directory) {
            return tasks::add;
        }

        @Override
        public void warm(Chunk.FileRange range) {
            warmedOnWorker.add(partition().worker().isOwner());
        }
    }
}
