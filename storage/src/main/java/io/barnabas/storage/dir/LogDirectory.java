package io.barnabas.storage.dir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.storage.checkpoint.CleanShutdown;
import io.barnabas.storage.file.DescriptorShortage;
import io.barnabas.storage.file.DirectReadBlocks;
import io.barnabas.storage.file.Disk;
import io.barnabas.storage.file.FileFailure;
import io.barnabas.storage.file.OpenFiles;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.runtime.Clock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One of a node's {@code log.dirs}: online until the first failed disk operation, then offline for good. Thread-safe.
 */
public final class LogDirectory {
    /** The folder for downloaded records. Apache Kafka would not start with a folder of another name. */
    public static final String REMOTE_CACHE = "remote-log-index-cache";

    private static final Logger LOG = LoggerFactory.getLogger(LogDirectory.class);

    private final Path path;
    private final OpenFiles files;
    private final Clock clock;
    private final Supplier<Uuid> ids;
    private final Consumer<LogDirectory> whenOffline;
    private final AtomicReference<StorageException> failure = new AtomicReference<>();
    private final LongAdder truncatedCommittedRecords = new LongAdder();
    private final AtomicInteger partitions = new AtomicInteger();
    private final Reserve reserve = new Reserve(this);
    private final DirectoryEntries entries = new DirectoryEntries(this);
    private final Set<TopicPartition> awaitingFlush = ConcurrentHashMap.newKeySet();
    private final Queue<Runnable> awaitingWriteback = new ConcurrentLinkedQueue<>();
    private final RunMarkers markers = new RunMarkers(this);
    private final SuspectLogs suspects = new SuspectLogs();
    private final Set<TopicPartition> rewritten = ConcurrentHashMap.newKeySet();
    private final Set<Path> setAside = new ConcurrentSkipListSet<>();
    private final FlushTimes flushTimes;
    private final DirectReadBlocks directReadBlocks;
    private final Object marker = new Object();
    /** Guarded by {@link #marker}. */
    private boolean isWrittenTo;

    private volatile Uuid id;
    private volatile boolean cordoned;
    private volatile DiskState diskState = DiskState.WORKING;
    private volatile boolean hasUnsavedDeletions;

    /**
     * @param ids creates random ids, for unique file names
     * @param whenOffline called once, on the thread whose operation failed
     */
    public LogDirectory(
            Path path, OpenFiles files, Clock clock, Supplier<Uuid> ids, Consumer<LogDirectory> whenOffline) {
        this.path = path;
        this.files = files;
        this.clock = clock;
        this.ids = ids;
        this.flushTimes = new FlushTimes(clock);
        this.whenOffline = whenOffline;
        this.directReadBlocks = new DirectReadBlocks(files.disk(), path);
    }

    /** The partitions that the periodic flush must look at, so that idle ones cost it nothing. */
    public Set<TopicPartition> awaitingFlush() {
        return awaitingFlush;
    }

    /** Each task writes dirty pages of one log to the disk, and may wait for it. Nothing depends on their being run. */
    public Queue<Runnable> awaitingWriteback() {
        return awaitingWriteback;
    }

    /** The stray logs that this start or an earlier one has cut off their logs. */
    public Set<Path> setAside() {
        return setAside;
    }

    public SuspectLogs suspects() {
        return suspects;
    }

    /** The partitions for which a compaction or a repair writes new segments. Both use the same file names. */
    public Set<TopicPartition> rewritten() {
        return rewritten;
    }

    public DirectReadBlocks directReadBlocks() {
        return directReadBlocks;
    }

    /** The {@code directory.id} of its meta.properties (KIP-858); empty if it has none. */
    public Optional<Uuid> id() {
        return Optional.ofNullable(id);
    }

    void id(Uuid directoryId) {
        id = directoryId;
    }

    public Path path() {
        return path;
    }

    public OpenFiles files() {
        return files;
    }

    public Disk disk() {
        return files.disk();
    }

    public Clock clock() {
        return clock;
    }

    /** A new random id, for the name of a file or directory that must be unique. */
    public Uuid newId() {
        return ids.get();
    }

    public boolean isOnline() {
        return failure.get() == null;
    }

    public DiskState diskState() {
        return diskState;
    }

    public void diskState(DiskState found) {
        diskState = found;
    }

    /** Whether new logs go to other directories, as long as another one can take them. Existing logs stay here. */
    public boolean isCordoned() {
        return cordoned;
    }

    public void cordon(boolean takesNone) {
        cordoned = takesNone;
    }

    /**
     * Whether a log start offset has moved up here since the checkpoints were written. After a crash, the deleted records
     * would return.
     */
    public boolean hasUnsavedDeletions() {
        return hasUnsavedDeletions;
    }

    public void unsavedDeletions(boolean exist) {
        hasUnsavedDeletions = exist;
    }

    /**
     * Removes the marker of the clean shutdown, durably. Must be called before the first write that a crash could leave
     * unfinished. Until then, a start that fails or is killed leaves the directory as clean as it was.
     */
    public void beginWriting() throws IOException {
        synchronized (marker) {
            if (!isWrittenTo) {
                CleanShutdown.consume(disk(), path);
                isWrittenTo = true;
            }
        }
    }

    /** The space that is kept free here. */
    public Reserve reserve() {
        return reserve;
    }

    /** Which names of partitions the disk can hold. */
    public PartitionNames names() {
        return new PartitionNames(this);
    }

    /** The names of the partitions here. */
    public DirectoryEntries entries() {
        return entries;
    }

    /** How long flushes of logs and of the journal take here. */
    public FlushTimes flushTimes() {
        return flushTimes;
    }

    /** Number of partitions in this directory. New partitions go to the directory with the fewest. */
    public AtomicInteger partitions() {
        return partitions;
    }

    /**
     * @throws StorageException if an earlier operation took the directory offline
     */
    public void ensureOnline() throws StorageException {
        var earlier = failure.get();
        if (earlier != null) {
            throw new StorageException("Log directory " + path + " is offline: " + earlier.getMessage(), earlier);
        }
    }

    /** Takes the directory offline and returns the exception to throw. */
    public StorageException fail(String what, Throwable cause) {
        var exception = cause instanceof StorageException already
                ? already
                : new StorageException(what + ": " + FileFailure.explain(cause, path), cause);
        if (failure.compareAndSet(null, exception)) {
            LOG.error(
                    "Log directory {} goes offline. {}. Clients get KAFKA_STORAGE_ERROR for its partitions until this is"
                            + " repaired and the broker restarted",
                    path,
                    exception.getMessage());
            LOG.debug("Log directory {} is offline because of this exception", path, exception);
            // After a failed write, Linux may drop the pages that it had accepted.
            markers.unmarkIntact();
            whenOffline.accept(this);
        }
        return exception;
    }

    public RunMarkers markers() {
        return markers;
    }

    /** Whether an operation failed only because there was no disk space or no file descriptor for it. */
    public boolean isFullOrOutOfDescriptors(IOException failure) {
        return DescriptorShortage.caused(failure) || reserve.caused(failure);
    }

    /**
     * Renames the directory of a log that is not used any more, so that running reads can finish before it is deleted.
     * If there is no space even for that, deletes it at once.
     *
     * @return whether it was renamed
     */
    public boolean renameOrDelete(Path from, Path to) throws IOException {
        try {
            disk().rename(from, to);
            return true;
        } catch (IOException e) {
            if (!isFullOrOutOfDescriptors(e)) {
                throw e;
            }
            disk().deleteRecursively(from);
            return false;
        }
    }

    /**
     * Like {@link #fail}, but the directory stays online if there was no disk space or no file descriptor. Use this for
     * operations that can simply be repeated. The directory accepts records until an append finds no space, see {@link
     * Reserve#exhausted}.
     */
    public StorageException failUnlessFull(String what, IOException cause) {
        if (DescriptorShortage.caused(cause) || !isOnline() || !reserve.caused(cause)) {
            return failUnlessOutOfDescriptors(what, cause);
        }
        return new StorageException(what + " in log directory " + path + ": there is no space", cause);
    }

    /**
     * Like {@link #fail}, but the directory stays online if there was no file descriptor. For operations that need no
     * disk space.
     */
    public StorageException failUnlessOutOfDescriptors(String what, IOException cause) {
        if (!isOnline() || !DescriptorShortage.caused(cause)) {
            return fail(what, cause);
        }
        return new StorageException(what + " in log directory " + path + ": no file descriptor is left", cause);
    }

    /** Counts the committed records that logs in this directory had to give up, because their leaders lacked them. */
    public LongAdder truncatedCommittedRecords() {
        return truncatedCommittedRecords;
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
