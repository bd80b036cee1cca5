package io.barnabas.broker.tool.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

import io.barnabas.broker.controlplane.quorum.MetadataFolders;
import io.barnabas.storage.dir.LogDirectories;

/**
 * A lock file that a broker has open. It tells where the data are, whatever the configuration says by now.
 *
 * @param descriptor its entry in /proc/PID/fd
 * @param file its path, as the process sees it
 */
record DataLock(Path descriptor, Path file, boolean isDeleted) {
    private static final String DELETED = " (deleted)";

    /** The locks of the process with this folder in /proc; none if they cannot be seen. */
    static List<DataLock> of(Path process) {
        try (var descriptors = Files.list(process.resolve("fd"))) {
            return descriptors
                    .flatMap(descriptor -> behind(descriptor).stream())
                    .toList();
        } catch (IOException | UncheckedIOException endedOrHidden) {
            return List.of();
        }
    }

    private static Optional<DataLock> behind(Path descriptor) {
        try {
            var target = Files.readSymbolicLink(descriptor);
            var isDeleted = target.endsWith(LogDirectories.LOCK_FILE + DELETED);
            return isDeleted || target.endsWith(LogDirectories.LOCK_FILE)
                    ? Optional.of(new DataLock(descriptor, target.resolveSibling(LogDirectories.LOCK_FILE), isDeleted))
                    : Optional.empty();
        } catch (IOException closed) {
            return Optional.empty();
        }
    }

    /** The log directory. A controller has its lock in a folder inside it. */
    Path directory() {
        var folder = file.getParent();
        var parent = folder.getParent();
        return parent != null && new MetadataFolders(parent).ours().equals(folder) ? parent : folder;
    }

    /** Whether it lies in this directory. This compares files, because a container has other paths. */
    boolean isIn(Path directory) {
        return RealPaths.areSameFile(descriptor, directory.resolve(directory().relativize(file)));
    }
}
