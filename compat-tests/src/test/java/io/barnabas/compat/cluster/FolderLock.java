package io.barnabas.compat.cluster;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

/** Lets one of the JVMs that run tests side by side fill a folder that they share. */
public final class FolderLock {
    private FolderLock() {}

    /** Waits until no other JVM holds the lock. Closing the result gives it back. */
    public static Closeable take(Path folder) throws IOException {
        var file = FileChannel.open(Files.createDirectories(folder).resolve(".lock"), CREATE, WRITE);
        try {
            file.lock();
        } catch (IOException e) {
            file.close();
            throw e;
        }
        return file;
    }
}
