package io.barnabas.storage.file;

import java.io.IOException;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class FileSystemSyncTest {
    @ParameterizedTest
    @CsvSource({
        "Linux, 5.17.0, ext4, true",
        "Linux, 6.1.0-18-amd64, xfs, true",
        "Linux, 5.16.20, xfs, false",
        "Linux, 4.19.0, ext4, false",
        "Linux, unknown, ext4, false",
        "Linux, 6.1.0, fuse, false",
        "FreeBSD, 14.0, ext4, false"
    })
    void isUsedOnlyWhereItReportsErrors(String system, String release, String fileSystem, boolean isUsed) {
        assertEquals(isUsed, FileSystemSync.isReliable(system, release, fileSystem));
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aFailureOfTheProgramIsReported(@TempDir Path directory) {
        assertThrows(IOException.class, () -> FileSystemSync.run(directory.resolve("missing")));
    }
}
