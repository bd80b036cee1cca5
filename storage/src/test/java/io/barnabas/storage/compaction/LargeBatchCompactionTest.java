package io.barnabas.storage.compaction;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;

import com.sun.management.ThreadMXBean;
import io.barnabas.protocol.heap.HeapShare;
import io.barnabas.protocol.record.Compression;
import io.barnabas.protocol.record.Header;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.record.RecordBatchBuilder;
import io.barnabas.protocol.stall.StallCause;
import io.barnabas.storage.file.SimulatedDisk;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.Batches;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.segment.BatchScan;
import io.barnabas.storage.store.LogStore;
import io.barnabas.storage.store.StoredLogs;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Deleted keys stay deleted, however much a batch holds, and their compaction takes little memory. */
class LargeBatchCompactionTest {
    private static final int HUGE_BYTES = 66 << 20;
    private static final long DELETE_RETENTION_MS = 24 * 3_600_000;
    private static final byte[] VALUE = {1};
    private static final LogConfig CONFIG = LogConfig.builder()
            .compact(true)
            .delete(false)
            .minCleanableDirtyRatio(0)
            .deleteRetentionMs(DELETE_RETENTION_MS)
            .build();

    private long nowMs = 1_000_000;
    private LogStore store;
    private PartitionLog log;
    private Compactor compactor;

    @BeforeEach
    void open() throws IOException {
        store = LogStore.open(StoredLogs.config(CONFIG, Path.of("/data")), new SimulatedDisk(), () -> nowMs);
        log = store.create(StoredLogs.partition(0), CONFIG);
        compactor = new Compactor(
                store, () -> List.of(log), (owned, task) -> task.run(), CompactionSettings.DEFAULT, () -> nowMs);
    }

    @AfterEach
    void close() {
        store.abandon();
    }

    @Test
    void keysOfABulkLoadStayDeleted() throws IOException {
        var load = zstd();
        var value = new byte[HUGE_BYTES / 20_000];
        for (int i = 0; i < 20_000; i++) {
            load.append(nowMs, key(i), value);
        }
        append(load);
        var tombstones = zstd();
        for (int i = 0; i < 100; i++) {
            tombstones.append(nowMs, key(i), null);
        }
        append(tombstones);
        var left = offsetsAfterExpiry();
        assertEquals(19_900, left.size());
        assertEquals(LongStream.range(100, 20_000).boxed().toList(), left);
    }

    @Test
    void aKeyBesideAHugeValueStaysDeleted() throws IOException {
        append(zstd().append(nowMs, key(0), new byte[HUGE_BYTES]).append(nowMs, key(1), VALUE));
        append(zstd().append(nowMs, key(1), null));
        assertEquals(List.of(0L), offsetsAfterExpiry());
    }

    @Test
    void aKeyBesideVeryManyHeadersStaysDeleted() throws IOException {
        var empty = ByteBuffer.allocate(0);
        var headers = Collections.nCopies(600_000, new Header(empty, empty));
        append(zstd().append(nowMs, empty, empty, headers).append(nowMs, key(1), VALUE));
        append(zstd().append(nowMs, key(1), null));
        assertEquals(List.of(0L), offsetsAfterExpiry());
    }

    @Test
    void aTombstoneBehindAHugeKeyDeletesItsKey() throws IOException {
        append(zstd().append(nowMs, key(1), VALUE));
        append(zstd().append(nowMs, new byte[HUGE_BYTES], null).append(nowMs, key(1), null));
        assertEquals(List.of(), offsetsAfterExpiry());
    }

    @Test
    void longKeysAreToldApartByTheirLastByteInAnyCodec() throws IOException {
        var deleted = new byte[200_000];
        var other = deleted.clone();
        other[other.length - 1] = 1;
        append(zstd().append(nowMs, deleted, VALUE).append(nowMs, other, VALUE));
        append(new RecordBatchBuilder().append(nowMs, deleted, null));
        assertEquals(List.of(1L), offsetsAfterExpiry());
    }

    @Test
    void aBatchThatCannotBeUnpackedHoldsTombstonesAndMarkersOnAllReplicas() throws IOException {
        StoredLogs.append(log, snappyBlockOfALargerHeap(), 0, AppendOrigin.REPLICATION, nowMs);
        append(zstd().append(nowMs, key(0), null));
        StoredLogs.append(log, Batches.marker(7, (short) 0, true, nowMs), 0, AppendOrigin.COORDINATOR, nowMs);
        compactOnNextDay();
        compactOnNextDay();

        assertEquals(List.of(1L, 2L), offsetsBetween(1, 3));
        var replicas = List.of(new CompactionProgress(5, 5), CompactionProgress.of(log));
        assertEquals(RemovalLimit.UNKNOWN, new RemovalAgreement().limit(replicas, nowMs, 5));
        var obstacle = new CompactionObstacles(compactor).find(log, nowMs).orElseThrow();
        assertEquals(StallCause.ERROR, obstacle.cause());
        assertTrue(obstacle.sentence().contains("offset 0 needs a larger heap"), obstacle.sentence());
        assertEquals(1, compactor.uncleanable(log.directory()).count());
    }

    @Test
    void aBatchThatIsStoredLargerThanTheHeapIsNotLoaded() throws IOException {
        assumeTrue(HeapShare.COMPACTED_BATCH.bytes() < Integer.MAX_VALUE, "this heap holds any batch");
        append(zstd().append(nowMs, key(0), VALUE));
        var segment = log.view().active();
        try (var file = log.directory().disk().open(segment.log().path())) {
            int length = Integer.MAX_VALUE - RecordBatch.LOG_OVERHEAD_BYTES;
            file.write(ByteBuffer.allocate(Integer.BYTES).putInt(0, length), Long.BYTES);
            var scan = new BatchScan(file, 0, Integer.MAX_VALUE, RecordBatch.HEADER_SIZE_BYTES);
            assertThrows(OversizedBatchException.class, () -> CheckedBatches.next(segment, scan));
        }
    }

    /** Only the block's stated size is real, because the reader looks no further. */
    private ByteBuffer snappyBlockOfALargerHeap() {
        int unpackedBytes = Math.toIntExact(HeapShare.SNAPPY_BLOCK.bytes() + 1);
        var bytes = new RecordBatchBuilder()
                .partitionLeaderEpoch(0)
                .append(nowMs, key(0), new byte[unpackedBytes / 21])
                .build();
        ByteUtils.writeUnsignedVarint(unpackedBytes, bytes.duplicate().position(RecordBatch.HEADER_SIZE_BYTES));
        int attributesAt = 21;
        bytes.putShort(attributesAt, Compression.SNAPPY.id());
        return bytes.putInt(attributesAt - Integer.BYTES, (int)
                new RecordBatch().wrap(bytes, 0).computedCrc());
    }

    private static RecordBatchBuilder zstd() {
        return new RecordBatchBuilder().compression(Compression.ZSTD);
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    private void append(RecordBatchBuilder batch) throws IOException {
        StoredLogs.append(log, batch.build(), 0, AppendOrigin.CLIENT, nowMs);
    }

    /** Returns the bytes that the compaction has allocated. */
    private long compactOnNextDay() throws IOException {
        nowMs += DELETE_RETENTION_MS;
        append(zstd().append(nowMs, key(-1), VALUE));
        log.skipTo(log.view().logEndOffset(), nowMs);
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        assertTrue(compactor.compactDirtiest());
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    private List<Long> offsetsAfterExpiry() throws IOException {
        long end = log.view().logEndOffset();
        for (int day = 0; day < 2; day++) {
            long allocatedBytes = compactOnNextDay();
            assertTrue(allocatedBytes < HUGE_BYTES / 2, "allocated " + allocatedBytes + " bytes");
        }
        return offsetsBetween(0, end);
    }

    private List<Long> offsetsBetween(long from, long end) throws IOException {
        var offsets = new ArrayList<Long>();
        for (var bytes : StoredLogs.batches(log, from, 1 << 20)) {
            try (var record = new RecordBatch().wrap(bytes, 0).walk()) {
                while (record.advance() && record.offset() < end) {
                    offsets.add(record.offset());
                }
            }
        }
        return offsets;
    }
}
