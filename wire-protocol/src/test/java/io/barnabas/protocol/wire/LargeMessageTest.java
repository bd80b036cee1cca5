package io.barnabas.protocol.wire;

import java.nio.ByteBuffer;
import java.util.Random;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class LargeMessageTest {
    private static final int MAX_BYTES = 4 << 20;

    @Test
    void needsNoLargeArray() {
        var writer = new WireWriter(128, MAX_BYTES);
        writeNumbers(writer, MAX_BYTES);

        assertEquals(MAX_BYTES, writer.sizeBytes());
        for (var chunk : writer.chunks()) {
            int bytes = ((Chunk.Bytes) chunk).buffer().array().length;
            assertTrue(bytes <= WireWriter.PIECE_BYTES, bytes + " bytes");
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void hasTheSameBytesAsInOneArray(long seed) {
        assertArrayEquals(writeFields(new WireWriter(), seed), writeFields(new WireWriter(128, MAX_BYTES), seed));
    }

    @Test
    void theLimitCountsAllPiecesBetweenRecords() {
        var writer = new WireWriter(128, MAX_BYTES);
        writeNumbers(writer, MAX_BYTES);
        writer.records(RecordBytes.of(ByteBuffer.allocate(1_000)));
        writeNumbers(writer, MAX_BYTES);

        assertThrows(MessageTooLargeException.class, () -> writeNumbers(writer, WireWriter.PIECE_BYTES));
    }

    private static void writeNumbers(WireWriter writer, int bytes) {
        for (int i = 0; i < bytes / Integer.BYTES; i++) {
            writer.int32(i);
        }
    }

    private static byte[] writeFields(WireWriter writer, long seed) {
        var random = new Random(seed);
        while (writer.sizeBytes() < MAX_BYTES * 3 / 4) {
            writeField(writer, random);
        }
        return writer.toByteArray();
    }

    private static void writeField(WireWriter writer, Random random) {
        switch (random.nextInt(4)) {
            case 0 -> writer.int64(random.nextLong());
            case 1 -> writer.string("x".repeat(random.nextInt(300)), true);
            case 2 -> {
                var bytes = new byte[random.nextInt(1 << random.nextInt(15))];
                random.nextBytes(bytes);
                writer.bytes(bytes, true);
            }
            default -> {
                int begun = writer.beginTagged(random.nextInt(200));
                writeField(writer, random);
                writeField(writer, random);
                writer.endTagged(begun);
            }
        }
    }
}
