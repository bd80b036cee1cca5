package io.barnabas.compat.age;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.regex.Pattern;

/** The files below a path and their bytes, while a node changes them. */
record FolderSize(long files, long bytes) {
    static final FolderSize EMPTY = new FolderSize(0, 0);

    /**
     * These count as files without bytes, because their limits are fixed and dwarf this load: 10 MiB for Kafka's active
     * indexes, 4 MiB for the reserve of our metadata, and 64 MiB for a file of our journal.
     */
    private static final Pattern OF_FIXED_SIZE = Pattern.compile("\\.(time)?index|^reserve$|^barnabas-journal-");

    static FolderSize of(Path path) throws IOException {
        try {
            var attributes = Files.readAttributes(path, BasicFileAttributes.class);
            if (!attributes.isDirectory()) {
                return new FolderSize(
                        1, OF_FIXED_SIZE.matcher(path.getFileName().toString()).find() ? 0 : attributes.size());
            }
            var size = EMPTY;
            for (var entry : entriesOf(path)) {
                size = size.plus(of(entry));
            }
            return size;
        } catch (NoSuchFileException deletedMeanwhile) {
            return EMPTY;
        }
    }

    static List<Path> entriesOf(Path folder) throws IOException {
        try (var entries = Files.list(folder)) {
            return entries.toList();
        }
    }

    FolderSize plus(FolderSize other) {
        return new FolderSize(files + other.files, bytes + other.bytes);
    }

    FolderSize max(FolderSize other) {
        return new FolderSize(Math.max(files, other.files), Math.max(bytes, other.bytes));
    }
}
