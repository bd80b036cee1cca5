package io.barnabas.protocol.record;

import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

import com.sun.management.ThreadMXBean;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** The broker walks every batch that a producer sends, so that must take little memory. */
class DecompressionMemoryTest {
    private static final int RECORDS = 20;

    private static RecordBatch batch(Compression codec, int valueBytes, char content) {
        var value = new byte[valueBytes];
        Arrays.fill(value, (byte) content);
        var builder = new RecordBatchBuilder().compression(codec);
        for (int i = 0; i < RECORDS; i++) {
            builder.append(0, null, value);
        }
        var direct = RandomRecords.direct(builder.build());
        return new RecordBatch().wrap(direct, direct.position());
    }

    private static long allocatedByWalking(RecordBatch batch) {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        try (var record = batch.walk()) {
            while (record.advance()) {}
        }
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    @Test
    void aWalkAllocatesNeitherBlocksNorValues() {
        for (var codec : Compression.values()) {
            var batch = batch(codec, 50_000, 'a');
            allocatedByWalking(batch);
            long bytes = allocatedByWalking(batch);
            assertTrue(bytes < 24_000, codec + " allocates " + bytes + " bytes");
        }
    }

    @Test
    void cursorsOfOneThreadDoNotShareTheirBlocks() {
        for (var codec : Compression.values()) {
            var closedTwice = batch(codec, 100, 'x').walk();
            closedTwice.advance();
            closedTwice.close();
            closedTwice.close();
            try (var first = batch(codec, 100, 'a').cursor();
                    var second = batch(codec, 100, 'b').cursor()) {
                while (first.advance() && second.advance()) {
                    assertEquals(
                            ByteBuffer.wrap("a".repeat(100).getBytes(StandardCharsets.UTF_8)),
                            first.value(),
                            codec.name());
                    assertEquals(
                            ByteBuffer.wrap("b".repeat(100).getBytes(StandardCharsets.UTF_8)),
                            second.value(),
                            codec.name());
                }
                assertFalse(second.advance());
            }
        }
    }

    @Test
    void aSnappyBlockThatWouldFillTheHeapIsNotDecompressed() {
        long contentBytes = Math.max(25 << 20, Runtime.getRuntime().maxMemory() / 7);
        assumeTrue(contentBytes <= Integer.MAX_VALUE, "the heap is large enough for any block");
        var batch = ByteBuffer.allocate((int) (contentBytes / 20));
        batch.putInt(RecordBatch.LENGTH_AT, batch.limit() - RecordBatch.LOG_OVERHEAD_BYTES)
                .putShort(RecordBatch.ATTRIBUTES_AT, Compression.SNAPPY.id())
                .putInt(RecordBatch.COUNT_AT, 1)
                .position(RecordBatch.HEADER_SIZE_BYTES);
        for (long rest = contentBytes; rest > 0; rest >>= 7) {
            batch.put((byte) (rest > 0x7f ? rest | 0x80 : rest));
        }
        try (var record = new RecordBatch().wrap(batch, 0).walk()) {
            var refusal = assertThrows(OversizedRecordException.class, record::advance);
            assertTrue(refusal.getMessage().startsWith("A snappy block holds " + contentBytes), refusal.getMessage());
        }
    }
}
