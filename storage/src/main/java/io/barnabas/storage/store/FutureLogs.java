package io.barnabas.storage.store;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.storage.dir.DeferredDeletes;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.dir.PartitionDirectory;
import io.barnabas.storage.file.StorageException;
import io.barnabas.storage.log.PartitionLog;
import io.barnabas.storage.runtime.Clock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the unfinished copies of logs that move to another log directory, and the moves that fill them. The copies are
 * in directories named {@code …-future}. If the start finds a copy but not its log, the copy stays without a move until
 * a later start finds the log. Thread-safe.
 */
final class FutureLogs {
    private static final Logger LOG = LoggerFactory.getLogger(FutureLogs.class);

    private final LogStore store;
    private final DeferredDeletes deletes;
    private final Clock clock;
    private final Map<TopicPartition, PartitionLog> copies = new ConcurrentHashMap<>();
    private final Map<TopicPartition, LogMove> moves = new ConcurrentHashMap<>();

    FutureLogs(LogStore store, DeferredDeletes deletes, Clock clock) {
        this.store = store;
        this.deletes = deletes;
        this.clock = clock;
    }

    Collection<PartitionLog> copies() {
        return copies.values();
    }

    Collection<LogMove> moves() {
        return moves.values();
    }

    Optional<LogMove> moveOf(TopicPartition partition) {
        return Optional.ofNullable(moves.get(partition));
    }

    /** Begins a move. Called by the log's owner. Precondition: the log is not being moved. */
    LogMove begin(PartitionLog source, LogDirectory target) throws StorageException {
        target.ensureOnline();
        var partition = source.partition();
        target.names().ensureUsable(partition);
        var waiting = copies.get(partition);
        if (waiting != null) {
            drop(waiting);
        }
        var path = target.path().resolve(PartitionDirectory.futureName(partition, target.newId()));
        try {
            store.newLogs().putAsideForeign(partition, target);
            target.disk().createDirectory(path);
        } catch (IOException e) {
            throw target.failUnlessFull("Cannot create a directory for the copy of " + partition, e);
        }
        var copy = PartitionLog.create(
                store.context(partition, target, path), source.topicId(), source.config(), clock.nowMs());
        target.partitions().incrementAndGet();
        copies.put(partition, copy);
        return begin(source, copy, true);
    }

    private LogMove begin(PartitionLog source, PartitionLog copy, boolean fresh) {
        var move = new LogMove(store, source, copy, fresh);
        moves.put(source.partition(), move);
        return move;
    }

    /** Adds a copy that was found at the start. Called only while the broker starts. */
    void found(PartitionLog copy) {
        var other = copies.putIfAbsent(copy.partition(), copy);
        if (other != null) {
            LOG.warn(
                    "{} has two unfinished copies. The one in {} is kept, the one in {} is deleted",
                    copy.partition(),
                    other.path(),
                    copy.path());
            try {
                putAside(copy, true);
            } catch (StorageException e) {
                LOG.debug("Cannot delete the unfinished copy {}", copy.path(), e);
            }
        }
    }

    /**
     * Continues the moves that were interrupted by the last stop. Called only while the broker starts. Precondition:
     * all logs are loaded, and each partition has only one.
     */
    void match(boolean allDirectoriesWork) {
        for (var copy : List.copyOf(copies.values())) {
            try {
                var source = store.log(copy.partition()).orElse(null);
                if (source != null) {
                    resume(source, copy);
                } else if (allDirectoriesWork) {
                    replaceLost(copy);
                }
            } catch (StorageException e) {
                LOG.debug("The copy {} cannot be used; its directory is offline", copy.path(), e);
            }
        }
    }

    private void resume(PartitionLog source, PartitionLog copy) throws StorageException {
        boolean same = source.topicId().equals(copy.topicId()) || copy.topicId().equals(Uuid.ZERO);
        if (!same || source.directory() == copy.directory()) {
            drop(copy);
            return;
        }
        copy.takeTopicIdOf(source);
        cut(copy, source.view().logEndOffset());
        begin(source, copy, false);
    }

    /**
     * Truncates the copy to the log's end, before new records are written to the log. If there is no space for that,
     * copying starts again when there is.
     */
    private void cut(PartitionLog copy, long end) throws StorageException {
        try {
            if (copy.view().logEndOffset() > end) {
                copy.truncateTo(end, clock.nowMs());
            }
        } catch (StorageException e) {
            copy.directory().ensureOnline();
            LOG.debug("Cannot truncate {} yet", copy.path(), e);
        }
    }

    /** Replaces a lost log by its unfinished copy, which is better than no records at all. */
    private void replaceLost(PartitionLog copy) throws StorageException {
        var partition = copy.partition();
        if (!store.isHeld(partition)) {
            copies.remove(partition, copy);
            putAside(copy, false);
            return;
        }
        LOG.warn(
                "The log of {} is missing from all log directories. Its unfinished copy {}, which ends at offset "
                        + "{}, takes its place; later records are lost",
                partition,
                copy.path(),
                copy.view().logEndOffset());
        copies.remove(partition, copy);
        store.putInPlace(copy);
    }

    /** Removes a move that is over. */
    void ended(LogMove move) {
        moves.remove(move.partition(), move);
    }

    /** Forgets a copy that has become the log, or whose directory has failed. */
    void forget(PartitionLog copy) {
        if (copies.remove(copy.partition(), copy)) {
            copy.directory().partitions().decrementAndGet();
        }
    }

    /** Cancels the move of a partition and deletes its copy, if there are any. Called by the log's owner. */
    void drop(TopicPartition partition) throws StorageException {
        var move = moves.get(partition);
        if (move != null) {
            move.cancel();
        }
        var copy = copies.get(partition);
        if (copy != null) {
            drop(copy);
        }
    }

    /** Removes a copy and deletes its files. */
    void drop(PartitionLog copy) throws StorageException {
        if (copies.remove(copy.partition(), copy) && copy.directory().isOnline()) {
            putAside(copy, true);
        }
    }

    private void putAside(PartitionLog copy, boolean delete) throws StorageException {
        var directory = copy.directory();
        directory.partitions().decrementAndGet();
        var to = LogStore.aside(copy, delete);
        copy.leave();
        boolean isRenamed = true;
        try {
            if (delete) {
                isRenamed = directory.renameOrDelete(copy.path(), to);
            } else {
                directory.disk().rename(copy.path(), to);
            }
        } catch (IOException e) {
            throw directory.fail("Cannot rename the copy of " + copy.partition(), e);
        }
        copy.abandon();
        if (delete && isRenamed) {
            deletes.add(directory, List.of(to), clock.nowMs() + copy.config().fileDeleteDelayMs());
        }
    }
}
