package io.barnabas.storage.repair;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

/** The file has only ones, and its second sector is bad. */
class SectorReadsTest {
    private static final int SECTOR_BYTES = 4096;

    private int failures;

    @Test
    void onlyTheBadSectorReadsAsZerosAndIsNotTriedAgain() throws IOException {
        var reads = new SectorReads(this::read, failure -> true);
        var expected = new byte[3 * SECTOR_BYTES - 10];
        Arrays.fill(expected, (byte) 1);
        Arrays.fill(expected, SECTOR_BYTES - 10, 2 * SECTOR_BYTES - 10, (byte) 0);

        for (int i = 0; i < 2; i++) {
            var target = ByteBuffer.allocate(expected.length);
            while (target.hasRemaining()) {
                reads.read(target, 10L + target.position());
            }
            assertArrayEquals(expected, target.array());
        }
        assertEquals(2, failures);
    }

    @Test
    void aFailureOfTheWholeDiskIsPassedOn() {
        var reads = new SectorReads(this::read, failure -> false);

        assertThrows(IOException.class, () -> reads.read(ByteBuffer.allocate(1), SECTOR_BYTES));
    }

    private int read(ByteBuffer target, long position) throws IOException {
        int bytes = target.remaining();
        if (position < 2 * SECTOR_BYTES && position + bytes > SECTOR_BYTES) {
            failures++;
            throw new IOException("Input/output error");
        }
        while (target.hasRemaining()) {
            target.put((byte) 1);
        }
        return bytes;
    }
}
