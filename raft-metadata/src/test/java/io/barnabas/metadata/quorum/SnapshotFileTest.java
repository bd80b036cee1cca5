package io.barnabas.metadata.quorum;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class SnapshotFileTest {
    @TempDir
    private Path directory;

    private Path file;

    @BeforeEach
    void name() {
        file = directory.resolve(SnapshotFile.NAME);
    }

    private List<String> read() throws IOException {
        return SnapshotFile.read(file).stream()
                .map(piece -> new String(piece, StandardCharsets.UTF_8))
                .toList();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void piecesCanBeReadAgain() throws Exception {
        for (var pieces : List.of(List.<String>of(), List.of("one"), List.of("one", "", "three"))) {
            SnapshotFile.write(
                    new MetadataSpace(file.getParent(), 0),
                    file,
                    pieces.stream().map(SnapshotFileTest::bytes).iterator());
            assertEquals(pieces, read());
        }
    }

    @Test
    void everyTruncationAndEveryFlippedByteIsDetected() throws Exception {
        SnapshotFile.write(
                new MetadataSpace(file.getParent(), 0),
                file,
                List.of(bytes("one"), bytes("two")).iterator());
        var whole = Files.readAllBytes(file);
        for (int at = 0; at < whole.length; at++) {
            Files.write(file, Arrays.copyOf(whole, at));
            assertThrows(RaftLogCorruptException.class, this::read, "cut at " + at);
            var flipped = whole.clone();
            flipped[at] ^= 1;
            Files.write(file, flipped);
            assertThrows(RaftLogCorruptException.class, this::read, "flipped at " + at);
        }
    }

    @Test
    void theFormatOfEarlierVersionsIsRead() throws Exception {
        var crc = new CRC32C();
        crc.update(bytes("all"));
        var old = ByteBuffer.allocate(15)
                .put(bytes("BARNIMG1"))
                .putInt((int) crc.getValue())
                .put(bytes("all"));
        Files.write(file, old.array());
        assertEquals(List.of("all"), read());
    }
}
