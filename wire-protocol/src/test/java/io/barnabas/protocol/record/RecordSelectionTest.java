package io.barnabas.protocol.record;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;

import io.barnabas.protocol.heap.HeapShare;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class RecordSelectionTest {
    @ParameterizedTest
    @EnumSource(Compression.class)
    void aHeldAndAStreamedBatchHaveTheBytesThatTheBuilderGives(Compression codec) throws IOException {
        var random = new Random(1);
        for (int round = 0; round < 30; round++) {
            boolean hasAppendTime = random.nextBoolean();
            var source = randomBatch(builder(codec, hasAppendTime), random);
            var horizon = random.nextBoolean() ? OptionalLong.of(1L << 40) : OptionalLong.empty();
            var builder = builder(codec, hasAppendTime).lastOffset(source.lastOffset());
            horizon.ifPresent(builder::deleteHorizon);
            var selection = new RecordSelection(source);
            try (var cursor = source.cursor()) {
                while (cursor.advance()) {
                    if (cursor.index() == 3 || random.nextBoolean()) {
                        selection.add(cursor);
                        builder.append(cursor.record());
                    }
                }
            }
            var expected = builder.build();
            for (int maxHeldBytes : List.of(0, expected.remaining() - 1, expected.remaining())) {
                var batch = selection.toBatch(horizon, maxHeldBytes);
                var written = ByteBuffer.allocate(batch.sizeBytes());
                batch.writeTo(written::put);
                assertEquals(expected, written.flip(), "round " + round);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(Compression.class)
    void aFailureBehindTheHeaderReachesTheWriter(Compression codec) throws IOException {
        var source = randomBatch(builder(codec, false), new Random(1));
        var batch = allFrom(0, source).toBatch(OptionalLong.empty(), 0);
        var disk = ByteBuffer.allocate(batch.sizeBytes() - 1);
        var full = new IOException("The disk is full");
        StreamedBatch.Sink sink = piece -> {
            if (piece.remaining() > disk.remaining()) {
                throw full;
            }
            disk.put(piece);
        };
        assertSame(full, assertThrows(IOException.class, () -> batch.writeTo(sink)));
    }

    @Test
    void recordsGetTheOffsetsByWhichCompactionHasOrderedThem() throws IOException {
        var builder = new RecordBatchBuilder().baseOffset(100);
        for (int i = 0; i < 3; i++) {
            builder.append(1, new byte[1], new byte[1]);
        }
        var bytes = builder.build();
        int recordBytes = (bytes.remaining() - RecordBatch.HEADER_SIZE_BYTES) / 3;
        for (int i = 0; i < 3; i++) {
            // An append does not check the delta, which follows the record's length, attributes and timestamp.
            bytes.put(RecordBatch.HEADER_SIZE_BYTES + i * recordBytes + 3, (byte) 0);
        }

        var batch = allFrom(1, new RecordBatch().wrap(bytes, 0)).toBatch(OptionalLong.empty(), 0);
        var written = ByteBuffer.allocate(batch.sizeBytes());
        batch.writeTo(written::put);
        var offsets = new ArrayList<Long>();
        try (var cursor = new RecordBatch().wrap(written.flip(), 0).walk()) {
            while (cursor.advance()) {
                offsets.add(cursor.offset());
            }
        }
        assertEquals(List.of(101L, 102L), offsets);
    }

    @Test
    @Tag("slow")
    void aBatchDoesNotGrowBeyondWhatTheHeapCanRead() throws IOException {
        // Only the window of a high level reaches back to the previous value.
        var value = new byte[3 << 20];
        new Random(1).nextBytes(value);
        var builder = new RecordBatchBuilder().compression(Compression.ZSTD, 12);
        for (long left = HeapShare.UNPACKED_RECORD.bytes() / value.length + 4; left > 0; left--) {
            builder.append(1, new byte[1], value);
        }
        var source = new RecordBatch().wrap(builder.build(), 0);
        assertTrue(source.sizeBytes() < 2 * value.length, source.sizeBytes() + " bytes");

        var selection = allFrom(1, source);
        assertThrows(OversizedRecordException.class, () -> selection.toBatch(OptionalLong.empty(), 0));
    }

    private static RecordSelection allFrom(int index, RecordBatch source) {
        var selection = new RecordSelection(source);
        try (var cursor = source.walk()) {
            while (cursor.advance()) {
                if (cursor.index() >= index) {
                    selection.add(cursor);
                }
            }
        }
        return selection;
    }

    private static RecordBatchBuilder builder(Compression codec, boolean hasAppendTime) {
        var builder = new RecordBatchBuilder()
                .compression(codec)
                .baseOffset(100)
                .partitionLeaderEpoch(4)
                .producer(7, (short) 2, 50)
                .transactional();
        return hasAppendTime ? builder.appendTime(5_000) : builder;
    }

    private static RecordBatch randomBatch(RecordBatchBuilder builder, Random random) {
        for (int i = 0; i < 8; i++) {
            var header = new Header(ByteBuffer.allocate(i), field(random));
            builder.append(random.nextInt(100_000), field(random), field(random), List.of(header));
        }
        return new RecordBatch().wrap(builder.build(), 0);
    }

    private static ByteBuffer field(Random random) {
        var bytes = new byte[random.nextInt(random.nextInt(20) == 0 ? 150_000 : 100)];
        random.nextBytes(bytes);
        return random.nextInt(4) == 0 ? null : ByteBuffer.wrap(bytes);
    }
}
