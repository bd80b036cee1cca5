package io.barnabas.protocol.record;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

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
        var selection = new RecordSelection(source);
        try (var cursor = source.walk()) {
            while (cursor.advance()) {
                selection.add(cursor);
            }
        }
        var batch = selection.toBatch(OptionalLong.empty(), 0);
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
