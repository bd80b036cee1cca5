package io.barnabas.storage.file;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

class PositionalWritesTest {
    private static final Path FILE = Path.of("/file");

    private final SimulatedDisk disk = new SimulatedDisk();

    @Test
    void writesBuffersOfAllSizesInOrderWithoutThePositionOfTheChannel() throws IOException {
        var random = new Random(1);
        var expected = new ByteArrayOutputStream();
        try (var channel = disk.openOrCreate(FILE)) {
            for (int round = 0; round < 20; round++) {
                long position = expected.size();
                var buffers = new ByteBuffer[30];
                int count = random.nextInt(buffers.length);
                for (int i = 0; i < count; i++) {
                    var bytes = new byte[random.nextInt(random.nextBoolean() ? 3 : 40_000)];
                    random.nextBytes(bytes);
                    expected.writeBytes(bytes);
                    buffers[i] = ByteBuffer.wrap(bytes);
                }
                PositionalWrites.write(channel, position, buffers, count);
            }
            assertEquals(0, channel.position());
        }
        assertArrayEquals(expected.toByteArray(), disk.readAll(FILE));
    }

    @Test
    void smallBuffersShareOneWrite() throws IOException {
        var writes = new AtomicInteger();
        disk.failWhen((operation, path) -> operation.equals("write") && writes.incrementAndGet() < 0);
        var buffers =
                Stream.generate(() -> ByteBuffer.allocate(1_000)).limit(100).toArray(ByteBuffer[]::new);
        try (var channel = disk.openOrCreate(FILE)) {
            PositionalWrites.write(channel, 0, buffers, buffers.length);
        }
        assertEquals(1, writes.get());
    }
}
