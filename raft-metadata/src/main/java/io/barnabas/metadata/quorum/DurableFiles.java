package io.barnabas.metadata.quorum;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** File operations whose results are on the disk when they return. */
final class DurableFiles {
    private DurableFiles() {}

    static void makeDirectory(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory);
            force(directory.toAbsolutePath().getParent());
        }
    }

    /** Makes the creation, renaming and removal of files in a directory durable. */
    static void force(Path directory) throws IOException {
        if (File.separatorChar == '\\') {
            // On Windows, Java cannot open a directory.
            return;
        }
        try (var channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Reads a whole file. If there is a directory in its place, the exception names it, unlike the JDK's. */
    static byte[] read(Path file) throws IOException {
        if (Files.isDirectory(file)) {
            throw new FileSystemException(file.toString(), null, "Is a directory");
        }
        return Files.readAllBytes(file);
    }
}
