package io.barnabas.broker.partition;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.barnabas.broker.testing.Batches;
import io.barnabas.broker.testing.HandRunPartitions;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.record.EndTransactionMarker;
import io.barnabas.storage.epoch.EpochEndOffset;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.AppendResult;
import io.barnabas.storage.log.LogConfig;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.barnabas.broker.testing.Batches.stored;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The only replica of a partition that is copied from another cluster. */
class MirrorReplicaTest {
    private static final TopicIdPartition ID = new TopicIdPartition(new Uuid(1, 2), "t", 0);
    private static final int FIRST_EPOCH = 1_000_050;
    private static final long DAY_MS = TimeUnit.DAYS.toMillis(1);

    @TempDir
    Path logDir;

    private HandRunPartitions world;
    private Partition partition;
    private LogConfig config = LogConfig.DEFAULTS;
    private int epoch = FIRST_EPOCH - 1;

    @BeforeEach
    void start() {
        world = new HandRunPartitions(logDir);
        lead(WriteMode.MIRRORED);
    }

    @AfterEach
    void close() {
        world.close();
    }

    private void elect(WriteMode mode) {
        world.partitions()
                .createOrUpdate(ID, Leadership.ofSingleReplica(1, ++epoch, true).ofCopy(mode, FIRST_EPOCH), config, 1);
    }

    private void lead(WriteMode mode) {
        elect(mode);
        world.runAll();
        partition = world.partitions().find(ID.topicPartition());
    }

    private <T> T onWorker(Supplier<T> task) {
        var result = CompletableFuture.supplyAsync(task, partition.worker());
        world.runAll();
        return result.join();
    }

    private String copy(ByteBuffer... batches) {
        var all = ByteBuffer.allocate(1 << 12);
        List.of(batches).forEach(all::put);
        var refusal = new CompletableFuture<String>();
        partition.worker().execute(() -> partition.mirroring().append(all.flip(), epoch, nowMs(), refusal::complete));
        world.runAll();
        assertTrue(refusal.isDone());
        return refusal.join();
    }

    private CompletableFuture<String> restartAt(long offset) {
        var refusal = new CompletableFuture<String>();
        int inEpoch = epoch;
        partition.worker().execute(() -> partition.mirroring().restartAt(offset, inEpoch, refusal::complete));
        return refusal;
    }

    private AppendResult append(ByteBuffer batch, AppendOrigin origin) {
        return onWorker(() -> partition.append(batch, origin, true, nowMs(), error -> {}));
    }

    private static ByteBuffer marker(long producerId) {
        return new EndTransactionMarker(false, 0).toBatch(producerId, (short) 0, nowMs());
    }

    private static ByteBuffer old(long offset, long timestampMs) {
        var record = new SimpleRecord(timestampMs, new byte[1], new byte[1]);
        return stored(
                offset,
                3,
                MemoryRecords.withIdempotentRecords(Compression.NONE, offset, (short) 0, 0, record)
                        .buffer());
    }

    private static long nowMs() {
        return System.currentTimeMillis();
    }

    private long end() {
        return partition.log().view().logEndOffset();
    }

    private static void assertReadOnly(AppendResult result, String advice) {
        var rejected = assertInstanceOf(AppendResult.Rejected.class, result);
        assertEquals(ErrorCode.POLICY_VIOLATION, rejected.error());
        assertTrue(
                rejected.message().startsWith("Topic t ") && rejected.message().contains(advice), rejected.message());
    }

    @Test
    void nobodyElseChangesACopy() {
        assertNull(copy(stored(0, 3, Batches.idempotent(0, 0, 0, "copied"))));
        assertReadOnly(append(Batches.of("v"), AppendOrigin.CLIENT), "cut-over");
        assertReadOnly(append(Batches.idempotent(0, 0, 0, "no duplicate"), AppendOrigin.CLIENT), "cut-over");
        assertReadOnly(append(marker(0), AppendOrigin.COORDINATOR), "cut-over");
        assertEquals(ErrorCode.POLICY_VIOLATION, onWorker(() -> partition.deleteRecords(1)));
        assertEquals(1, end());
    }

    @Test
    void aRetryThatCrossesTheCutOverIsStoredOnce() {
        copy(stored(7, 3, Batches.idempotent(5, 0, 0, "v")));
        lead(WriteMode.WRITABLE);
        var result = append(Batches.idempotent(5, 0, 0, "v"), AppendOrigin.CLIENT);
        assertEquals(7, assertInstanceOf(AppendResult.Duplicate.class, result).baseOffset());
    }

    @Test
    void aClosedPartitionTakesOnlyMarkersAndRetries() {
        copy(stored(0, 3, Batches.transactional(5, 0, 0, "v")));
        lead(WriteMode.WRITABLE);
        append(Batches.idempotent(6, 0, 0, "v"), AppendOrigin.CLIENT);
        lead(WriteMode.CLOSED);
        assertReadOnly(append(Batches.idempotent(6, 0, 1, "w"), AppendOrigin.CLIENT), "mirror back");
        assertInstanceOf(AppendResult.Duplicate.class, append(Batches.idempotent(6, 0, 0, "v"), AppendOrigin.CLIENT));
        assertInstanceOf(AppendResult.Appended.class, append(marker(5), AppendOrigin.COORDINATOR));
        assertEquals(ErrorCode.POLICY_VIOLATION, onWorker(() -> partition.deleteRecords(1)));
        assertNotNull(copy(stored(3, 3, Batches.of("v"))));
        assertEquals(3, partition.log().view().lastStableOffset());
    }

    @Test
    void aResponseOfAnEarlierEpochIsRefused() {
        int before = epoch;
        lead(WriteMode.MIRRORED);
        assertFalse(partition.mirroring().takesRecords(before));
        epoch = before;
        assertNotNull(copy(stored(0, 3, Batches.of("v"))));
        assertEquals(0, end());
    }

    @Test
    void epochsMustRiseAndStayBelowOurs() {
        assertNull(copy(stored(0, 5, Batches.of("v")), stored(1, -1, Batches.of("v"))));
        assertEquals(
                "the batch at offset 3 has leader epoch 5, which is below the 6 of an earlier batch",
                copy(stored(2, 6, Batches.of("v")), stored(3, 5, Batches.of("v"))));
        assertEquals(
                "the batch at offset 2 has leader epoch 1000050, which is one of this cluster",
                copy(stored(2, FIRST_EPOCH, Batches.of("v"))));
        assertEquals(2, end());
    }

    @Test
    void theBatchesBeforeADamagedOneAreKept() {
        var damaged = stored(1, 3, Batches.of("v"));
        damaged.put(damaged.limit() - 2, (byte) 'w');
        assertTrue(copy(stored(0, 3, Batches.of("v")), damaged).startsWith("CORRUPT_MESSAGE"));
        assertEquals(1, partition.log().view().highWatermark());
    }

    @Test
    void everyEpochUpToOursHasAnEnd() {
        assertEquals(new EpochEndOffset(50, 0), partition.endOffsetForEpoch(50));
        copy(stored(10, 3, Batches.of("v")), stored(20, 7, Batches.of("v")));
        for (int restarts = 0; restarts < 2; restarts++) {
            assertEquals(new EpochEndOffset(2, 10), partition.endOffsetForEpoch(2));
            assertEquals(new EpochEndOffset(3, 20), partition.endOffsetForEpoch(5));
            for (int asked : List.of(7, 50, FIRST_EPOCH, epoch)) {
                assertEquals(new EpochEndOffset(7, 21), partition.endOffsetForEpoch(asked));
            }
            assertEquals(EpochEndOffset.UNKNOWN, partition.endOffsetForEpoch(epoch + 1));
            assertEquals(EpochEndOffset.UNKNOWN, partition.endOffsetForEpoch(-1));
            close();
            start();
        }
        lead(WriteMode.WRITABLE);
        append(Batches.of("v"), AppendOrigin.CLIENT);
        assertEquals(new EpochEndOffset(7, 21), partition.endOffsetForEpoch(50));
        assertEquals(new EpochEndOffset(7, 21), partition.endOffsetForEpoch(FIRST_EPOCH));
        assertEquals(new EpochEndOffset(epoch, 22), partition.endOffsetForEpoch(epoch));
    }

    @Test
    void aLogWithRecordsCannotGoBack() {
        copy(stored(0, 3, Batches.of("a", "b")));
        var refusal = restartAt(1);
        world.runAll();
        assertEquals("the log ends at offset 2 and cannot begin again at 1", refusal.getNow(null));
        assertEquals(2, end());
    }

    @Test
    void aCutOverInTheSameDrainPreventsARestart() {
        copy(stored(0, 3, Batches.of("v")));
        var refusal = restartAt(1_000);
        elect(WriteMode.WRITABLE);
        world.runAll();
        assertNotNull(refusal.getNow(null));
        assertEquals(1, end());
    }

    @Test
    void anEmptyCopyKeepsItsOffsetWhenTheBrokerRestarts() {
        var refusal = restartAt(1_000);
        world.runAll();
        assertNull(refusal.getNow("no answer"));
        close();
        start();
        lead(WriteMode.WRITABLE);
        assertEquals(new EpochEndOffset(50, 1_000), partition.endOffsetForEpoch(50));
        var result = append(Batches.of("v"), AppendOrigin.CLIENT);
        assertEquals(
                1_000, assertInstanceOf(AppendResult.Appended.class, result).baseOffset());
    }

    @Test
    void theLogStartOfTheSourceDoesNotCountAfterTheCutOver() {
        onWorker(() -> {
            partition.mirroring().followLogStart(100, epoch);
            return null;
        });
        lead(WriteMode.WRITABLE);
        append(Batches.of("v"), AppendOrigin.CLIENT);
        assertEquals(0, partition.log().view().logStartOffset());
    }

    private int applyRetention() {
        return onWorker(() -> {
            try {
                return partition.deleteSegmentsUpTo(partition.log().deletableUpTo(nowMs()));
            } catch (StorageException e) {
                throw new AssertionError(e);
            }
        });
    }

    @Test
    void onlyTheSourceDecidesWhichRecordsExpire() {
        copy(old(0, DAY_MS), old(1, 10 * DAY_MS), old(2, 20 * DAY_MS));
        assertEquals(0, applyRetention());
        onWorker(() -> {
            partition.mirroring().followLogStart(1, epoch);
            return null;
        });
        assertEquals(1, applyRetention());
        lead(WriteMode.CLOSED);
        assertEquals(0, applyRetention());
        lead(WriteMode.WRITABLE);
        assertEquals(2, applyRetention());
    }

    /** Retention needs the short segments. The source has merged those of a compacted log long ago. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theBacklogOfACompactedLogIsNotDividedByAge(boolean delete) {
        config = LogConfig.builder()
                .compact(true)
                .delete(delete)
                .segmentMs(1_000)
                .build();
        lead(WriteMode.MIRRORED);
        copy(old(0, DAY_MS), old(1, 2 * DAY_MS), old(2, 3 * DAY_MS));
        assertEquals(delete ? 3 : 1, partition.log().view().segmentCount());
        copy(old(3, nowMs()));
        assertEquals(delete ? 4 : 2, partition.log().view().segmentCount());
    }

    @Test
    void theProducersOfABacklogAreNotAllKept() {
        copy(stored(0, 3, Batches.idempotent(0, 0, 0, "recent")));
        for (int offset = 1; offset <= 3_000; offset++) {
            assertNull(copy(old(offset, DAY_MS)));
        }
        assertTrue(onWorker(partition.log()::producerCount) <= 1_000);
        assertTrue(onWorker(partition.log()::lastRecords).containsKey(0L));
    }
}
