package io.barnabas.metadata.quorum;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * A real directory that loses what was not synced when its power is cut: writes and truncations since a file's last
 * fsync, and creates, renames and deletes since a directory's last one. It serves for one cut.
 *
 * <p>JRaft makes the folders of snapshots, their lists of files and the copies from a leader with its own calls, and
 * syncs them. These stay as they are. The snapshots that a node writes itself are covered.
 */
final class PowerCutDisk implements AutoCloseable {
    private static final String FOLDER_OF_JRAFT = "snapshot";
    /** Much smaller than a real one, so that it also tears short entries. */
    private static final int BLOCK_BYTES = 16;

    /** Decides for each block, each size and each name whether its unsynced change is lost. */
    interface Loss {
        Loss ALL = () -> true;

        static Loss some(RandomGenerator random) {
            return random::nextBoolean;
        }

        boolean strikes();
    }

    private sealed interface Inode {}

    private record Directory() implements Inode {}

    private static final class RegularFile implements Inode {
        /** While it is open, its content outlives its name, and no other file gets its key. */
        private final RandomAccessFile handle;

        private byte[] synced;

        RegularFile(Path path) throws IOException {
            handle = new RandomAccessFile(path.toFile(), "r");
        }

        byte[] read() throws IOException {
            var content = new byte[Math.toIntExact(handle.length())];
            handle.seek(0);
            handle.readFully(content);
            return content;
        }

        byte[] after(Loss loss) throws IOException {
            var written = read();
            if (synced == null || Arrays.equals(written, synced)) {
                return written;
            }
            var left = Arrays.copyOf(synced, loss.strikes() ? synced.length : written.length);
            int end = Math.min(left.length, written.length);
            for (int at = 0; at < end; at += BLOCK_BYTES) {
                if (!loss.strikes()) {
                    System.arraycopy(written, at, left, at, Math.min(BLOCK_BYTES, end - at));
                }
            }
            return left;
        }
    }

    private final Path root;
    private final Map<Object, RegularFile> files = new HashMap<>();
    private final Map<Path, Map<String, Inode>> syncedNames = new HashMap<>();
    private long operationsLeft;
    private volatile CompletableFuture<Void> answers = CompletableFuture.completedFuture(null);

    /** What the directory has now counts as synced. */
    PowerCutDisk(Path root) throws IOException {
        this.root = Files.createDirectories(root).toAbsolutePath();
        try (var all = Files.walk(this.root)) {
            for (var directory : all.filter(Files::isDirectory).toList()) {
                syncedNames.put(directory, list(directory));
            }
        }
    }

    /** The disk as a new process uses it. The process before it must be closed. */
    synchronized MetadataSpace startProcess(Path directory, long reserveBytes) {
        operationsLeft = Long.MAX_VALUE;
        return new MetadataSpace(directory, reserveBytes) {
            @Override
            FileChannel channel(Path path, OpenOption... options) throws IOException {
                return openChannel(path.toAbsolutePath(), options);
            }
        };
    }

    /** Makes every further open, write and fsync fail, so that closing the node saves nothing. */
    void killProcess() {
        killProcessAfter(0);
    }

    synchronized void killProcessAfter(long operations) {
        operationsLeft = operations;
    }

    /** Makes each fsync wait until {@link #free}. */
    void hang() {
        answers = new CompletableFuture<>();
    }

    void free() {
        answers.complete(null);
    }

    /** Whether an operation has failed because the process was killed. */
    synchronized boolean hasRefused() {
        return operationsLeft < 0;
    }

    private void countOperation() throws IOException {
        if (--operationsLeft < 0) {
            throw new IOException("The test has killed this process");
        }
    }

    private synchronized FileChannel openChannel(Path path, OpenOption... options) throws IOException {
        countOperation();
        var existing = inodeAt(path);
        var before = existing instanceof RegularFile file ? file.read() : new byte[0];
        var channel = OwnerOnly.open(path, options);
        var inode = existing != null ? existing : inodeAt(path);
        if (inode instanceof RegularFile file && file.synced == null) {
            file.synced = before;
        }
        return new ForwardingChannel(channel) {
            @Override
            public int write(ByteBuffer from, long position) throws IOException {
                synchronized (PowerCutDisk.this) {
                    countOperation();
                    return super.write(from, position);
                }
            }

            @Override
            public FileChannel truncate(long size) throws IOException {
                synchronized (PowerCutDisk.this) {
                    countOperation();
                    return super.truncate(size);
                }
            }

            @Override
            public void force(boolean metaData) throws IOException {
                answers.join();
                sync(path, inode);
            }
        };
    }

    private synchronized void sync(Path path, Inode inode) throws IOException {
        countOperation();
        if (inode instanceof RegularFile file) {
            file.synced = file.read();
        } else if (path.startsWith(root)) {
            syncedNames.put(path, list(path));
        }
    }

    private Map<String, Inode> list(Path directory) throws IOException {
        var names = new TreeMap<String, Inode>();
        try (var found = Files.newDirectoryStream(directory)) {
            for (var path : found) {
                var inode = inodeAt(path);
                if (inode != null) {
                    names.put(path.getFileName().toString(), inode);
                }
            }
        }
        return names;
    }

    /** Null if there is none. Another thread may just have renamed it. */
    private Inode inodeAt(Path path) throws IOException {
        try {
            var attributes = Files.readAttributes(path, BasicFileAttributes.class);
            if (attributes.isDirectory()) {
                return new Directory();
            }
            if (!files.containsKey(attributes.fileKey())) {
                files.put(attributes.fileKey(), new RegularFile(path));
            }
            return files.get(attributes.fileKey());
        } catch (NoSuchFileException | FileNotFoundException e) {
            return null;
        }
    }

    /** Leaves the files as the next start of the machine would find them. The process must be closed. */
    synchronized void cutPower(Loss loss) throws IOException {
        cutPower(root, loss, false);
    }

    private void cutPower(Path directory, Loss loss, boolean isOfJRaft) throws IOException {
        var current = list(directory);
        var synced = isOfJRaft ? current : syncedNames.getOrDefault(directory, Map.of());
        var names = new TreeSet<>(current.keySet());
        names.addAll(synced.keySet());
        for (var name : names) {
            var path = directory.resolve(name);
            var inode = current.get(name);
            if (!Objects.equals(inode, synced.get(name)) && loss.strikes()) {
                inode = synced.get(name);
            }
            if (inode instanceof Directory) {
                cutPower(Files.createDirectories(path), loss, isOfJRaft || name.equals(FOLDER_OF_JRAFT));
            } else {
                // A new file, because after a rename that is lost in part, two names have the same one.
                delete(path);
                if (inode instanceof RegularFile file) {
                    Files.write(path, file.after(loss));
                }
            }
        }
    }

    private static void delete(Path path) throws IOException {
        if (Files.exists(path)) {
            try (var all = Files.walk(path)) {
                for (var each : all.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(each);
                }
            }
        }
    }

    @Override
    public synchronized void close() {
        try {
            for (var file : files.values()) {
                file.handle.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
