package io.barnabas.storage.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

class WindowsFilesTest {
    private Path from;
    private Path to;

    @BeforeEach
    void fill(@TempDir Path folder) throws IOException {
        from = Files.createDirectory(folder.resolve("from"));
        to = folder.resolve("to");
        Files.writeString(from.resolve("log"), "records");
    }

    @Test
    void anOpenFileIsStillReadAfterItsDirectoryHasMoved() throws IOException {
        try (var open = new RealDisk().open(from.resolve("log"))) {
            WindowsFiles.moveFileByFile(from, to);
            assertEquals(7, open.read(ByteBuffer.allocate(100), 0));
        }
        assertEquals("records", Files.readString(to.resolve("log")));
        assertFalse(Files.exists(from));
    }

    @Test
    void theFilesOfAnotherDirectoryAreNeverReplaced() throws IOException {
        Files.writeString(Files.createDirectory(to).resolve("log"), "others");
        assertThrows(DirectoryNotEmptyException.class, () -> WindowsFiles.moveFileByFile(from, to));
        assertEquals("others", Files.readString(to.resolve("log")));
        assertEquals("records", Files.readString(from.resolve("log")));
    }
}
