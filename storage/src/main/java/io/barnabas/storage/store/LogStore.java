package io.barnabas.storage.store;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.storage.checkpoint.CleanShutdown;
import io.barnabas.storage.dir.DeferredDeletes;
import io.barnabas.storage.dir.LogDirectories;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.dir.LogDirectoryException;
import io.barnabas.storage.dir.PartitionDirectory;
import io.barnabas.storage.file.Disk;
import io.barnabas.storage.file.OpenFiles;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.journal.Journal;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.log.LogContext;
import io.barnabas.storage.log.LogSwap;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.runtime.Clock;
import io.barnabas.storage.runtime.StatePool;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All partition logs of a node, in all its log directories. Thread-safe; for the threads that may use a single log, see
 * {@link PartitionLog}.
 *
 * <p>After {@link #open} the store has no threads of its own except those of the journals. The maintenance thread calls
 * {@link #flushDue}, {@link #deleteDue} and {@link #checkpoint} at the configured intervals.
 */
public final class LogStore implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LogStore.class);

    private final LogStoreConfig config;
    private final Clock clock;
    private final List<LogDirectories.Opened> opened;
    private final List<LogDirectory> directories;
    private final OpenFiles files;
    private final ConcurrentHashMap<TopicPartition, PartitionLog> logs = new ConcurrentHashMap<>();
    /**
     * Logs that are loaded but not in use. While the broker starts, these are all logs. Later, these
     * are logs of partitions that have two logs, because a log directory has failed or the metadata was too old.
     */
    private final Set<PartitionLog> unused = ConcurrentHashMap.newKeySet();

    private final DeferredDeletes deletes = new DeferredDeletes();
    private final LogContext.Lowering lowering = this::checkpoint;
    private final Map<LogDirectory, Journal> journals = new HashMap<>();
    private final Map<LogDirectory, Checkpoints> checkpoints = new HashMap<>();
    private final RenamedLogs renamedLogs = new RenamedLogs(this);
    private final StrayLogs strays = new StrayLogs(this);
    private final FutureLogs futures;
    private final NewLogs newLogs;
    private long lastBrokerEpoch = CleanShutdown.UNKNOWN_EPOCH;
    private boolean hasLostRecords;
    private volatile Runnable whenDirectoryFails = () -> {};
    private volatile long brokerEpoch = CleanShutdown.UNKNOWN_EPOCH;

    private LogStore(LogStoreConfig config, Disk disk, Clock clock) {
        this.config = config;
        this.clock = clock;
        this.futures = new FutureLogs(this, deletes, clock);
        this.newLogs = new NewLogs(this, config, logs, clock);
        this.files = new OpenFiles(disk, config.maxOpenFiles());
        this.opened = LogDirectories.open(
                config.logDirs(),
                config.nodeId(),
                config.clusterId(),
                files,
                clock,
                config.ids(),
                this::directoryFailed);
        this.directories = opened.stream().map(LogDirectories.Opened::directory).toList();
        directories.stream()
                .filter(directory -> !directory.isOnline() && isIndispensable(directory))
                .findFirst()
                .ifPresent(directory -> {
                    LogDirectories.release(opened);
                    throw new LogDirectoryException("The log directory " + directory
                            + " holds the cluster metadata and cannot be used; see the error above");
                });
        directories.forEach(directory -> checkpoints.put(directory, new Checkpoints(directory)));
        directories.forEach(directory -> journals.put(
                directory,
                new Journal(
                        directory, config.journalFileBytes(), config.threads().pool("journal", 1))));
    }

    /**
     * Locks the log directories and loads every log in them. Logs that were not closed cleanly are recovered.
     *
     * @param clock gives the time of day and measures durations
     * @throws LogDirectoryException if the directories cannot be used as configured
     */
    public static LogStore open(LogStoreConfig config, Disk disk, Clock clock) {
        var store = load(config, disk, clock);
        store.beginWriting();
        return store;
    }

    /**
     * Like {@link #open}, but directories that were shut down cleanly stay marked as such until {@link #beginWriting}.
     * Nobody may change a log before that.
     */
    public static LogStore load(LogStoreConfig config, Disk disk, Clock clock) {
        var store = new LogStore(config, disk, clock);
        try {
            new StoreLoad(store, config, store.deletes, clock).run();
            return store;
        } catch (RuntimeException | Error e) {
            store.abandon();
            throw e;
        }
    }

    /** Removes the markers of the clean shutdown, so that the next start recovers the logs after a crash. */
    public void beginWriting() {
        for (var directory : online()) {
            try {
                directory.beginWriting();
            } catch (IOException e) {
                directory.fail("Cannot remove the marker of the clean shutdown", e);
                lastBrokerEpoch = CleanShutdown.UNKNOWN_EPOCH;
            }
        }
    }

    /**
     * The epoch that the broker had when it last shut down all log directories cleanly; −1 if any was not, or failed
     * since. If it is the last epoch that the controller knows, the broker has lost no records (KIP-966).
     */
    public long lastBrokerEpoch() {
        return lastBrokerEpoch;
    }

    /** For a broker that has lost records since its last run, whatever the markers say. */
    public void noteLostRecords() {
        hasLostRecords = true;
        lastBrokerEpoch = CleanShutdown.UNKNOWN_EPOCH;
    }

    /** Whether the start has found a log to be shorter than it may have been, or missing. */
    public boolean hasLostRecords() {
        return hasLostRecords;
    }

    void lastBrokerEpoch(long epoch) {
        lastBrokerEpoch = epoch;
    }

    /** @param epoch the broker's epoch, which the next clean shutdown records */
    public void brokerEpoch(long epoch) {
        brokerEpoch = epoch;
    }

    /** Adds a log that was loaded. Nobody may use it before {@link #use}. Called only while the broker starts. */
    void loaded(PartitionLog log) {
        unused.add(log);
    }

    /** Makes this log the one that its partition uses from now on. */
    void use(PartitionLog log) {
        var before = put(log);
        if (before != null && before != log) {
            unused.add(before);
        }
        unused.remove(log);
    }

    /** Returns the log that the partition had before, or null. */
    PartitionLog put(PartitionLog log) {
        var before = logs.put(log.partition(), log);
        // Until now, the periodic flush would not have found this log.
        log.scheduleFlush();
        return before;
    }

    /** Closes the unused log at this path, because its directory is about to be renamed. */
    void leaveUnused(Path path) {
        for (var log : unused) {
            if (log.path().equals(path)) {
                unused.remove(log);
                log.leave();
                log.abandon();
            }
        }
    }

    boolean isUnused(PartitionLog log) {
        return unused.contains(log);
    }

    /** All logs of a partition that were loaded or created, in use or not. Called only while the broker starts. */
    List<PartitionLog> logsOf(TopicPartition partition) {
        return Stream.concat(unused.stream(), log(partition).stream())
                .filter(log -> log.partition().equals(partition))
                .toList();
    }

    /** Puts a copy in the place of its log, which is lost. Called only while the broker starts. */
    void putInPlace(PartitionLog copy) throws StorageException {
        var directory = copy.directory();
        var path = directory.path().resolve(PartitionDirectory.name(copy.partition()));
        directory.names().ensureUsable(copy.partition());
        try {
            newLogs.putAsideForeign(copy.partition(), directory);
            directory.disk().rename(copy.path(), path);
            directory.disk().forceDirectory(directory.path());
        } catch (IOException e) {
            throw directory.fail("Cannot rename the copy of " + copy.partition(), e);
        }
        copy.abandon();
        put(LogSwap.renamed(copy, context(copy.partition(), directory, path), clock.nowMs()));
    }

    boolean isHeld(TopicPartition partition) {
        return config.held().test(partition);
    }

    /** Whether the cluster metadata has this topic with this id. Called only while the broker starts. */
    boolean isCurrent(TopicIdPartition partition) {
        var recorded = config.recordedTopicId().apply(partition.topicPartition());
        return !recorded.equals(Uuid.ZERO) && recorded.equals(partition.topicId());
    }

    LogContext context(TopicPartition partition, LogDirectory directory, Path path) {
        return new LogContext(
                partition,
                directory,
                path,
                deletes,
                journal(directory),
                config.producerSettings(),
                LogContext.isCopy(path) ? this::checkpointUnlessFull : lowering);
    }

    List<LogDirectory> online() {
        return directories.stream().filter(LogDirectory::isOnline).toList();
    }

    /** The clock that this store was opened with. */
    public Clock clock() {
        return clock;
    }

    /** Maximum number of segment files that stay open. */
    public int maxOpenFiles() {
        return config.maxOpenFiles();
    }

    /** Number of segment files that are open now. */
    public int openFiles() {
        return files.openCount();
    }

    /** All log directories, also those offline. */
    public List<LogDirectory> directories() {
        return directories;
    }

    /**
     * Sets the listener for log directories that fail from now on. It runs on the thread whose operation failed and
     * must not block.
     */
    public void whenDirectoryFails(Runnable listener) {
        whenDirectoryFails = listener;
    }

    private void directoryFailed(LogDirectory failed) {
        if (directories == null) {
            return;
        }
        whenDirectoryFails.run();
        if (directories.stream().noneMatch(LogDirectory::isOnline)) {
            LOG.error("All log directories have failed: {}", config.logDirs());
            config.whenAllOffline().run();
        } else if (isIndispensable(failed)) {
            LOG.error("The broker cannot continue without log directory {}, which holds the cluster metadata", failed);
            config.whenAllOffline().run();
        }
    }

    private boolean isIndispensable(LogDirectory directory) {
        return config.indispensable().contains(directory.path());
    }

    /** Log directories that have failed. */
    public List<LogDirectory> offline() {
        return directories.stream().filter(directory -> !directory.isOnline()).toList();
    }

    /** Log directories that get no new logs as long as another one can take them. */
    public List<LogDirectory> cordoned() {
        return directories.stream().filter(LogDirectory::isCordoned).toList();
    }

    /** Checks how much space each log directory has left. Maintenance thread, and once before the first append. */
    public void checkSpace() {
        online().forEach(directory -> directory.reserve().check(config.minFreeBytes()));
    }

    /**
     * Returns the log of a partition, and creates it if there is none: in the directory with the fewest partitions that
     * is not cordoned. This costs two system calls, because files are created with the first record. A log of a deleted
     * topic with the same name, and any other files in a directory of that name, are renamed first.
     *
     * @throws StorageException if no directory is online, or the chosen one fails. If there is just no space, the call
     *     can be repeated.
     */
    public PartitionLog create(TopicIdPartition partition, LogConfig logConfig) throws StorageException {
        return newLogs.create(partition, logConfig);
    }

    public StrayLogs strays() {
        return strays;
    }

    NewLogs newLogs() {
        return newLogs;
    }

    public Optional<PartitionLog> log(TopicPartition partition) {
        return Optional.ofNullable(logs.get(partition));
    }

    /** A weakly consistent view of all logs, including those in offline directories. */
    public Collection<PartitionLog> logs() {
        return logs.values();
    }

    /**
     * Removes a log. Its directory is renamed to {@code …-delete} at once and deleted after
     * {@code file.delete.delay.ms}. The log's owner must not use it any more. No-op if there is no log.
     */
    public void delete(TopicPartition partition) throws StorageException {
        putAside(partition, true);
    }

    /**
     * Removes a log that belongs to no topic of this broker. Its files are kept in a directory whose name ends with
     * {@code -stray}.
     */
    public void putAsideStray(TopicPartition partition) throws StorageException {
        putAside(partition, false);
    }

    private void putAside(TopicPartition partition, boolean delete) throws StorageException {
        try {
            futures.drop(partition);
        } catch (StorageException e) {
            LOG.debug("The copy of {} is in a log directory that has failed", partition, e);
        }
        var log = logs.remove(partition);
        if (log != null) {
            takeOut(log, delete);
        }
    }

    /** Removes a log. Its files are deleted later, or kept in a directory whose name ends with {@code -stray}. */
    void takeOut(PartitionLog log, boolean delete) throws StorageException {
        var directory = log.directory();
        directory.ensureOnline();
        directory.partitions().decrementAndGet();
        var to = aside(log, delete);
        try {
            journal(directory).cut(log.topicIdPartition(), 0);
        } catch (StorageException e) {
            directory.ensureOnline();
            if (!delete) {
                log.leave();
                log.abandon();
                throw e;
            }
            // Deleting frees space, so it goes on without the journal entry. If a crash brings the files back, they
            // belong to no topic, and the next start puts them aside.
            LOG.warn(
                    "There is no space in {} to record that {} is deleted. After a crash its files may come back in "
                            + "a directory whose name ends with -stray",
                    directory,
                    log.partition());
        }
        log.leave();
        boolean isRenamed = true;
        try {
            if (delete) {
                isRenamed = directory.renameOrDelete(log.path(), to);
            } else {
                directory.disk().rename(log.path(), to);
                StrayLogs.noteIfSetAside(directory, to);
            }
        } catch (IOException e) {
            log.abandon();
            throw directory.failUnlessFull("Cannot rename the directory of " + log.partition(), e);
        }
        unused.remove(log);
        renamedLogs.renamed(directory, log.partition());
        if (isRenamed) {
            log.movedTo(to);
        }
        log.abandon();
        if (delete && isRenamed) {
            deletes.add(directory, List.of(to), clock.nowMs() + log.config().fileDeleteDelayMs());
        }
    }

    /** A new path for the files of a log that its partition does not use any more. */
    static Path aside(PartitionLog log, boolean delete) {
        var id = log.directory().newId();
        return log.path()
                .resolveSibling(
                        delete
                                ? PartitionDirectory.deleteName(log.partition(), id)
                                : PartitionDirectory.strayName(log.partition(), id));
    }

    FutureLogs futures() {
        return futures;
    }

    /**
     * Begins to move a log to another log directory; {@link io.barnabas.storage.move.MoveThreads} does the copying.
     * Called by the log's owner. Precondition: the log is not being moved.
     *
     * @throws StorageException if the target is offline or fails
     */
    public LogMove move(PartitionLog log, LogDirectory target) throws StorageException {
        return futures.begin(log, target);
    }

    /**
     * Cancels the move of a partition, if there is one, and deletes the copy. It also deletes a copy that an earlier,
     * failed move has left. Called by the log's owner.
     */
    public void dropFuture(TopicPartition partition) throws StorageException {
        futures.drop(partition);
    }

    /** The running move of a partition. */
    public Optional<LogMove> moveOf(TopicPartition partition) {
        return futures.moveOf(partition);
    }

    /**
     * A weakly consistent view of all running moves. After the start, these are the moves that the last stop
     * interrupted.
     */
    public Collection<LogMove> moves() {
        return futures.moves();
    }

    /** The unfinished copies of logs that are moving. Each will replace the log of its partition. */
    public Collection<PartitionLog> futureLogs() {
        return futures.copies();
    }

    /**
     * Sets the log directory in which a partition will be created that does not exist yet. Remembered until the next
     * stop.
     *
     * @return false if too many partitions are remembered already
     */
    public boolean prefer(TopicPartition partition, LogDirectory directory) {
        return newLogs.prefer(partition, directory);
    }

    /** The memory for the producers of all logs; null if it has no limit. */
    public StatePool producerPool() {
        return config.producerSettings().pool();
    }

    void moved(LogMove move, PartitionLog promoted) {
        put(promoted);
        futures.ended(move);
        futures.forget(move.copy());
        promoted.directory().partitions().incrementAndGet();
        move.source().directory().partitions().decrementAndGet();
        move.source().abandon();
    }

    /**
     * Creates a group commit for one owner of logs. It makes writes to topics with {@code durability=fsync} durable.
     */
    public GroupCommit newGroupCommit() {
        return new GroupCommit(this);
    }

    /** Returns the checkpoints of a log directory. The caller must synchronize on the directory while it uses them. */
    Checkpoints checkpoints(LogDirectory directory) {
        return checkpoints.get(directory);
    }

    RenamedLogs renamedLogs() {
        return renamedLogs;
    }

    Journal journal(LogDirectory directory) {
        return journals.get(directory);
    }

    /** Flushes logs whose {@code flush.ms} is due, and rolled segments. The maintenance thread calls this. */
    public void flushDue() {
        for (var directory : online()) {
            for (var partition : List.copyOf(directory.awaitingFlush())) {
                // This comes first, so that a change in this moment adds the partition again.
                directory.awaitingFlush().remove(partition);
                log(partition).ifPresent(this::flushIfDue);
            }
        }
    }

    private void flushIfDue(PartitionLog log) {
        long nowMs = clock.nowMs();
        try {
            if (log.flushDue(nowMs)) {
                log.flushUnlessFull(nowMs);
            } else {
                log.flushRolled(nowMs);
            }
            log.listSegments();
        } catch (StorageException e) {
            LOG.debug("{} is not flushed: its directory is offline, or there is no space", log, e);
        } finally {
            log.scheduleFlush();
        }
    }

    /** Deletes files whose delay has passed. The maintenance thread calls this. */
    public void deleteDue() {
        deletes.run(clock.nowMs());
    }

    /**
     * Writes the recovery point, log start and high watermark checkpoints of every log directory that has space for
     * them. Without them the next start has to read more. The maintenance thread calls this.
     */
    public void checkpoint() {
        online().forEach(this::tryCheckpoint);
    }

    /**
     * Writes the checkpoints of the log directories in which records were deleted, so that these do not return after a
     * crash. The maintenance thread calls this.
     */
    public void checkpointDeletions() {
        online().stream().filter(LogDirectory::hasUnsavedDeletions).forEach(this::tryCheckpoint);
    }

    private void tryCheckpoint(LogDirectory directory) {
        try {
            checkpointUnlessFull(directory);
        } catch (StorageException e) {
            LOG.warn("The checkpoints of {} were not written: {}", directory, e.getMessage());
        }
    }

    /** Writes the cleaner checkpoint of a log directory. The compaction thread calls this after each compaction. */
    public void checkpointCleaned(LogDirectory directory) throws StorageException {
        directory.ensureOnline();
        try {
            synchronized (directory) {
                checkpoints(directory).writeCleaned(logsIn(directory));
            }
        } catch (IOException e) {
            throw directory.failUnlessFull("Cannot write the cleaner checkpoint", e);
        }
    }

    /**
     * Writes the checkpoints of one log directory, for a caller that relies on them. If they cannot be written, the
     * directory goes offline. Thread-safe.
     */
    public void checkpoint(LogDirectory directory) {
        if (directory.isOnline()) {
            try {
                writeCheckpoints(directory);
            } catch (IOException e) {
                directory.fail("Cannot write checkpoints", e);
            }
        }
    }

    /**
     * Like {@link #checkpoint(LogDirectory)}, but the directory stays online if there is no space. The call can then be
     * repeated.
     *
     * @throws StorageException if the checkpoints were not written
     */
    public void checkpointUnlessFull(LogDirectory directory) throws StorageException {
        directory.ensureOnline();
        try {
            writeCheckpoints(directory);
        } catch (IOException e) {
            throw directory.failUnlessFull("Cannot write checkpoints", e);
        }
    }

    private void writeCheckpoints(LogDirectory directory) throws IOException {
        synchronized (directory) {
            // This comes first, so that a deletion in this moment causes another write.
            directory.unsavedDeletions(false);
            renamedLogs.forced(directory, () -> checkpoints(directory).write(logsIn(directory)));
        }
    }

    /**
     * All logs in a directory, including unfinished copies. No directory has both a partition's log and a copy of it.
     */
    List<PartitionLog> logsIn(LogDirectory directory) {
        return Stream.of(unused, futures.copies(), logs.values())
                .flatMap(Collection::stream)
                .filter(log -> log.directory() == directory)
                .toList();
    }

    /**
     * Shuts down cleanly: flushes and closes every log, and writes the checkpoints and the clean shutdown marker.
     * Precondition: no log is in use or moving. A directory without enough space gets no marker, and the next start
     * recovers it.
     */
    @Override
    public void close() {
        beginWriting();
        // A broker that has not registered has lost nothing since the registration that the controller knows.
        new StoreClose(this, config, brokerEpoch >= 0 ? brokerEpoch : lastBrokerEpoch, clock).run();
        LogDirectories.release(opened);
    }

    /**
     * Closes everything without writing, which leaves the same files as a crash. For tests, and for a start that
     * failed.
     */
    public void abandon() {
        journals.values().forEach(Journal::abandon);
        logs.values().forEach(PartitionLog::abandon);
        unused.forEach(PartitionLog::abandon);
        futures.copies().forEach(PartitionLog::abandon);
        LogDirectories.release(opened);
    }
}
