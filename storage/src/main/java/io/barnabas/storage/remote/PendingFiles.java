package io.barnabas.storage.remote;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;

import io.barnabas.storage.file.Disk;

/** The folder in which all brokers write the objects of a directory, before they rename them. Thread-safe. */
final class PendingFiles {
    static final String FOLDER = ".pending";

    /** If the writer of such a file is still alive, its rename fails, and it repeats the put. */
    private static final long ABANDONED_MS = Duration.ofHours(1).toMillis();

    private final Disk disk;
    private final Path folder;
    private volatile long nextSweepMs;

    PendingFiles(Disk disk, Path root) {
        this.disk = disk;
        this.folder = root.resolve(FOLDER);
    }

    Path folder() {
        return folder;
    }

    /** Brokers know nothing of each other here, so only a random name is unused. */
    Path newName() {
        return folder.resolve(UUID.randomUUID().toString());
    }

    /**
     * Now and then deletes the files that killed brokers have left.
     *
     * @param fresh was just written. It tells the time of the file system, which may be another machine's
     */
    void sweep(Path fresh) throws IOException {
        long nowMs = disk.lastModifiedMs(fresh);
        if (nowMs < nextSweepMs) {
            return;
        }
        nextSweepMs = nowMs + ABANDONED_MS;
        for (var name : disk.list(folder)) {
            var file = folder.resolve(name);
            try {
                if (nowMs - disk.lastModifiedMs(file) > ABANDONED_MS) {
                    disk.delete(file);
                }
            } catch (NoSuchFileException renamedMeanwhile) {
                // Its writer has finished.
            }
        }
    }
}
