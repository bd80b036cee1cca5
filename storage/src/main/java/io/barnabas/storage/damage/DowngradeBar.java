package io.barnabas.storage.damage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

import io.barnabas.storage.file.Disk;
import io.barnabas.storage.file.OwnFile;

/**
 * A folder that keeps earlier releases from loading a damaged log, whose holes they would skip in silence. They delete
 * whatever has this ending, and take the log directory offline if they cannot, as with a folder that is not empty.
 */
public final class DowngradeBar {
    /** Their error message shows this name. */
    public static final String NAME = OwnFile.DOWNGRADE_BAR.fileName();

    private static final String FILE = "README";
    private static final String TEXT = """
            This log is damaged, and releases up to 0.5.0 would skip its lost records without an error.
            Start the newer release again. It removes this folder when the damage is repaired or given up.
            """;

    private DowngradeBar() {}

    /** Durable when it returns. */
    static void put(Disk disk, Path log) throws IOException {
        var folder = log.resolve(NAME);
        if (!disk.exists(folder.resolve(FILE))) {
            disk.createDirectories(folder);
            disk.write(folder.resolve(FILE), TEXT.getBytes(StandardCharsets.UTF_8));
            disk.forceDirectory(folder);
            disk.forceDirectory(log);
        }
    }

    /** Precondition: the log's list has no damage any more. */
    public static void remove(Disk disk, Path log) throws IOException {
        if (disk.exists(log.resolve(NAME))) {
            disk.deleteRecursively(log.resolve(NAME));
            disk.forceDirectory(log);
        }
    }
}
