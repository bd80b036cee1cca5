package io.barnabas.storage.file;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import io.barnabas.storage.checkpoint.CleanShutdown;

/**
 * A disk in memory that loses as much in a crash as a real disk may. Bytes written since the last force of their file
 * are lost or torn. Any of the creates, renames and deletes since the last force of a directory are undone. Operations
 * can be made to fail. Thread-safe; all randomness comes from the generator given to {@link #crash}.
 */
public final class SimulatedDisk implements Disk {
    private static final String SIMULATED = "Simulated failure: ";
    private static final String CRASHED = "The machine has crashed";

    private static final Path ONLY_FILE = Path.of("/file");

    private LongSupplier creationMs = () -> 0;

    private sealed interface Node {}

    private record FileNode(SimulatedFile file) implements Node {}

    private static final class DirectoryNode implements Node {
        final Map<String, Node> entries;
        /** The entries at the last force. */
        final Map<String, Node> durable = new TreeMap<>();
        /** The changes since then, oldest first. */
        final List<Change> unsynced = new ArrayList<>();

        DirectoryNode() {
            this(null);
        }

        /** @param order null if names that differ in case are different */
        DirectoryNode(Comparator<String> order) {
            entries = new TreeMap<>(order);
        }

        void change(String removed, String added, Node node) {
            var change = new Change(removed, added, node);
            change.applyTo(entries);
            unsynced.add(change);
        }

        void force() {
            unsynced.forEach(change -> change.applyTo(durable));
            unsynced.clear();
        }
    }

    /**
     * One change of a directory. A rename within a directory removes a name and adds another.
     *
     * @param removed null if only an entry is added
     * @param added null if only an entry is removed
     */
    private record Change(String removed, String added, Node node) {
        List<String> names() {
            return Stream.of(removed, added).filter(Objects::nonNull).toList();
        }

        void applyTo(Map<String, Node> entries) {
            if (removed != null) {
                entries.remove(removed);
            }
            if (added != null) {
                entries.put(added, node);
            }
        }
    }

    private record Write(SimulatedFile file, long position, byte[] bytes) {}

    private final DirectoryNode root;

    /** Null unless a write is about to happen. */
    private volatile Write beginning;

    private final Set<Path> locks = new HashSet<>();
    private volatile BiPredicate<String, Path> failing = (operation, path) -> false;
    private volatile BiConsumer<String, Path> watcher = (operation, path) -> {};
    private volatile BiConsumer<Long, Long> writtenBack = (from, to) -> {};
    private volatile Predicate<Path> unreadable = file -> false;
    private volatile Predicate<Path> unreachable = file -> false;
    private Comparator<String> nameOrder;
    private volatile boolean crashed;
    private volatile long usableBytes = Long.MAX_VALUE;
    private volatile long capacityBytes = Long.MAX_VALUE;
    private volatile long totalBytes = 1L << 40;

    public SimulatedDisk() {
        this(new DirectoryNode());
    }

    /** A disk like those of macOS and Windows, until it crashes. */
    public static SimulatedDisk ignoringCase() {
        var disk = new SimulatedDisk();
        disk.nameOrder = String.CASE_INSENSITIVE_ORDER;
        return disk;
    }

    private SimulatedDisk(DirectoryNode root) {
        this.root = root;
    }

    /** Whether this disk caused an exception, by {@link #failWhen} or after a crash. */
    public static boolean isSimulated(Throwable failure) {
        var message = String.valueOf(failure.getMessage());
        return message.startsWith(SIMULATED)
                || message.equals(CRASHED)
                || failure.getCause() != null && isSimulated(failure.getCause());
    }

    /**
     * Makes all operations fail that the predicate accepts. Their names are "read", "write", "truncate", "force",
     * "sync", "rename", "delete" and "create".
     */
    public void failWhen(BiPredicate<String, Path> operationAndPath) {
        failing = operationAndPath;
    }

    /** Makes the bytes of some files unreadable, as bad sectors do. They can still be opened and written. */
    public void failReadsOf(Predicate<Path> files) {
        unreadable = files;
    }

    /** Makes the lookup of some names fail, as in an outage of a network volume. Open files can still be read. */
    public void failLookupsOf(Predicate<Path> files) {
        unreachable = files;
    }

    /** Calls back before each operation, with the names of {@link #failWhen}. If it ends the process, that fails. */
    public void beforeEachOperation(BiConsumer<String, Path> operationAndPath) {
        watcher = operationAndPath;
    }

    /** Changes bytes of a file on the medium, behind the back of the process. */
    public void overwrite(Path file, int position, byte[] bytes) {
        tamper(file, channel -> channel.write(ByteBuffer.wrap(bytes), position));
    }

    /** Cuts a file on the medium, behind the back of the process. */
    public void cut(Path file, int sizeBytes) {
        tamper(file, channel -> channel.truncate(sizeBytes));
    }

    /** Puts a copy of a file in its place, behind the back of the process. */
    public synchronized void putBack(Path file, byte[] content) {
        var directory = (DirectoryNode) node(file.getParent());
        directory.change(null, file.getFileName().toString(), newFile());
        directory.force();
        overwrite(file, 0, content);
    }

    /** Deletes a file for good, behind the back of the process. */
    public synchronized void lose(Path file) {
        var directory = (DirectoryNode) node(file.getParent());
        directory.change(file.getFileName().toString(), null, null);
        directory.force();
    }

    /** The files of a directory whose names have an ending, also while the disk fails. */
    public synchronized List<Path> filesIn(Path directory, String ending) {
        return ((DirectoryNode) node(directory))
                .entries.keySet().stream()
                        .filter(name -> name.endsWith(ending))
                        .map(directory::resolve)
                        .toList();
    }

    /** What a file has, also while the disk fails; empty if there is no such file. */
    public synchronized Optional<byte[]> content(Path file) {
        try {
            return node(file) instanceof FileNode found
                    ? Optional.of(onlyWith(found).readAll(ONLY_FILE))
                    : Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private interface Tampering {
        void apply(FileChannel channel) throws IOException;
    }

    private synchronized void tamper(Path file, Tampering change) {
        try (var channel = onlyWith((FileNode) node(file)).open(ONLY_FILE)) {
            change.apply(channel);
            channel.force(true);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A disk that shares one file with this one, but none of its faults. */
    private static SimulatedDisk onlyWith(FileNode file) {
        var directory = new DirectoryNode();
        directory.entries.put(ONLY_FILE.getFileName().toString(), file);
        return new SimulatedDisk(directory);
    }

    /** Simulates a power loss. Returns the disk as the next start finds it; this object can no longer be used. */
    public synchronized SimulatedDisk crash(RandomGenerator random) {
        crashed = true;
        return new SimulatedDisk(afterCrash(root, random));
    }

    /**
     * Simulates the death of the process. Nothing that was written is lost. Returns the disk as the next start finds
     * it.
     */
    public synchronized SimulatedDisk killProcess() {
        crashed = true;
        return new SimulatedDisk(copy(root));
    }

    /** Like the other method. If {@link #beforeEachOperation} calls it for a write, the first bytes of that are written. */
    public synchronized SimulatedDisk killProcess(RandomGenerator random) {
        var torn = beginning;
        if (torn != null && torn.bytes.length > 0) {
            torn.file.write(torn.position, Arrays.copyOf(torn.bytes, random.nextInt(torn.bytes.length)));
        }
        return killProcess();
    }

    /**
     * Kills the process in the middle of a change of the disk, after so many others. {@link #crash} or
     * {@link #killProcess()} then gives the disk for the next start.
     */
    public void killAfter(int changes, RandomGenerator random) {
        var left = new AtomicInteger(changes);
        beforeEachOperation((operation, path) -> {
            if (!operation.equals("read") && left.getAndDecrement() == 0) {
                killProcess(random);
            }
        });
    }

    public boolean hasCrashed() {
        return crashed;
    }

    /** A copy of all that was written. Both disks can be used, and neither changes the other. */
    public synchronized SimulatedDisk snapshot() {
        return new SimulatedDisk(snapshot(root));
    }

    private static DirectoryNode snapshot(DirectoryNode directory) {
        var result = new DirectoryNode();
        directory.entries.forEach((name, node) -> result.entries.put(
                name,
                node instanceof DirectoryNode child
                        ? snapshot(child)
                        : new FileNode(((FileNode) node).file().snapshot())));
        result.durable.putAll(result.entries);
        return result;
    }

    /** Replaces a directory by an empty one, as a new volume at its mount point does. */
    public synchronized void mountEmpty(Path directory) throws IOException {
        var parent = parent(directory);
        parent.change(null, directory.getFileName().toString(), new DirectoryNode());
        parent.force();
    }

    private static DirectoryNode afterCrash(DirectoryNode directory, RandomGenerator random) {

        var found = new TreeMap<>(directory.durable);
        survivors(directory.unsynced, random).forEach(change -> change.applyTo(found));
        var result = new DirectoryNode();
        found.forEach((name, node) -> result.entries.put(
                name,
                node instanceof DirectoryNode child
                        ? afterCrash(child, random)
                        : new FileNode(((FileNode) node).file().afterCrash(random))));
        result.durable.putAll(result.entries);
        return result;
    }

    /**
     * Either the first changes survive, as with a journal, or any of them. Only those of one name keep their order, as they
     * are in the same block.
     */
    private static List<Change> survivors(List<Change> changes, RandomGenerator random) {
        if (changes.isEmpty() || random.nextInt(3) == 0) {
            return changes.subList(0, random.nextInt(changes.size() + 1));
        }
        double share = random.nextBoolean() ? 0.5 : 0.85;
        var survivors = new ArrayList<Change>();
        var stale = new HashSet<String>();
        for (var change : changes) {
            if (random.nextDouble() < share && Collections.disjoint(stale, change.names())) {
                survivors.add(change);
            } else {
                stale.addAll(change.names());
            }
        }
        return survivors;
    }

    private static DirectoryNode copy(DirectoryNode directory) {
        var result = new DirectoryNode();
        result.entries.putAll(directory.entries);
        result.durable.putAll(directory.durable);
        result.unsynced.addAll(directory.unsynced);
        return result;
    }

    void write(Path path, SimulatedFile file, long position, byte[] bytes) throws IOException {
        beginning = new Write(file, position, bytes);
        try {
            check("write", path);
        } finally {
            beginning = null;
        }
        file.write(position, bytes);
    }

    void checkReadable(Path file) throws IOException {
        check("read", file);
        if (unreadable.test(file)) {
            throw new IOException(SIMULATED + "read of " + file);
        }
    }

    void check(String operation, Path path) throws IOException {
        if (!crashed) {
            watcher.accept(operation, path);
        }
        if (crashed) {
            throw new IOException(CRASHED);
        }
        if (failing.test(operation, path)) {
            var failure = new IOException(SIMULATED + operation + " of " + path);
            throw operation.equals("force") ? new ForceFailedException(failure.getMessage(), failure) : failure;
        }
    }

    private Node node(Path path) {
        Node node = root;
        for (var name : path) {
            if (!(node instanceof DirectoryNode directory)) {
                return null;
            }
            node = directory.entries.get(name.toString());
        }
        return node;
    }

    private DirectoryNode parent(Path path) throws IOException {
        var parent = path.getParent() == null ? root : node(path.getParent());
        if (parent instanceof DirectoryNode directory) {
            return directory;
        }
        throw new NoSuchFileException(path.toString());
    }

    @Override
    public synchronized FileChannel open(Path file) throws IOException {
        check("read", file);
        if (node(file) instanceof FileNode found) {
            return new SimulatedChannel(this, file, found.file());
        }
        throw new NoSuchFileException(file.toString());
    }

    @Override
    public synchronized FileChannel openOrCreate(Path file) throws IOException {
        check("create", file);
        if (node(file) == null) {
            parent(file).change(null, file.getFileName().toString(), newFile());
        }
        return open(file);
    }

    @Override
    public synchronized boolean exists(Path path) {
        return node(path) != null && !unreachable.test(path);
    }

    @Override
    public synchronized boolean isDirectory(Path path) {
        return node(path) instanceof DirectoryNode;
    }

    @Override
    public synchronized long sizeBytes(Path file) throws IOException {
        check("read", file);
        if (unreachable.test(file)) {
            throw new IOException(SIMULATED + "lookup of " + file);
        }
        if (node(file) instanceof FileNode found) {
            return found.file().size();
        }
        throw new NoSuchFileException(file.toString());
    }

    /** Sets the modification time of new files. With the default of 0, retention deletes an empty segment at once. */
    public synchronized void dateFilesBy(LongSupplier clockMs) {
        creationMs = clockMs;
    }

    private FileNode newFile() {
        var file = new SimulatedFile();
        file.modifiedMs = creationMs.getAsLong();
        return new FileNode(file);
    }

    /** Writes have no time. The marker of a shutdown is its newest file, and only a new size shows a change. */
    @Override
    public synchronized Optional<FileStamp> stamp(Path file) {
        return node(file) instanceof FileNode found
                ? Optional.of(new FileStamp(
                        found.file().inode,
                        file.endsWith(CleanShutdown.FILE) ? 1 : 0,
                        found.file().size()))
                : Optional.empty();
    }

    public void whenWrittenBack(BiConsumer<Long, Long> fromAndTo) {
        writtenBack = fromAndTo;
    }

    /** Fails like an fsync, but makes nothing durable. */
    @Override
    public void writeBack(FileChannel file, long position, long bytes) throws IOException {
        check("force", ((SimulatedChannel) file).path());
        if (position + bytes > file.size()) {
            throw new AssertionError("A mapping of this range would extend the file");
        }
        writtenBack.accept(position, position + bytes);
    }

    /** A small step, so that the tiny segments of simulations are written back too. */
    @Override
    public int writebackStepBytes() {
        return 512;
    }

    @Override
    public synchronized long lastModifiedMs(Path file) {
        return node(file) instanceof FileNode found ? found.file().modifiedMs : 0;
    }

    @Override
    public synchronized void backdate(Path file, long modifiedMs) {
        ((FileNode) node(file)).file().modifiedMs = modifiedMs;
    }

    @Override
    public synchronized List<String> list(Path directory) throws IOException {
        check("read", directory);
        if (node(directory) instanceof DirectoryNode found) {
            return List.copyOf(found.entries.keySet());
        }
        throw new NoSuchFileException(directory.toString());
    }

    @Override
    public synchronized void createDirectories(Path directory) throws IOException {
        if (directory.getParent() != null && node(directory.getParent()) == null) {
            createDirectories(directory.getParent());
        }
        if (directory.getFileName() != null) {
            createDirectory(directory);
        }
    }

    @Override
    public synchronized void createDirectory(Path directory) throws IOException {
        check("create", directory);
        if (node(directory) == null) {
            parent(directory).change(null, directory.getFileName().toString(), new DirectoryNode(nameOrder));
        }
    }

    @Override
    public synchronized void rename(Path from, Path to) throws IOException {
        check("rename", from);
        var node = node(from);
        if (node == null) {
            throw new NoSuchFileException(from.toString());
        }
        var source = parent(from);
        var target = parent(to);
        if (target == source) {
            source.change(from.getFileName().toString(), to.getFileName().toString(), node);
        } else {
            source.change(from.getFileName().toString(), null, null);
            target.change(null, to.getFileName().toString(), node);
        }
    }

    @Override
    public synchronized boolean delete(Path path) throws IOException {
        check("delete", path);
        var node = node(path);
        if (node instanceof DirectoryNode directory && !directory.entries.isEmpty()) {
            throw new DirectoryNotEmptyException(path.toString());
        }
        if (node == null) {
            return false;
        }
        parent(path).change(path.getFileName().toString(), null, null);
        return true;
    }

    @Override
    public synchronized void forceDirectory(Path directory) throws IOException {
        check("force", directory);
        if (node(directory) instanceof DirectoryNode found) {
            found.force();
            return;
        }
        throw new NoSuchFileException(directory.toString());
    }

    @Override
    public boolean canForceFileSystem(Path directory) {
        return true;
    }

    @Override
    public synchronized void forceFileSystem(Path directory) throws IOException {
        check("sync", directory);
        forceAll(node(directory));
    }

    private static void forceAll(Node node) {
        if (node instanceof DirectoryNode directory) {
            directory.force();
            directory.entries.values().forEach(SimulatedDisk::forceAll);
        } else {
            ((FileNode) node).file().force();
        }
    }

    @Override
    public long usableBytes(Path path) {
        return capacityBytes == Long.MAX_VALUE
                ? usableBytes
                : Math.max(0, Math.min(usableBytes, capacityBytes - usedBytes()));
    }

    /** From now on, the free space shrinks and grows with the files. No write fails because of it. */
    public void capacityBytes(long bytes) {
        capacityBytes = bytes;
    }

    public synchronized long usedBytes() {
        return usedBytes(root);
    }

    private static long usedBytes(Node node) {
        return node instanceof DirectoryNode directory
                ? directory.entries.values().stream()
                        .mapToLong(SimulatedDisk::usedBytes)
                        .sum()
                : ((FileNode) node).file().size();
    }

    @Override
    public long totalBytes(Path path) {
        return totalBytes;
    }

    /** Sets the result of {@link #totalBytes(Path)}. */
    public void totalBytes(long bytes) {
        totalBytes = bytes;
    }

    /** Sets the result of {@link #usableBytes(Path)}. */
    public void usableBytes(long bytes) {
        usableBytes = bytes;
    }

    @Override
    public synchronized Optional<Closeable> lock(Path file) throws IOException {
        openOrCreate(file).close();
        if (!locks.add(file)) {
            return Optional.empty();
        }
        return Optional.of(() -> {
            synchronized (this) {
                locks.remove(file);
            }
        });
    }
}
