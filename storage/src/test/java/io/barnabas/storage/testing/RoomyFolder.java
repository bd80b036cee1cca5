package io.barnabas.storage.testing;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirFactory;

/** A folder for tests that move replicas. No replica moves to a full disk, so it is in memory if the disk is half full. */
public final class RoomyFolder implements TempDirFactory {
    private static final long NEEDED_BYTES = 2L << 30;

    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context) throws IOException {
        var disk = new File(System.getProperty("java.io.tmpdir"));
        var memory = new File("/dev/shm");
        var chosen = !isRoomy(disk) && isRoomy(memory) && memory.canWrite() ? memory : disk;
        return Files.createTempDirectory(chosen.toPath(), "junit-");
    }

    private static boolean isRoomy(File folder) {
        return folder.getUsableSpace() > Math.max(NEEDED_BYTES, folder.getTotalSpace() / 2);
    }
}
