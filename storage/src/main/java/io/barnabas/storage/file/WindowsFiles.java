package io.barnabas.storage.file;

import java.io.File;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * What {@link RealDisk} does differently on Windows, so that the JUnit extension works there. A crash may leave it half
 * done, so Windows is for tests only.
 */
final class WindowsFiles {
    static final boolean IS_WINDOWS = File.separatorChar == '\\';

    private WindowsFiles() {}

    /** Windows renames an open file, but no directory that has one. The directory of a deleted partition has. */
    static void rename(Path from, Path to) throws IOException {
        try {
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        } catch (AccessDeniedException e) {
            if (!Files.isDirectory(from)) {
                throw e;
            }
            moveFileByFile(from, to);
        }
    }

    static void moveFileByFile(Path from, Path to) throws IOException {
        // Like a rename, this replaces only an empty directory.
        Files.deleteIfExists(to);
        Files.createDirectory(to);
        try (var entries = Files.list(from)) {
            for (var entry : entries.toList()) {
                rename(entry, to.resolve(entry.getFileName()));
            }
        }
        Files.delete(from);
    }
}
