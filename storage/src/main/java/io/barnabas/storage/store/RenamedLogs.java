package io.barnabas.storage.store;

import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.file.StorageException;

/**
 * Remembers the removed logs that may reappear after a power loss, or that still have entries in the checkpoints of
 * their directory. A new log with the same name must not take over anything from them. Thread-safe.
 */
final class RenamedLogs {
    private final LogStore store;
    /** Partitions whose directory was renamed since the log directory was last forced. */
    private final Map<LogDirectory, Set<TopicPartition>> renamed = new ConcurrentHashMap<>();

    RenamedLogs(LogStore store) {
        this.store = store;
    }

    /** Called after the directory of a removed log was renamed. The new name is not durable yet. */
    void renamed(LogDirectory directory, TopicPartition partition) {
        names(directory).add(partition);
    }

    /**
     * Makes sure that an older log with this name cannot come back in any directory. Called before a log is created.
     *
     * @throws StorageException if a directory failed, or {@code target} has no space
     */
    void preventReturn(TopicPartition partition, LogDirectory target) throws StorageException {
        for (var directory : store.online()) {
            if (names(directory).contains(partition)) {
                force(directory);
            }
        }
        synchronized (target) {
            if (store.checkpoints(target).name(partition)) {
                store.checkpointUnlessFull(target);
            }
        }
    }

    private void force(LogDirectory directory) throws StorageException {
        try {
            forced(directory, () -> directory.disk().forceDirectory(directory.path()));
        } catch (IOException e) {
            throw directory.fail("Cannot force it", e);
        }
    }

    interface Force {
        void run() throws IOException;
    }

    /**
     * Runs an action that makes all names in a directory durable, and then forgets the names that were known before.
     */
    void forced(LogDirectory directory, Force force) throws IOException {
        var names = new HashSet<>(names(directory));
        force.run();
        names(directory).removeIf(names::contains);
    }

    private Set<TopicPartition> names(LogDirectory directory) {
        return renamed.computeIfAbsent(directory, key -> ConcurrentHashMap.newKeySet());
    }
}
