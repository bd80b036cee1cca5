package io.barnabas.storage.compaction;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.record.RecordBatchBuilder;
import io.barnabas.storage.file.RealDisk;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.AppendResult;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.store.StoredLogs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

/** Compaction removes a record only for a later one with the same key. */
class KeyIdentityTest {
    private static final long NOW = 1_000_000;
    private static final int CRC_AT = 17;
    private static final int ATTRIBUTES_AT = 21;
    /** Of a record whose key and value have one byte each. */
    private static final int RECORD_BYTES = 9;

    private static final int OFFSET_DELTA_AT = 3;

    @TempDir
    Path directory;

    /** With a hash that is known beforehand, as Kafka's MD5, a client can write two keys that share it. */
    @Test
    void eachCompactionHashesInItsOwnWay() {
        var key = ByteBuffer.wrap(new byte[] {9, 1, 2, 3}).position(1);
        var one = new SeededKeyHash();
        var other = new SeededKeyHash();
        one.compute(key);
        other.compute(key);
        assertEquals(
                4,
                Stream.of(one.high(), one.low(), other.high(), other.low())
                        .distinct()
                        .count());

        long high = one.high();
        one.compute(ByteBuffer.allocateDirect(3).put(new byte[] {1, 2, 3}).flip());
        assertEquals(high, one.high());
        one.compute(ByteBuffer.wrap(new byte[] {1, 2, 3, 0}));
        assertNotEquals(high, one.high());
    }

    /** Like Kafka, the broker stores an uncompressed batch whatever its offset deltas are. */
    @Test
    void aRecordWithTheOffsetOfAnotherDoesNotGoWithIt() throws IOException {
        assertEquals(List.of("b", "a"), keysAfterCompaction(withSecondDelta(batch("a", "b"), 0), batch("a")));
    }

    @Test
    void aRecordWithAnOffsetOfTheNextBatchDoesNotTakeThatWithIt() throws IOException {
        assertEquals(
                List.of("a", "c", "b"),
                keysAfterCompaction(withSecondDelta(batch("a", "b"), 2), batch("c"), batch("b")));
    }

    /** If it stayed, it would outlive the tombstone of its key. */
    @Test
    void aRecordWithAnOffsetBeyondTheLogIsReplaced() throws IOException {
        assertEquals(List.of("a", "b"), keysAfterCompaction(withSecondDelta(batch("a", "b"), 60), batch("b")));
    }

    @Test
    void aRecordWithAnOffsetBeforeItsBatchReplacesEarlierOnes() throws IOException {
        assertEquals(List.of("a", "b"), keysAfterCompaction(batch("b"), withSecondDelta(batch("a", "b"), -1)));
    }

    private static ByteBuffer batch(String... keys) {
        var builder = new RecordBatchBuilder();
        for (var key : keys) {
            builder.append(NOW, key.getBytes(StandardCharsets.UTF_8), new byte[1]);
        }
        return builder.build();
    }

    private static ByteBuffer withSecondDelta(ByteBuffer batch, int delta) {
        batch.put(
                RecordBatch.HEADER_SIZE_BYTES + RECORD_BYTES + OFFSET_DELTA_AT, (byte) ((delta << 1) ^ (delta >> 31)));
        var crc = new CRC32C();
        crc.update(batch.duplicate().position(ATTRIBUTES_AT));
        return batch.putInt(CRC_AT, (int) crc.getValue());
    }

    private List<String> keysAfterCompaction(ByteBuffer... batches) throws IOException {
        var config = LogConfig.builder()
                .compact(true)
                .delete(false)
                .segmentBytes(1_000)
                .build();
        var store = StoredLogs.open(new RealDisk(), config, directory);
        try {
            var log = store.create(StoredLogs.partition(0), config);
            var last = new RecordBatchBuilder().append(NOW, new byte[0], new byte[900]);
            for (var batch :
                    Stream.concat(Stream.of(batches), Stream.of(last.build())).toList()) {
                assertInstanceOf(AppendResult.Appended.class, log.append(batch, 0, AppendOrigin.CLIENT, NOW));
            }
            log.advanceHighWatermark(log.view().logEndOffset());
            var compactor = new Compactor(
                    store, () -> List.of(log), (owned, task) -> task.run(), CompactionSettings.DEFAULT, () -> NOW);
            compactor.compactDirtiest();
            assertEquals(log.view().logEndOffset() - 1, log.cleanedOffset());
            var keys = new ArrayList<String>();
            for (var stored : StoredLogs.batches(log, 0, 10_000)) {
                try (var records = new RecordBatch().wrap(stored, 0).keys()) {
                    while (records.advance()) {
                        keys.add(StandardCharsets.UTF_8.decode(records.key()).toString());
                    }
                }
            }
            return keys.subList(0, keys.size() - 1);
        } finally {
            store.abandon();
        }
    }
}
