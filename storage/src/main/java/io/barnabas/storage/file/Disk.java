package io.barnabas.storage.file;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Access to the file system. The whole storage module uses this interface, so that tests can lose unsynced bytes, tear
 * writes and make an fsync fail. Implementations are thread-safe. Any thread may read from a returned channel by
 * position; one thread at a time may write to it. {@link FileChannel#force} is the fsync.
 *
 * <p>After a crash, bytes written since the last {@code force} of their file may be missing or torn. A create, rename
 * or delete may be undone until {@link #forceDirectory} was called for the parent directory.
 */
public interface Disk {
    /**
     * Opens an existing file for reading and writing, positioned at 0.
     *
     * @throws java.nio.file.NoSuchFileException if there is no such file
     */
    FileChannel open(Path file) throws IOException;

    /** Opens a file for reading and writing, positioned at 0, and creates it empty if it is absent. */
    FileChannel openOrCreate(Path file) throws IOException;

    /** Like {@link #openOrCreate}. Other users cannot read the new file, if the file system has POSIX permissions. */
    default FileChannel createForOwner(Path file) throws IOException {
        return openOrCreate(file);
    }

    /** This disk for files that are only read: {@link #open} and {@link #sizeBytes} need no permission to write. */
    default Disk forReading() {
        return this;
    }

    /**
     * Opens a file for reads that bypass the page cache. Their positions, sizes and buffers must be aligned to blocks.
     *
     * @return empty, or an exception, if the file system cannot do this
     */
    default Optional<FileChannel> openDirect(Path file) throws IOException {
        return Optional.empty();
    }

    /** The size of the blocks to which direct reads in a directory must be aligned. May be slow. */
    default long blockBytes(Path directory) throws IOException {
        return 4096;
    }

    boolean exists(Path path);

    boolean isDirectory(Path path);

    /** Size of a file. Throws if the path is a directory, or if this process may not read and write the file. */
    long sizeBytes(Path file) throws IOException;

    long lastModifiedMs(Path file) throws IOException;

    /** Sets when a file was last modified. Some network file systems refuse that; the file then stays younger. */
    void backdate(Path file, long modifiedMs);

    /** Empty if the file cannot be examined, or if its file system has no inodes. */
    Optional<FileStamp> stamp(Path file);

    /** Names of all entries of a directory, sorted. */
    List<String> list(Path directory) throws IOException;

    /** Creates a directory and its missing parents; no error if it is there already. */
    void createDirectories(Path directory) throws IOException;

    /** Creates one directory with a single system call. Precondition: its parent exists. */
    void createDirectory(Path directory) throws IOException;

    /** Renames atomically; an existing file at the target is replaced. */
    void rename(Path from, Path to) throws IOException;

    /** Deletes a file or an empty directory; false if it was not there. */
    boolean delete(Path path) throws IOException;

    /**
     * Forces a file and its metadata to the disk. Throws {@link ForceFailedException} if that fails, to tell this from
     * other errors.
     */
    static void force(FileChannel channel) throws IOException {
        force(channel, true);
    }

    /**
     * Forces a file to the disk.
     *
     * @param metadata whether to include metadata that is not needed to read the file
     */
    static void force(FileChannel channel, boolean metadata) throws IOException {
        try {
            channel.force(metadata);
        } catch (IOException e) {
            throw new ForceFailedException(e.toString(), e);
        }
    }

    /**
     * Writes the dirty pages of a range to the disk, where the platform can. It promises no durability. Precondition: nobody
     * truncates the file meanwhile.
     *
     * @throws ForceFailedException if pages of the file may be lost; other exceptions mean that nothing was tried
     */
    void writeBack(FileChannel file, long position, long bytes) throws IOException;

    /** How much a file must grow until {@link #writeBack} is worth its cost. */
    int writebackStepBytes();

    /** Makes creates, renames and deletes in this directory survive a power loss. */
    void forceDirectory(Path directory) throws IOException;

    /** Whether {@link #forceFileSystem} works for this directory. May be slow. */
    default boolean canForceFileSystem(Path directory) throws IOException {
        return false;
    }

    /** Forces all files and directories on the file system of a directory, also those of other programs. */
    default void forceFileSystem(Path directory) throws IOException {
        throw new IOException("The file system of " + directory + " cannot be synced");
    }

    /** Bytes an unprivileged process may still write to the file system of this path. */
    long usableBytes(Path path) throws IOException;

    /** A number that is equal for the directories on one file system. */
    default long device(Path directory) throws IOException {
        return 0;
    }

    /** Size of the file system of this path. */
    long totalBytes(Path path) throws IOException;

    /** Takes an exclusive lock on a file (created if absent) until closed; empty if another process or store has it. */
    Optional<Closeable> lock(Path file) throws IOException;

    /** Like {@link #createDirectories}, but each new directory survives a power loss. */
    default void createDurably(Path directory) throws IOException {
        var parent = directory.toAbsolutePath().getParent();
        if (parent != null && !isDirectory(directory)) {
            createDurably(parent);
            createDirectories(directory);
            forceDirectory(parent);
        }
    }

    /** Whole content of a small file. */
    default byte[] readAll(Path file) throws IOException {
        try (var channel = open(file)) {
            var content = ByteBuffer.allocate(Math.toIntExact(channel.size()));
            while (content.hasRemaining() && channel.read(content, content.position()) >= 0) {}
            var bytes = new byte[content.position()];
            content.flip().get(bytes);
            return bytes;
        }
    }

    /**
     * Replaces the content of a small file so that a crash leaves the old or the new content, never a mixture: writes
     * {@code <file>.tmp}, forces it, renames it over the file and forces the directory.
     */
    default void replace(Path file, byte[] content) throws IOException {
        var temporary = temporaryOf(file);
        try (var channel = openOrCreate(temporary)) {
            channel.truncate(0);
            writeFully(channel, content);
            force(channel);
        }
        rename(temporary, file);
        forceDirectory(file.getParent());
    }

    /** Where the next content of a file is written before it replaces the file. */
    static Path temporaryOf(Path file) {
        return file.resolveSibling(file.getFileName() + ".tmp");
    }

    /** Writes a small file in place without forcing it: for content that can be derived again after a power loss. */
    default void write(Path file, byte[] content) throws IOException {
        try (var channel = openOrCreate(file)) {
            writeFully(channel, content);
            if (channel.size() > content.length) {
                channel.truncate(content.length);
            }
        }
    }

    /** Deletes a file, or a directory with all it holds. */
    default void deleteRecursively(Path path) throws IOException {
        if (isDirectory(path)) {
            for (var name : list(path)) {
                deleteRecursively(path.resolve(name));
            }
        }
        delete(path);
    }

    /** Like {@link #deleteRecursively}, but returns false rather than wait for another program that has a file open. */
    default boolean deleteUnlessInUse(Path path) throws IOException {
        deleteRecursively(path);
        return true;
    }

    private static void writeFully(FileChannel channel, byte[] content) throws IOException {
        var buffer = ByteBuffer.wrap(content);
        while (buffer.hasRemaining()) {
            channel.write(buffer);
        }
    }
}
